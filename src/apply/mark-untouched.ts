import { exitCodes } from '../base/exit-codes.ts';
import type { ApiResult } from '../cluster/types.ts';
import type { HeldOutcome } from '../release/outcome.ts';
import { helmNameOf } from '../release/target.ts';
import type { ReleaseWriter } from '../release/types.ts';
import { type Attempt, helmMayHaveChangedRelease } from './steps/step.ts';

/**
 * Marks helm's newest record if an upgrade exits with 4, but has left the pods and the revision as they
 * were. Scripts run `rollback` after that exit code, and the mark tells it that there is nothing to undo.
 */
export async function markUntouched(
  { deps: { releases }, change, progress }: Attempt,
  ended: HeldOutcome,
): Promise<HeldOutcome> {
  const hasTouched =
    helmMayHaveChangedRelease(progress) ||
    progress.createdRevision ||
    progress.reachedPods ||
    progress.replacedApiKey;
  if (change.action !== 'upgrade' || ended.exitCode !== exitCodes.applyFailed || hasTouched)
    return ended;
  const release = helmNameOf(change.target);
  // After a conflict, someone else has made the newest revision. A rollback must not undo that either.
  const read = await releases.history(release);
  const newest = read.ok ? read.value?.newest : change.live;
  if (newest) await releases.mark({ ...release, revision: newest.revision }, 'untouched');
  return { ...ended, event: { ...ended.event, untouched: true } };
}

/**
 * Returns an access that clears an earlier upgrade's mark with the first write that the cluster accepts.
 * A change that is refused thus still writes nothing, and a mark that another command sets later stays.
 * helm needs no such access, because a mark counts only on the newest revision.
 */
export async function clearUntouchedOnFirstWrite(
  deps: ReleaseWriter,
  { live }: Attempt['change'],
): Promise<ReleaseWriter> {
  if (!live) return deps;
  const { api, releases } = deps;
  const { namespace, name, revision } = live;
  const read = await releases.history({ namespace, name, expected: revision });
  if (!read.ok || !read.value?.isUntouched) return deps;
  let cleared: Promise<void> | undefined;
  const thenClear = async <T>(write: Promise<ApiResult<T>>) => {
    const result = await write;
    if (result.ok) cleared ??= releases.unmark(live, 'untouched');
    await cleared;
    return result;
  };
  return {
    ...deps,
    api: {
      ...api,
      post: (...args) => thenClear(api.post(...args)),
      patch: (...args) => thenClear(api.patch(...args)),
      apply: (...args) => thenClear(api.apply(...args)),
      delete: (...args) => thenClear(api.delete(...args)),
    },
  };
}
