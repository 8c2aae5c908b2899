import { isDeepStrictEqual } from 'node:util';
import { type Hook, hooksDiffer } from '../../cluster/helm/hooks.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CommandContext } from '../../command-context.ts';
import { type Difference, diffTrees } from '../../values/diff.ts';
import { type Layers, type Origin, originOf } from '../../values/layers.ts';
import { printPath } from '../../values/path.ts';
import { deleteNode, setNode, type TreeNode } from '../../values/tree.ts';
import { renderDraft, renderDraftHooks } from '../check-draft.ts';
import type { Draft } from '../draft.ts';

/** One rendering takes 0.1 s, so only this many changes are tried. */
const maxChanges = 8;

/** A value that the user has changed, and where. */
interface Candidate {
  readonly change: Difference;
  readonly origin: Origin;
}

/**
 * Finds changed values that affect no object and no hook: it reverts each change alone and compares the manifests.
 * For an install it tries only switches.
 */
export async function findNoEffect(
  context: CommandContext,
  draft: Draft,
  objects: readonly ManifestObject[],
  hooks: readonly Hook[] | undefined,
): Promise<readonly string[]> {
  const before = draft.live?.values ?? draft.chartDefaults;
  const candidates = findCandidates(draft.layers, diffTrees(before, draft.values));

  const plannedObjects = objects as unknown as TreeNode;
  const hasNoEffect = async ({ change: { path, ...change } }: Candidate) => {
    const values =
      change.kind === 'added'
        ? deleteNode(draft.values, path)
        : setNode(draft.values, path, change.before);
    try {
      const rendered = await renderDraft({ ...draft, values }, context.signal);
      if (!isDeepStrictEqual(rendered.objects as unknown as TreeNode, plannedObjects)) return false;
      return !hooksDiffer(await renderDraftHooks({ ...draft, values }, context.signal), hooks);
    } catch {
      // The chart refuses the values without this change, so the change has an effect.
      return false;
    }
  };

  const toTest = candidates
    .filter(
      ({ change }) =>
        draft.live !== undefined ||
        (change.kind === 'changed' && typeof change.after === 'boolean'),
    )
    .slice(0, maxChanges);
  const isIneffective = await Promise.all(toTest.map(hasNoEffect));
  context.signal.throwIfAborted();
  return withoutEffectiveFlags(
    candidates,
    toTest.filter((_, index) => isIneffective[index]),
  ).map(({ change }) => printPath(change.path));
}

/**
 * Finds the changes that the user made. Changes from a preset, from the live release or from this
 * program's references to Secrets do not count.
 */
export function findCandidates(layers: Layers, changes: readonly Difference[]): Candidate[] {
  return changes.flatMap((change) => {
    const origin = originOf(layers, change.path);
    return origin && userOrigins.has(origin.kind) ? [{ change, origin }] : [];
  });
}

const userOrigins = new Set<Origin['kind']>(['file', 'flag', 'set']);

/**
 * Drops the candidates of a flag that has an effect through another value, because one flag can set
 * several values.
 */
export function withoutEffectiveFlags(
  candidates: readonly Candidate[],
  ineffective: readonly Candidate[],
): readonly Candidate[] {
  const flagOf = ({ origin }: Candidate) => (origin.kind === 'flag' ? origin.flag : undefined);
  const effectiveFlags = new Set(
    candidates.filter((candidate) => !ineffective.includes(candidate)).map(flagOf),
  );
  return ineffective.filter((candidate) => {
    const flag = flagOf(candidate);
    return flag === undefined || !effectiveFlags.has(flag);
  });
}
