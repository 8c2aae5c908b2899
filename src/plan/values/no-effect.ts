import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CommandContext } from '../../command-context.ts';
import { type Difference, diffTrees } from '../../values/diff.ts';
import { type Layers, type Origin, originOf } from '../../values/layers.ts';
import { printPath } from '../../values/path.ts';
import { areEqual, deleteNode, setNode, type Tree, type TreeNode } from '../../values/tree.ts';
import { renderDraft } from '../check-draft.ts';
import type { Draft } from '../draft.ts';

/** One rendering takes 0.1 s, so only this many changes are tried. */
const maxChanges = 8;

/** A value that the user has changed, and where. */
interface Candidate {
  readonly change: Difference;
  readonly origin: Origin;
}

/**
 * Finds changed values that affect no object: it reverts each change alone and compares the manifests.
 * For an install it tries only switches.
 */
export async function findNoEffect(
  context: CommandContext,
  draft: Draft,
  objects: readonly ManifestObject[],
): Promise<readonly string[]> {
  const before = (draft.live?.values ?? draft.chartDefaults) as Tree;
  const candidates = findCandidates(draft.layers, diffTrees(before, draft.values));
  const wanted = objects as unknown as TreeNode;
  const hasNone = async ({ change: { path, ...change } }: Candidate) => {
    const values =
      change.kind === 'added'
        ? deleteNode(draft.values, path)
        : setNode(draft.values, path, change.before);
    try {
      const rendered = await renderDraft({ ...draft, values }, context.signal);
      return areEqual(rendered.objects as unknown as TreeNode, wanted);
    } catch {
      // The chart refuses the values without this change, so the change has an effect.
      return false;
    }
  };
  const tried = candidates
    .filter(
      ({ change }) =>
        draft.live !== undefined ||
        (change.kind === 'changed' && typeof change.after === 'boolean'),
    )
    .slice(0, maxChanges);
  const without = await Promise.all(tried.map(hasNone));
  context.signal.throwIfAborted();
  return withoutParts(
    candidates,
    tried.filter((_, index) => without[index]),
  ).map(({ change }) => printPath(change.path));
}

/**
 * Changes that the user made. Those of a preset, of the live release and of this program (references to
 * Secrets) do not count.
 */
export function findCandidates(layers: Layers, changes: readonly Difference[]): Candidate[] {
  return changes.flatMap((change) => {
    const origin = originOf(layers, change.path);
    return origin && written.has(origin.kind) ? [{ change, origin }] : [];
  });
}

const written = new Set<Origin['kind']>(['file', 'flag', 'set']);

/** A flag can set several values, and has no effect only if none of them has one. */
export function withoutParts(
  candidates: readonly Candidate[],
  found: readonly Candidate[],
): readonly Candidate[] {
  const flagOf = ({ origin }: Candidate) => (origin.kind === 'flag' ? origin.flag : undefined);
  const effective = new Set(
    candidates.filter((candidate) => !found.includes(candidate)).map(flagOf),
  );
  return found.filter((candidate) => {
    const flag = flagOf(candidate);
    return flag === undefined || !effective.has(flag);
  });
}
