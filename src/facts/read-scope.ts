import { localObjects, type ManifestObject } from '../cluster/objects/manifest.ts';
import { servicesOf } from '../values/addresses.ts';
import { getChild, getNode, isList, isTree, type Tree, type TreeNode } from '../values/tree.ts';
import { type ScheduledWorkload, scheduledWorkloads } from './scheduling/workloads.ts';

/** What to read of the cluster. Depends on the values and the rendered objects. */
export interface ReadScope {
  readonly namespace: string;
  readonly release: string;
  /** Name of the workload and of most objects. */
  readonly fullname: string;
  /** Kinds of the rendered objects, without duplicates. */
  readonly kinds: readonly { readonly apiVersion: string; readonly kind: string }[];
  /** Secrets that the rendered objects need and that must exist already. */
  readonly secrets: readonly string[];
  /** Services whose addresses are in the values. */
  readonly services: readonly { readonly namespace: string; readonly name: string }[];
  /** Names of the PVCs that the pods of all replicas mount. */
  readonly pvcNames: readonly string[];
  /** The rendered workloads, the main one first. */
  readonly workloads: readonly ScheduledWorkload[];
  /** Labels that select our own pods. */
  readonly selector: Readonly<Record<string, string>>;
}

/** Derives from the values and the rendered objects what to read of the cluster. */
export function readScopeOf({
  target,
  objects,
  hookObjects = [],
  effective,
  plannedSecrets = [],
}: {
  readonly target: { readonly namespace: string; readonly release: string };
  /** Empty if rendering failed. */
  readonly objects: readonly ManifestObject[];
  readonly hookObjects?: readonly ManifestObject[];
  /** The effective values. */
  readonly effective: Tree;
  /** The Secrets that the installer creates before it runs helm. */
  readonly plannedSecrets?: readonly { readonly name: string }[] | undefined;
}): ReadScope {
  const workloads = scheduledWorkloads(objects);
  const [main] = workloads;
  const namesOf = (kind: string) =>
    localObjects([...objects, ...hookObjects])
      .filter((object) => object.kind === kind)
      .map(({ metadata }) => metadata.name);
  const without = (names: readonly string[], own: readonly string[]) =>
    names.filter((name) => !own.includes(name));

  return {
    ...target,
    fullname: main?.name ?? target.release,
    kinds: uniqueKinds(objects),
    secrets: without(secretsIn(localObjects(objects)), [
      ...namesOf('Secret'),
      ...plannedSecrets.map(({ name }) => name),
    ]),
    services: servicesIn(effective, target.namespace),
    pvcNames: [
      ...new Set([
        ...workloads.flatMap(({ replicas, pvcNames }) =>
          Array.from({ length: replicas }, (_, ordinal) => pvcNames(ordinal)).flat(),
        ),
        ...namesOf('PersistentVolumeClaim'),
      ]),
    ],
    workloads,
    selector: main?.selector ?? {},
  };
}

function uniqueKinds(objects: readonly ManifestObject[]): ReadScope['kinds'] {
  const kinds = objects.map(({ apiVersion, kind }) => ({ apiVersion, kind }));
  return [...new Map(kinds.map((one) => [`${one.apiVersion}/${one.kind}`, one])).values()];
}

/** Values that may hold the address of a Service, and whether XERV uses them. */
const addresses: readonly {
  readonly path: readonly string[];
  readonly isUsed: (read: (...path: string[]) => unknown) => boolean;
}[] = [
  {
    path: ['dispatch', 'redis', 'url'],
    isUsed: (read) => read('dispatch', 'backend') === 'redis',
  },
  {
    path: ['dispatch', 'nats', 'url'],
    isUsed: (read) => read('dispatch', 'backend') === 'nats',
  },
  {
    path: ['monitoring', 'tracing', 'endpoint'],
    isUsed: (read) => read('monitoring', 'tracing', 'enabled') === true,
  },
  ...['pendingTraces', 'activeTraces'].map((trigger) => ({
    path: ['keda', 'triggers', trigger, 'serverAddress'],
    isUsed: (read: (...path: string[]) => unknown) =>
      read('keda', 'enabled') === true && read('keda', 'triggers', trigger, 'enabled') === true,
  })),
  {
    path: ['keda', 'triggers', 'redisStreams', 'address'],
    isUsed: (read) => read('keda', 'enabled') === true && read('dispatch', 'backend') === 'redis',
  },
  {
    path: ['keda', 'triggers', 'natsJetstream', 'monitoringEndpoint'],
    isUsed: (read) => read('keda', 'enabled') === true && read('dispatch', 'backend') === 'nats',
  },
];

function servicesIn(values: Tree, namespace: string): ReadScope['services'] {
  const read = (...path: string[]): unknown => getNode(values, path);
  const found = addresses
    .filter(({ isUsed }) => isUsed(read))
    .flatMap(({ path }) => {
      const address = read(...path);
      return typeof address === 'string' ? servicesOf(address, namespace) : [];
    });
  const unique = new Map(found.map((one) => [`${one.namespace}/${one.name}`, one]));
  return [...unique.values()].map(({ namespace: space, name }) => ({ namespace: space, name }));
}

/** Fields of Kubernetes, KEDA and XERV that refer to a Secret, and the key that holds its name. */
const secretFields: Readonly<Record<string, 'name' | 'secretName' | ''>> = {
  secretKeyRef: 'name',
  secretRef: 'name',
  secretTargetRef: 'name',
  imagePullSecrets: 'name',
  /** The certificate of an Ingress. */
  tls: 'secretName',
  credentialsSecret: '',
};

/**
 * Names of the Secrets that objects need. Searches whole objects, so that it also finds those of extra
 * containers and volumes.
 */
export function secretsIn(objects: readonly unknown[]): readonly string[] {
  const names = findSecretNames(objects).filter((name) => typeof name === 'string');
  return [...new Set(names)].filter((name) => name !== '').sort();
}

function findSecretNames(node: unknown): readonly unknown[] {
  if (isList(node)) return node.flatMap(findSecretNames);
  if (!isTree(node)) return [];
  return Object.entries(node).flatMap(([key, value]) => [
    ...[value].flat().map((reference) => requiredSecretName(key, reference)),
    ...findSecretNames(value),
  ]);
}

/** @returns undefined unless the field `key` refers to a Secret that must exist */
function requiredSecretName(key: string, reference: TreeNode | undefined): unknown {
  if (isTree(reference) && reference.optional === true) return undefined;
  // A Secret volume has `secretName`, a source of a projected volume has `name`.
  if (key === 'secret' && isTree(reference)) return reference.secretName ?? reference.name;
  const nameKey = Object.hasOwn(secretFields, key) ? secretFields[key] : undefined;
  if (nameKey === undefined) return undefined;
  return nameKey === '' ? reference : getChild(reference, nameKey);
}
