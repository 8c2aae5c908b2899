import { secretMask } from '../../base/url-credentials.ts';
import type { FieldChange } from '../../release/preview.ts';
import { maskNode, recognisedOrSuspected } from '../../values/mask.ts';
import { isSecretName } from '../../values/secret-name.ts';
import {
  findSharedArguments,
  hideArguments,
  type SharedArguments,
} from '../../values/shared-arguments.ts';
import { areEqual, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';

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
  const secret = after.kind === 'Secret';
  return compareTrees(plannable(before), plannable(after), '', {
    secret,
    shared: findSharedArguments(before, after),
  });
}

/** What to hide of a field. */
interface Masking {
  /** Whether the whole field is secret. */
  readonly secret: boolean;
  readonly shared: SharedArguments;
}

function maskField(node: TreeNode, path: string, { secret, shared }: Masking): TreeNode {
  const key = lastKey(path);
  return secret ? secretMask : hideArguments(maskNode(node, key), node, key, shared);
}

function compareTrees(
  before: Tree,
  after: Tree,
  at: string,
  { secret, shared }: Masking,
): FieldChange[] {
  const named = [before, after].some(
    ({ name, value = '' }) =>
      typeof name === 'string' && recognisedOrSuspected.isVariable(name, value),
  );
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return keys.flatMap((key) => {
    const hidden =
      (secret && (at !== '' || key === 'data' || key === 'stringData') && !isPublic(at, key)) ||
      (named && key === 'value') ||
      isSecretText(key, before[key], after[key]);
    return compareNodes(before[key], after[key], join(at, key), { secret: hidden, shared });
  });
}

/** Only a Secret's data is secret, not its metadata. */
function isPublic(at: string, key: string): boolean {
  return at.startsWith('metadata') || key === 'metadata';
}

function isSecretText(key: string, ...nodes: readonly (TreeNode | undefined)[]): boolean {
  return isSecretName(key) && nodes.some((node) => typeof node === 'string');
}

function compareNodes(
  before: TreeNode | undefined,
  after: TreeNode | undefined,
  path: string,
  masking: Masking,
): FieldChange[] {
  if (before === undefined && after === undefined) return [];
  if (before !== undefined && after !== undefined && areEqual(before, after)) return [];
  if (isTree(before) && isTree(after)) return compareTrees(before, after, path, masking);
  const identity = isList(before) && isList(after) ? identityOf([...before, ...after]) : undefined;
  if (identity && isList(before) && isList(after)) {
    const changes = compareLists(before, after, identity, path, masking);
    if (changes.length > 0) return changes;
    return [{ kind: 'changed', path, before: 'one order', after: 'another order' }];
  }
  const show = (node: TreeNode) => maskField(node, path, masking);
  if (before === undefined) return [{ kind: 'added', path, after: show(after as TreeNode) }];
  if (after === undefined) return [{ kind: 'removed', path, before: show(before) }];
  return [{ kind: 'changed', path, before: show(before), after: show(after) }];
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
  path: string,
  masking: Masking,
): FieldChange[] {
  const [oldItems, newItems] = [before, after].map(
    (list) => new Map(list.map((item) => [identity(item), item])),
  );
  // Duplicate names cannot be matched, so the lists count as one changed field.
  if (!oldItems || !newItems || oldItems.size < before.length || newItems.size < after.length)
    return [
      {
        kind: 'changed',
        path,
        before: maskField(before, path, masking),
        after: maskField(after, path, masking),
      },
    ];
  return [...new Set([...oldItems.keys(), ...newItems.keys()])].flatMap((name) =>
    compareNodes(oldItems.get(name), newItems.get(name), `${path}[${name}]`, masking),
  );
}

function join(at: string, key: string): string {
  const step = /^[\w-]+$/.test(key) ? key : `"${key}"`;
  return at === '' ? step : `${at}.${step}`;
}

function lastKey(path: string): string {
  return /([\w-]+)$/.exec(path)?.[1] ?? '';
}
