import { parseQuantity } from '../../values/quantity.ts';
import { getNode, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';

/** Sets the wanted fields in a live object, for when the API server gives no dry run. */
export const applyLocally = (live: Tree, wanted: Tree): Tree =>
  merge(live, withEncodedData(wanted)) as Tree;

/** Moves a Secret's `stringData` into its `data`, as the API server does. */
export function withEncodedData({ stringData, ...object }: Tree): Tree {
  const encoded = Object.entries(isTree(stringData) ? stringData : {}).map(([key, text]) => [
    key,
    Buffer.from(String(text)).toString('base64'),
  ]);
  if (encoded.length === 0) return object;
  return {
    ...object,
    data: { ...(isTree(object.data) && object.data), ...Object.fromEntries(encoded) },
  };
}

function merge(live: TreeNode | undefined, wanted: TreeNode): TreeNode | undefined {
  // The server leaves out most fields that are false, 0 or empty.
  if (hasValue(live, wanted) || (live === undefined && !wanted)) return live;
  if (isTree(live) && isTree(wanted)) {
    const merged = Object.entries(wanted).map(([key, node]) => [key, merge(live[key], node)]);
    return { ...live, ...Object.fromEntries(merged.filter(([, node]) => node !== undefined)) };
  }
  if (!isList(live) || !isList(wanted) || !wanted.every(nameOf)) return wanted;
  const wantedByName = Map.groupBy(wanted, nameOf);
  const liveNames = new Set(live.map(nameOf));
  return [
    ...live.map((item) => merge(item, wantedByName.get(nameOf(item))?.[0] ?? item) ?? item),
    ...wanted.filter((item) => !liveNames.has(nameOf(item))),
  ];
}

const nameOf = (item: TreeNode) => getNode(item, ['name']) ?? getNode(item, ['metadata', 'name']);

/**
 * Whether a live field still has the value that it was given. The server adds defaults.
 * @param dropsFalse whether a missing field equals `false`
 */
export function hasValue(
  live: TreeNode | undefined,
  given: TreeNode | undefined,
  dropsFalse = false,
): boolean {
  if (dropsFalse && isEmpty(live) && isAllFalse(given)) return true;
  if (isEmpty(given) || isEmpty(live)) return isEmpty(given) && isEmpty(live);
  if (isTree(given))
    return (
      isTree(live) &&
      Object.entries(given).every(([key, node]) => hasValue(live[key], node, dropsFalse))
    );
  if (isList(given))
    return (
      isList(live) &&
      live.length === given.length &&
      given.every((item, index) => hasValue(live[index], item, dropsFalse))
    );
  if (isTree(live) || isList(live)) return false;
  return String(live) === String(given) || parseQuantity(`${live}`) === parseQuantity(`${given}`);
}

const isAllFalse = (node: TreeNode | undefined): boolean =>
  isTree(node) ? Object.values(node).every(isAllFalse) : node === false;

/** An empty field counts as missing, because the server leaves it out. */
const isEmpty = (node: TreeNode | undefined): node is undefined | null =>
  node === undefined ||
  node === null ||
  (typeof node === 'object' && Object.keys(node).length === 0);
