import { groupOf } from '../api/resources.ts';

/** The fields that identify an object. */
export interface ObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}

declare const isObjectId: unique symbol;

/** An object's group, kind, namespace and name, by which helm identifies it. Only {@link idOf} makes one. */
export type ObjectId = string & { readonly [isObjectId]: true };

/** Kubernetes' own kinds without a namespace, by their group. An unknown kind counts as namespaced. */
const clusterKinds: Readonly<Record<string, readonly string[]>> = {
  '': ['Namespace', 'Node', 'PersistentVolume'],
  'admissionregistration.k8s.io': [
    'MutatingAdmissionPolicy',
    'MutatingAdmissionPolicyBinding',
    'MutatingWebhookConfiguration',
    'ValidatingAdmissionPolicy',
    'ValidatingAdmissionPolicyBinding',
    'ValidatingWebhookConfiguration',
  ],
  'apiextensions.k8s.io': ['CustomResourceDefinition'],
  'apiregistration.k8s.io': ['APIService'],
  'flowcontrol.apiserver.k8s.io': ['FlowSchema', 'PriorityLevelConfiguration'],
  'networking.k8s.io': ['IngressClass'],
  'node.k8s.io': ['RuntimeClass'],
  'rbac.authorization.k8s.io': ['ClusterRole', 'ClusterRoleBinding'],
  'scheduling.k8s.io': ['PriorityClass'],
  'storage.k8s.io': ['CSIDriver', 'StorageClass', 'VolumeAttributesClass'],
};

/** Returns the namespace into which helm puts an object. It is empty for a kind that has none. */
export function namespaceOf(object: ObjectReference, releaseNamespace: string): string {
  if (clusterKinds[groupOf(object.apiVersion)]?.includes(object.kind)) return '';
  return object.metadata.namespace || releaseNamespace;
}

export function idOf(object: ObjectReference, releaseNamespace: string): ObjectId {
  const { apiVersion, kind, metadata } = object;
  const parts = [groupOf(apiVersion), kind, namespaceOf(object, releaseNamespace), metadata.name];
  return parts.join('/') as ObjectId;
}

/** Returns an object's namespace if it is not the release's. */
export function otherNamespaceOf(
  object: ObjectReference,
  releaseNamespace: string,
): string | undefined {
  const namespace = namespaceOf(object, releaseNamespace);
  return namespace === '' || namespace === releaseNamespace ? undefined : namespace;
}

/** Adds the namespace to the name of an object that lies outside the release's. */
export const inNamespace = (name: string, otherNamespace: string | undefined): string =>
  otherNamespace ? `${name} in namespace ${otherNamespace}` : name;

/** Names an object on a screen: `Role/reader`, or `Role/reader in namespace jobs`. */
export const describeObject = (object: ObjectReference, releaseNamespace: string): string =>
  inNamespace(`${object.kind}/${object.metadata.name}`, otherNamespaceOf(object, releaseNamespace));

/** Names an object in a sentence: `Role reader`, or `Role reader in namespace jobs`. */
export const nameInSentence = (object: ObjectReference, releaseNamespace: string): string =>
  inNamespace(`${object.kind} ${object.metadata.name}`, otherNamespaceOf(object, releaseNamespace));

export const idsOf = (
  objects: readonly ObjectReference[],
  releaseNamespace: string,
): ReadonlySet<ObjectId> => new Set(objects.map((object) => idOf(object, releaseNamespace)));

export const findById = <T extends ObjectReference>(
  objects: readonly T[],
  id: ObjectId,
  releaseNamespace: string,
): T | undefined => objects.find((object) => idOf(object, releaseNamespace) === id);

export function objectsNotIn<T extends ObjectReference>(
  objects: readonly T[],
  others: readonly ObjectReference[],
  releaseNamespace: string,
): T[] {
  const ids = idsOf(others, releaseNamespace);
  return objects.filter((object) => !ids.has(idOf(object, releaseNamespace)));
}

/** Identifies an object of the core group, such as a Service or a PVC. */
export const coreId = (kind: string, name: string, namespace: string): ObjectId =>
  idOf({ apiVersion: 'v1', kind, metadata: { name } }, namespace);

export interface WorkloadReference {
  readonly kind: string;
  readonly name: string;
  /** Without it, the workload is in the release's namespace. */
  readonly object?: Pick<ObjectReference, 'metadata'>;
}

/** Identifies a Deployment or a StatefulSet. */
export const workloadId = (
  { kind, name, object }: WorkloadReference,
  releaseNamespace: string,
): ObjectId =>
  idOf({ apiVersion: 'apps/v1', kind, metadata: object?.metadata ?? { name } }, releaseNamespace);

/** How JSON names an object. */
export interface ObjectName {
  /** `Kind/name`. */
  readonly object: string;
  /** Set if it is not the release's. */
  readonly namespace?: string;
  /** Set if only the API group tells it from another object. The core group has no name. */
  readonly group?: string;
}

function partsOf(id: ObjectId): Required<ObjectName> {
  const [group = '', kind, namespace = '', ...name] = id.split('/');
  return { object: [kind, ...name].join('/'), namespace, group };
}

/** @param among the objects that it must not be mistaken for */
export function objectName(
  id: ObjectId,
  releaseNamespace: string,
  among: Iterable<ObjectId> = [],
): ObjectName {
  const { object, namespace, group } = partsOf(id);
  const needsGroup = [...among]
    .map(partsOf)
    .some((one) => one.object === object && one.namespace === namespace && one.group !== group);
  return {
    object,
    ...(namespace && namespace !== releaseNamespace && { namespace }),
    ...(group && needsGroup && { group }),
  };
}

export const describeName = ({ object, namespace, group }: ObjectName): string =>
  inNamespace(group ? `${object} of ${group}` : object, namespace);

/** Maps the keys of a stored file to their objects. A key is `Kind/name`, or the whole id if two would collide. */
export function storedKeys(ids: Iterable<ObjectId>): ReadonlyMap<string, ObjectId> {
  const all = [...ids].map((id) => ({ id, key: partsOf(id).object }));
  const collides = (key: string) => all.filter((one) => one.key === key).length > 1;
  return new Map(all.map(({ id, key }) => [collides(key) ? id : key, id]));
}

/** Add-ons may share the name of a kind, such as HTTPRoute, so their objects name the group. */
export function nameForKubectl({ apiVersion, kind, metadata }: ObjectReference): string {
  const group = groupOf(apiVersion);
  return `${kind.toLowerCase()}${group.includes('.') ? `.${group}` : ''}/${metadata.name}`;
}
