import type { Problem } from '../../base/errors.ts';
import { findAddress } from '../../cluster/api/address.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { ApiFailure } from '../../cluster/types.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import type { ObjectState } from '../../release/record/object-states.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { findHolders } from '../../release/volumes/find-holders.ts';
import { ownsItsClaims, whyItStays } from '../../release/volumes/holders.ts';
import { areAllGone, checkStillRemoved, type Deletion, erasureLimits } from './delete-claims.ts';
import { eraseClaims } from './erase-claims.ts';
import { waitForRemoval } from './helm-uninstall.ts';
import { reportDeletions } from './messages.ts';
import { sortHolders, type UninstallPlan } from './uninstall-plan.ts';

export interface Erasure {
  readonly deletions: readonly Deletion[];
  /** The holders that were deleted, but still exist. */
  readonly lingering: readonly ObjectState[];
  /** Why other holders were not deleted. */
  readonly problems: readonly Problem[];
}

/**
 * Deletes the PVCs and their holders, which helm has left. The owners go first, because an operator would create
 * its PVCs again. A Namespace or a PersistentVolume goes last, and only if it holds no PVC by then.
 */
export async function* eraseData(
  deps: ReleaseWriter,
  plan: UninstallPlan,
  timeoutSeconds: number | undefined,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Erasure> {
  const { target } = plan;
  const { erased } = sortHolders(plan, true);
  const owners = erased.filter(ownsItsClaims).map(({ object }) => object);
  const others = erased.map(({ object }) => object).filter((object) => !owners.includes(object));

  const problems: Problem[] = [];
  const deleted: ManifestObject[] = [];
  const erase = async (object: ManifestObject, obstacle?: string) => {
    const why = obstacle ?? (await deleteHolder(deps, target, object))?.message;
    const message = `${describeObject(object, target.namespace)} was not deleted.`;
    if (why === undefined) deleted.push(object);
    else problems.push({ message, why });
  };

  for (const object of owners) await erase(object);
  const deletions = yield* eraseClaims(deps, plan, timeoutSeconds, signal);
  yield* reportDeletions(deletions);
  if (signal.aborted) return { deletions, lingering: [], problems };

  const stillHolding = await findHolders(deps.api, target.namespace, others);
  for (const object of others) {
    const holder = stillHolding.find((one) => one.object === object);
    await erase(object, holder && `It stays, because ${whyItStays(holder, target.namespace)}.`);
  }

  // A PVC that is left fails the uninstall anyway, so the holders then get no extra time.
  const full = erasureLimits(timeoutSeconds);
  const limits = areAllGone(deletions) ? full : { seconds: full.seconds };
  const lingering = yield* waitForRemoval(deps, { target, removes: deleted }, signal, limits);
  return { deletions, lingering, problems };
}

async function deleteHolder(
  { api }: ReleaseWriter,
  target: Target,
  object: ManifestObject,
): Promise<ApiFailure | undefined> {
  const address = await findAddress(api, target.namespace, object);
  if (address.path === undefined) return address.state === 'unknown' ? address.failure : undefined;
  const answer = await api.delete(address.path, {
    propagationPolicy: 'Background',
    checkAfterWait: (reader, limit) => checkStillRemoved(reader, target, limit),
  });
  return answer.ok || answer.failure.kind === 'not-found' ? undefined : answer.failure;
}
