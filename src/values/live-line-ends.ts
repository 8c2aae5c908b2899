import { isSameText } from '../base/line-ends.ts';
import type { Layers } from './layers.ts';
import { getNode, isList, isTree, type Path, type Tree, type TreeNode } from './tree.ts';

/**
 * Keeps each live value that differs from the content of its file only in line ends. helm and releases
 * up to 0.5.0 store the CRLF of a Windows checkout, and a change to LF would restart the pods.
 * @param files the contents that `--set-file` has put into the values
 */
export function withLiveLineEnds(
  layers: Layers,
  live: Tree,
  files?: ReadonlyMap<string, string>,
): Layers {
  const contents = [...(files?.values() ?? [])];
  const keepLive = (node: TreeNode, path: Path): TreeNode => {
    if (isList(node)) return node.map((item, index) => keepLive(item, [...path, index]));
    if (isTree(node))
      return Object.fromEntries(
        Object.entries(node).map(([key, child]) => [key, keepLive(child, [...path, key])]),
      );
    if (typeof node !== 'string' || !contents.includes(node)) return node;
    const current = getNode(live, path);
    return typeof current === 'string' && isSameText(current, node) ? current : node;
  };
  return layers.map((layer) =>
    layer.origin.kind === 'set' ? { ...layer, values: keepLive(layer.values, []) as Tree } : layer,
  );
}
