import { getNode, isList, isTree, setNode, type Tree, type TreeNode } from '../../values/tree.ts';

/**
 * Builds a merge patch (RFC 7386) that has the effect of helm 3's three-way merge, closely enough
 * for the API server's validation: it removes fields that only the former manifest had. A merge
 * patch replaces whole lists, so it drops list entries that others added.
 * @param former the object in the live release's manifest
 */
export function mergePatchOf(former: Tree, wanted: Tree): Tree {
  const gone = Object.keys(former).filter((key) => !Object.hasOwn(wanted, key));
  return Object.fromEntries([
    ...gone.map((key): [string, TreeNode] => [key, null]),
    ...Object.entries(wanted).map(([key, node]): [string, TreeNode] => {
      const before = former[key];
      return [key, isTree(node) && isTree(before) ? mergePatchOf(before, node) : node];
    }),
  ]);
}

const portsPath = ['spec', 'ports'];

function portsOf(service: Tree): Tree[] {
  const ports = getNode(service, portsPath);
  return isList(ports) ? ports.filter(isTree) : [];
}

/** Puts back the ports that others have added to a Service. A merge patch drops them, but helm 3 keeps them. */
export function keepAddedPorts(stored: Tree, live: Tree, former: Tree): Tree {
  if (stored.kind !== 'Service') return stored;
  const known = [stored, former].flatMap(portsOf);
  const added = portsOf(live).filter(
    ({ name, port }) => !known.some((one) => one.name === name || one.port === port),
  );
  return added.length > 0 ? setNode(stored, portsPath, [...portsOf(stored), ...added]) : stored;
}

/**
 * Removes fields from an object that the release's former manifest had and the new one does not, as
 * the three-way merge of helm 3 does. A server-side apply would keep them, because helm 3 wrote
 * them under another kind of field manager.
 */
export function dropRemoved(stored: Tree, former: Tree, wanted: Tree): Tree {
  return Object.fromEntries(
    Object.entries(stored).flatMap(([key, node]): [string, TreeNode][] => {
      if (!Object.hasOwn(former, key)) return [[key, node]];
      if (!Object.hasOwn(wanted, key)) return [];
      return [[key, dropFrom(node, former[key] as TreeNode, wanted[key] as TreeNode)]];
    }),
  );
}

function dropFrom(stored: TreeNode, former: TreeNode, wanted: TreeNode): TreeNode {
  if (isTree(stored) && isTree(former) && isTree(wanted))
    return dropRemoved(stored, former, wanted);
  if (!isList(stored) || !isList(former) || !isList(wanted)) return stored;
  const [formerItems, wantedItems] = [former, wanted].map(
    (list) => new Map(list.map((item) => [nameOf(item), item])),
  );
  return stored.flatMap((item): TreeNode[] => {
    const name = nameOf(item);
    const formerItem = formerItems?.get(name);
    const wantedItem = wantedItems?.get(name);
    if (name === undefined || formerItem === undefined) return [item];
    return wantedItem === undefined ? [] : [dropFrom(item, formerItem, wantedItem)];
  });
}

function nameOf(node: TreeNode): string | undefined {
  return isTree(node) && typeof node.name === 'string' ? node.name : undefined;
}
