/** Plain YAML or JSON data, such as helm's values. Immutable. */
export type Scalar = string | number | boolean | null;
export type TreeNode = Scalar | readonly TreeNode[] | Tree;
export interface Tree {
  readonly [key: string]: TreeNode;
}

/** Map keys and list indexes, from the root. */
export type Path = readonly (string | number)[];

export function isTree(node: unknown): node is Tree {
  return typeof node === 'object' && node !== null && !Array.isArray(node);
}

export function isList(node: unknown): node is readonly TreeNode[] {
  return Array.isArray(node);
}

/** The direct child of a node; undefined if there is none. */
export function getChild(node: TreeNode | undefined, step: string | number): TreeNode | undefined {
  if (isList(node)) return typeof step === 'number' ? node[step] : undefined;
  if (isTree(node) && typeof step === 'string' && Object.hasOwn(node, step)) return node[step];
  return undefined;
}

/**
 * The node at a path; undefined if there is none.
 * @param root YAML or JSON data, such as values or an object of a manifest
 */
export function getNode(root: unknown, path: Path): TreeNode | undefined {
  return path.reduce<TreeNode | undefined>(getChild, root as TreeNode | undefined);
}

/** Whether there is a node at the path; null counts. */
export function hasNode(root: TreeNode | undefined, path: Path): boolean {
  return getNode(root, path) !== undefined;
}

/** Cuts a path before its first step that leads to no node. */
export const existingStart = (root: Tree, path: Path): Path =>
  path.filter((_, index) => hasNode(root, path.slice(0, index + 1)));

/**
 * A copy of `root` with `value` at `path`. Creates missing maps and lists on the way, also in place
 * of null, and fills gaps in lists with null.
 *
 * @throws Error if the path leads through a scalar, or uses a map as a list or the other way round
 */
export function setNode(root: Tree, path: Path, value: TreeNode): Tree {
  if (path.length === 0) {
    if (!isTree(value)) throw new Error('the root of values must be a map');
    return value;
  }
  return setBelow(root, path, value) as Tree;
}

function setBelow(node: TreeNode | undefined, path: Path, value: TreeNode): TreeNode {
  const [step, ...pathBelow] = path;
  if (step === undefined) return value;
  const child = setBelow(getChild(node, step), pathBelow, value);
  if (typeof step === 'number') {
    const list = node ?? [];
    if (!isList(list)) throw new Error(`index ${step} of something that is not a list`);
    const filled: TreeNode[] = [...list];
    while (filled.length < step) filled.push(null);
    filled[step] = child;
    return filled;
  }
  const map = node ?? {};
  if (!isTree(map)) throw new Error(`key ${JSON.stringify(step)} of something that is not a map`);
  return { ...map, [step]: child };
}

/** A copy of `root` with `value` in place of the node at each path. It copies each map once, however many paths lead through it. */
export const replaceNodes = (root: Tree, paths: readonly Path[], value: TreeNode): Tree =>
  replaceBelow(root, paths, value) as Tree;

function replaceBelow(node: TreeNode, paths: readonly Path[], value: TreeNode): TreeNode {
  if (paths.some((path) => path.length === 0)) return value;
  const byStep = Map.groupBy(paths, ([step]) => step);
  const replace = (child: TreeNode, step: string | number): TreeNode => {
    const below = byStep.get(step)?.map((path) => path.slice(1));
    return below ? replaceBelow(child, below, value) : child;
  };
  if (isList(node)) return node.map(replace);
  if (!isTree(node)) return node;
  return Object.fromEntries(Object.entries(node).map(([key, child]) => [key, replace(child, key)]));
}

/** A copy of `root` without the node at `path`; later list items move up. */
export function deleteNode(root: Tree, path: Path): Tree {
  return path.length > 0 && hasNode(root, path) ? (deleteBelow(root, path) as Tree) : root;
}

function deleteBelow(node: TreeNode, path: Path): TreeNode {
  const [step, ...pathBelow] = path;
  const child = step === undefined ? undefined : getChild(node, step);
  if (step === undefined || child === undefined) return node;
  const newChild = pathBelow.length === 0 ? undefined : deleteBelow(child, pathBelow);
  if (isList(node)) {
    return node.flatMap((item, index) => {
      if (index !== step) return [item];
      return newChild === undefined ? [] : [newChild];
    });
  }
  return Object.fromEntries(
    Object.entries(node as Tree).flatMap(([key, item]): [string, TreeNode][] => {
      if (key !== step) return [[key, item]];
      return newChild === undefined ? [] : [[key, newChild]];
    }),
  );
}

/** Every scalar, empty map and empty list with its path, in order. */
export function* leaves(
  node: TreeNode,
  path: Path = [],
): Generator<{ path: Path; node: TreeNode }> {
  const children = childrenOf(node);
  if (children.length === 0) yield { path, node };
  for (const [step, child] of children) yield* leaves(child, [...path, step]);
}

function childrenOf(node: TreeNode): [step: string | number, child: TreeNode][] {
  if (isList(node)) return node.map((item, index) => [index, item]);
  return isTree(node) ? Object.entries(node) : [];
}

/** A copy without the map keys that are null; lists stay unchanged. */
export function withoutNulls(tree: Tree): Tree {
  return Object.fromEntries(
    Object.entries(tree)
      .filter(([, node]) => node !== null)
      .map(([key, node]) => [key, isTree(node) ? withoutNulls(node) : node]),
  );
}

/**
 * Sets a key of a new map. Safe for the key `__proto__`, which would otherwise change the
 * prototype.
 */
export function setKey(map: Record<string, TreeNode>, key: string, value: TreeNode): void {
  if (key !== '__proto__') map[key] = value;
  else
    Object.defineProperty(map, key, {
      value,
      enumerable: true,
      configurable: true,
      writable: true,
    });
}
