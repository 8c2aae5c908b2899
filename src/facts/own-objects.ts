import type * as z from 'zod/mini';
import { groupOf } from '../cluster/api/resources.ts';
import type { ManifestObject } from '../cluster/objects/manifest.ts';
import type { Pod } from '../cluster/objects/objects.ts';
import { getNode, isList, isTree } from '../values/tree.ts';
import type { CheckInput } from './check-input.ts';
import { readForCheck } from './unreadable.ts';

/** Objects that the release creates, directly or through a controller. They may not exist yet. */

export type OwnObjects = Pick<CheckInput, 'objects' | 'hookObjects'> & {
  readonly target: Pick<CheckInput['target'], 'namespace'>;
};

/** An object that something refers to. Without a namespace, it is in the release's or in none. */
export interface Wanted {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

const isIn = ({ metadata }: ManifestObject, { target }: OwnObjects, namespace = target.namespace) =>
  (metadata.namespace || target.namespace) === namespace;

/** The objects that helm creates, in the manifest or as pre-hooks. */
export const comingObjects = ({
  objects,
  hookObjects = [],
}: Omit<OwnObjects, 'target'>): ManifestObject[] => [...objects, ...hookObjects];

export const isInRelease = (input: OwnObjects, { kind, name, namespace }: Wanted): boolean =>
  comingObjects(input).some(
    (one) => one.kind === kind && one.metadata.name === name && isIn(one, input, namespace),
  );

/**
 * The release's objects of one kind.
 * @throws ReadError if one is unreadable
 */
export function ownOfKind<T>(input: OwnObjects, kind: string, schema: z.ZodMiniType<T>): T[] {
  return comingObjects(input)
    .filter((one) => one.kind === kind)
    .map(({ metadata, ...rest }) => {
      const namespace = metadata.namespace || input.target.namespace;
      return readForCheck(schema, { ...rest, metadata: { ...metadata, namespace } });
    });
}

/** Adds objects to a list, where they replace those of the same name. */
export const replacing = <T extends { readonly name: string; readonly namespace?: string }>(
  live: readonly T[],
  own: readonly T[],
): T[] => [
  ...live.filter(
    (old) => !own.some((one) => one.name === old.name && one.namespace === old.namespace),
  ),
  ...own,
];

/** The annotation that asks cert-manager for the certificates of an Ingress or a Gateway. */
export const issuerAnnotation = (annotations: Readonly<Record<string, unknown>>) =>
  Object.keys(annotations).find(
    (key) =>
      /^cert-manager\.io\/(cluster-)?issuer$/.test(key) ||
      // With the default issuer of cert-manager.
      (key === 'kubernetes.io/tls-acme' && String(annotations[key]) === 'true'),
  );

/** Every text within a value. */
function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

const referenceField = /^(?:(?:secret|configMap)(?:Ref|KeyRef)?|imagePullSecrets)$/;

/** The texts of a Job's spec, without its references to the Secrets and ConfigMaps that it requires. */
function textsBesideInputs(node: unknown, field = ''): string[] {
  if (isList(node)) return node.flatMap((item) => textsBesideInputs(item, field));
  if (!isTree(node)) return textsIn(node);
  if (referenceField.test(field) && node.optional !== true) return [];

  // A volume and its mount often repeat the name of their source.
  if (field === 'volumeMounts') return [];
  return Object.entries(node)
    .filter(([key]) => field !== 'volumes' || key !== 'name')
    .flatMap(([key, child]) => textsBesideInputs(child, key));
}

const issued = ({ metadata }: ManifestObject, certificates: unknown) =>
  issuerAnnotation(metadata.annotations) ? textsIn(certificates) : [];

/** Kinds whose controllers we know, and the names of the Secrets that they create. */
const secretMakers: Readonly<Record<string, (object: ManifestObject) => readonly unknown[]>> = {
  ExternalSecret: (one) => [getNode(one, ['spec', 'target', 'name']) || one.metadata.name],
  SealedSecret: (one) => [one.metadata.name],
  Certificate: (one) => [getNode(one, ['spec', 'secretName'])],
  Ingress: (one) => issued(one, getNode(one, ['spec', 'tls'])),
  Gateway: (one) => issued(one, getNode(one, ['spec', 'listeners'])),
  Service: (one) => [
    one.metadata.annotations['service.beta.openshift.io/serving-cert-secret-name'],
  ],
};

/** The object of the release whose controller is known to create the wanted Secret. */
export function findSecretMaker(
  input: OwnObjects,
  wanted: Omit<Wanted, 'kind'>,
): ManifestObject | undefined {
  const objects = comingObjects(input).filter(({ kind }) => Object.hasOwn(secretMakers, kind));
  return findMaker({ target: input.target, objects }, { ...wanted, kind: 'Secret' });
}

/** API groups of Kubernetes and of the chart's add-ons: their objects only refer to others. */
const passiveGroups =
  /^[^.]*$|(^|\.)(k8s\.io|keda\.sh|istio\.io|linkerd\.io|smi-spec\.io|gke\.io|monitoring\.coreos\.com)$/;

/**
 * The object of the release whose controller may create the wanted one. For unknown operators we
 * rely on a convention: their resource names what they create, or shares its name.
 */
export function findMaker(input: OwnObjects, wanted: Wanted): ManifestObject | undefined {
  const { kind, name, namespace } = wanted;
  return comingObjects(input).find((one) => {
    const isNear = isIn(one, input, namespace);
    if (Object.hasOwn(secretMakers, one.kind))
      return kind === 'Secret' && isNear && secretMakers[one.kind]?.(one).includes(name);
    if (one.kind === 'Job')
      return (
        kind !== 'Service' &&
        textsBesideInputs(one.spec).some((text) => text.split(/[^\w.-]+/).includes(name))
      );
    if (one.kind === 'Prometheus') return isNear && name === 'prometheus-operated';
    if (passiveGroups.test(groupOf(one.apiVersion))) return false;
    return (
      textsIn(one.spec).includes(name) || (isNear && `-${name}-`.includes(`-${one.metadata.name}-`))
    );
  });
}

/** The SecretProviderClasses that a pod mounts. Their driver creates Secrets only after the mount. */
export function mountedSecretClasses({
  containers,
  initContainers,
  volumes,
}: Pod['spec']): string[] {
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts }) => volumeMounts);
  return volumes
    .filter((volume) => getNode(volume, ['csi', 'driver']) === 'secrets-store.csi.k8s.io')
    .filter((volume) => mounts.some(({ name }) => name === volume.name))
    .flatMap((volume) =>
      textsIn(getNode(volume, ['csi', 'volumeAttributes', 'secretProviderClass'])),
    );
}
