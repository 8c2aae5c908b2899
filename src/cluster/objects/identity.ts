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
