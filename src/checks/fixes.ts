import { capitalise } from '../base/text.ts';
import { deleteNode, setNode, type Tree, type TreeNode } from '../values/tree.ts';
import type { CheckResult, Finding, Remedy, ValueChange } from './types.ts';

/** A change of a value, with the finding that it fixes. */
export interface Fix extends ValueChange {
  readonly finding: Finding;
}

/**
 * Takes the first remedy with changes from each failed check. If two checks change the same value,
 * the first one wins; the other check will report again.
 */
export function fixesOf(findings: readonly Finding[]): readonly Fix[] {
  const fixes = new Map<string, Fix>();
  for (const finding of findings) {
    if (finding.status !== 'fail') continue;
    const changes = finding.remedies?.find((remedy) => remedy.changes)?.changes ?? [];
    for (const change of changes)
      fixes.getOrInsert(JSON.stringify(change.path), { ...change, finding });
  }
  return [...fixes.values()];
}

/** Applies changes to the values; an undefined value is removed. */
export function applyChanges(values: Tree, changes: readonly ValueChange[]): Tree {
  return changes.reduce(
    (tree, { path, value }) =>
      value === undefined ? deleteNode(tree, path) : setNode(tree, path, value as TreeNode),
    values,
  );
}

/** Replaces or drops the fixes of a result. */
export function mapRemedies<T extends CheckResult>(
  result: T,
  change: (remedy: Remedy) => readonly Remedy[],
): T {
  if (!result.remedies) return result;
  const [first, ...others] = result.remedies.flatMap(change);
  // The first fix may have been an alternative to one that is gone.
  const opening = first && { ...first, text: capitalise(first.standaloneText ?? first.text) };
  return { ...result, remedies: opening ? [opening, ...others] : [] };
}
