// A password among a container's arguments may have any form, so no mask can find it. A description
// of a change therefore hides every argument that both sides have.

import { getChild, isList, isTree, type Path, type TreeNode } from './tree.ts';

export const hiddenMask = '[hidden]';
const templateMask = '[template]';

export type SharedArguments = ReadonlySet<string>;
type Key = Path[number] | undefined;

/**
 * Finds the items that both sides have, wherever they stand.
 * @param key the key of the two nodes, unless they are whole trees
 */
export function findSharedArguments(
  before: TreeNode | undefined,
  after: TreeNode | undefined,
  key?: Key,
): SharedArguments {
  const earlier = new Set(argumentsIn(before, key));
  return new Set(argumentsIn(after, key).filter((item) => earlier.has(item)));
}

function argumentsIn(node: TreeNode | undefined, key: Key): string[] {
  if (isList(node))
    return asArguments(node, key).flatMap(
      (item, index) => item ?? argumentsIn(node[index], undefined),
    );
  return isTree(node)
    ? Object.entries(node).flatMap(([name, child]) => argumentsIn(child, name))
    : [];
}

/** Other charts and custom resources use other keys, such as `extraArgs`, so a flag counts, too. */
const holdsArguments = (list: readonly TreeNode[], key: Key): boolean =>
  key === 'args' ||
  key === 'command' ||
  list.some((item) => typeof item === 'string' && /(?:^|\s)--?[a-z]/i.test(item));

/** Returns the argument at each position of a list, or undefined where the item is none. */
function asArguments(list: readonly TreeNode[], key: Key): (string | undefined)[] {
  const texts = list.map((item) => (typeof item === 'object' ? undefined : String(item)));
  // A template does not show where its arguments end, so all templates with arguments count as one item.
  if (key === 'extraObjects')
    return texts.map((text = '') =>
      /\b(?:args|command)["']?:/.test(text) ? templateMask : undefined,
    );
  return holdsArguments(list, key) ? texts : texts.fill(undefined);
}

/**
 * Hides the shared items of a node.
 * @param masked the node with its passwords masked. That comes first, because it needs the flags.
 */
export function hideArguments(
  masked: TreeNode,
  node: TreeNode | undefined,
  key: Key,
  shared: SharedArguments | undefined,
): TreeNode {
  if (!shared?.size) return masked;
  const hide = (child: TreeNode, step: Path[number]) =>
    hideArguments(child, getChild(node, step), step, shared);
  if (isTree(masked))
    return Object.fromEntries(
      Object.entries(masked).map(([name, child]) => [name, hide(child, name)]),
    );
  if (!isList(masked) || !isList(node)) return masked;

  const items = asArguments(node, key);
  return masked.map((child, index) => {
    const item = items[index];
    if (item === undefined || !shared.has(item)) return hide(child, index);
    return item === templateMask ? templateMask : hiddenMask;
  });
}
