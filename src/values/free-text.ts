// Free text, such as a variable or an annotation, may hold a password that no mask knows. So a log only names it.

import { cut } from '../base/text.ts';
import { contentOf, type Difference } from './diff.ts';
import { valueAfter, valueBefore } from './edits.ts';
import { printPath } from './path.ts';
import { hasText } from './schema/look-up.ts';
import { getChild, isList, type Path, type TreeNode } from './tree.ts';

/** Whether either side of a change has free text. */
export const changesText = (change: Difference): boolean =>
  hasText(change.path, valueBefore(change)) || hasText(change.path, valueAfter(change));

/** Whether the new value has free text that the old one lacks. A list that only loses items has none. */
export const addsText = (
  path: Path,
  old: TreeNode | undefined,
  next: TreeNode | undefined,
): boolean => hasText(path, isList(next) ? itemsNotIn(next, old) : next);

/** Returns the items of a list that the other one lacks. */
function itemsNotIn(list: TreeNode | undefined, other: TreeNode | undefined): TreeNode[] {
  const itemsOf = (node: TreeNode | undefined) => (isList(node) ? node : []);
  const known = new Set(itemsOf(other).map(contentOf));
  return itemsOf(list).filter((item) => !known.has(contentOf(item)));
}

/** Such as `extraEnv (LOG_LEVEL)`. It names the variables, containers or volumes that differ. */
export function nameWithItems(change: Difference): string {
  const [before, after] = [valueBefore(change), valueAfter(change)];
  const names = [...itemsNotIn(before, after), ...itemsNotIn(after, before)]
    .map((item) => getChild(item, 'name'))
    .filter((name) => typeof name === 'string');
  const name = printPath(change.path);
  return names.length > 0 ? `${name} (${cut([...new Set(names)], 3).join(', ')})` : name;
}

const verbs = { added: 'added', removed: 'removed', changed: 'changes' };

type Describe = (change: Difference) => string;

/** Returns a way to describe changes that only names free text, unless a person reads it at a terminal. */
export const namingText =
  (describe: Describe, showsText = false): Describe =>
  (change) =>
    showsText || !changesText(change)
      ? describe(change)
      : `${nameWithItems(change)}: ${verbs[change.kind]}`;
