import { isDeepStrictEqual } from 'node:util';
import type { FieldChange } from '../../release/preview.ts';
import { type Field, maskField } from '../../values/mask-field.ts';
import { findSharedArguments } from '../../values/shared-arguments.ts';
import { getChild, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';

/** Metadata that the server writes, which no plan should show. */
const serverFields: ReadonlySet<string> = new Set([
  'managedFields',
  'resourceVersion',
  'generation',
  'uid',
  'creationTimestamp',
  'selfLink',
]);
const serverAnnotations: ReadonlySet<string> = new Set([
  'deployment.kubernetes.io/revision',
  'kubectl.kubernetes.io/last-applied-configuration',
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
  'volume.kubernetes.io/selected-node',
]);

/** Returns an object without its status and server-written metadata. */
export function plannable(object: Tree): Tree {
  const { status: _, metadata, ...body } = object;
  if (!isTree(metadata)) return body;
  const annotations = isTree(metadata.annotations) ? metadata.annotations : {};
  const ownAnnotations = without(annotations, serverAnnotations);
  const { annotations: _all, ...ownMetadata } = without(metadata, serverFields);
  const kept =
    Object.keys(ownAnnotations).length > 0
      ? { ...ownMetadata, annotations: ownAnnotations }
      : ownMetadata;
  return { ...body, metadata: kept };
}

function without(tree: Tree, keys: ReadonlySet<string>): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([key]) => !keys.has(key)));
}

/**
 * Compares two states of an object field by field. Matches list entries by the key that Kubernetes
 * uses, and masks everything that may be secret.
 */
export function compareObjects(before: Tree, after: Tree): FieldChange[] {
  return compareTrees(plannable(before), plannable(after), {
    object: String(after.kind ?? before.kind),
    path: '',
    shared: findSharedArguments(before, after),
  });
}

/** The `name` of each map that has one. */
export const namesOf = (maps: readonly (TreeNode | undefined)[]): string[] =>
  maps.map((map) => getChild(map, 'name')).filter((name) => typeof name === 'string');

function compareTrees(before: Tree, after: Tree, field: Field): FieldChange[] {
  const namesBeside = namesOf([before, after]);
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return keys.flatMap((key) =>
    compareNodes(before[key], after[key], { ...field, path: join(field.path, key), namesBeside }),
  );
}

function compareNodes(
  before: TreeNode | undefined,
  after: TreeNode | undefined,
  field: Field,
): FieldChange[] {
  if (before === undefined && after === undefined) return [];
  if (before !== undefined && after !== undefined && isDeepStrictEqual(before, after)) return [];
  if (isTree(before) && isTree(after)) return compareTrees(before, after, field);
  const identity = isList(before) && isList(after) ? identityOf([...before, ...after]) : undefined;
  if (identity && isList(before) && isList(after)) {
    const changes = compareLists(before, after, identity, field);
    if (changes.length > 0) return changes;
    return [{ kind: 'changed', path: field.path, before: 'one order', after: 'another order' }];
  }
  return [toMaskedChange(field, before, after)];
}

function toMaskedChange(field: Field, oldNode?: TreeNode, newNode?: TreeNode): FieldChange {
  const { path } = field;
  const [before, after] = maskField(field, [oldNode, newNode]);
  if (before === undefined) return { kind: 'added', path, after };
  if (after === undefined) return { kind: 'removed', path, before };
  return { kind: 'changed', path, before, after };
}

/** Keys by which Kubernetes merges lists (patchMergeKey in its API types). */
const mergeKeys = ['name', 'containerPort', 'port', 'mountPath', 'topologyKey', 'type', 'ip'];

/** The ways to name a list entry. Whole objects, such as claim templates, have the name in `metadata`. */
export const identities: readonly ((item: Tree) => TreeNode | undefined)[] = [
  ...mergeKeys.map((key) => (item: Tree) => item[key]),
  ({ metadata }) => (isTree(metadata) ? metadata.name : undefined),
];

function identityOf(items: readonly TreeNode[]): ((item: TreeNode) => string) | undefined {
  const trees = items.filter(isTree);
  if (trees.length < items.length) return undefined;
  const read = identities.find((identify) =>
    trees.every((item) => ['string', 'number'].includes(typeof identify(item))),
  );
  return read && ((item) => String(read(item as Tree)));
}

function compareLists(
  before: readonly TreeNode[],
  after: readonly TreeNode[],
  identity: (item: TreeNode) => string,
  field: Field,
): FieldChange[] {
  const [oldItems, newItems] = [before, after].map(
    (list) => new Map(list.map((item) => [identity(item), item])),
  );
  // Duplicate names cannot be matched, so the lists count as one changed field.
  if (!oldItems || !newItems || oldItems.size < before.length || newItems.size < after.length)
    return [toMaskedChange(field, before, after)];
  return [...new Set([...oldItems.keys(), ...newItems.keys()])].flatMap((name) =>
    compareNodes(oldItems.get(name), newItems.get(name), {
      ...field,
      path: `${field.path}[${name}]`,
    }),
  );
}

function join(at: string, key: string): string {
  const step = /^[\w-]+$/.test(key) ? key : `"${key}"`;
  return at === '' ? step : `${at}.${step}`;
}
