import { paths } from '../../cluster/api/paths.ts';
import {
  allWorkloadsOf,
  type ManifestObject,
  type ManifestWorkload,
} from '../../cluster/objects/manifest.ts';
import { textAt } from '../../cluster/objects/rendered.ts';

/** An object that pods need, and the keys that they use. */
export interface NeededObject {
  readonly kind: 'Secret' | 'ConfigMap' | 'ServiceAccount' | 'PersistentVolumeClaim';
  readonly name: string;
  readonly keys: ReadonlySet<string>;
}

export const collections = {
  Secret: paths.secrets,
  ConfigMap: paths.configMaps,
  ServiceAccount: paths.serviceAccounts,
  PersistentVolumeClaim: paths.claims,
} as const;

/** The common shape of all references to Secrets and ConfigMaps. */
interface Reference {
  readonly name?: string | null | undefined;
  readonly optional?: boolean | null | undefined;
  readonly items?: readonly { readonly key: string }[] | undefined;
}

/**
 * Finds the Secrets and ConfigMaps without which containers do not start, from variables and
 * volumes. Leaves out optional ones and pull secrets, which a pod may lack.
 */
export function neededObjects(workloads: readonly ManifestWorkload[]): readonly NeededObject[] {
  const objects = new Map<string, NeededObject>();
  for (const { kind, reference, key } of workloads.flatMap(usesOf)) {
    if (!reference?.name || reference.optional) continue;
    const { name, items = [] } = reference;
    const id = `${kind} ${name}`;
    const keys = new Set(objects.get(id)?.keys);
    if (key !== undefined) keys.add(key);
    for (const item of items) keys.add(item.key);
    objects.set(id, { kind, name, keys });
  }
  return [...objects.values()];
}

/** Adds the ServiceAccounts and PVCs, which only helm would create. A StatefulSet creates its own PVCs. */
export function neededForRestart(objects: readonly ManifestObject[]): readonly NeededObject[] {
  const workloads = allWorkloadsOf(objects);
  const accounts = objects.map((one) =>
    textAt(one, 'spec', 'template', 'spec', 'serviceAccountName'),
  );
  const claims = workloads
    .flatMap(({ object }) => object.spec.template?.spec.volumes ?? [])
    .map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName);
  const named = (kind: NeededObject['kind'], names: readonly (string | null | undefined)[]) =>
    [...new Set(names)].flatMap((name) => (name ? [{ kind, name, keys: new Set<string>() }] : []));
  return [
    ...neededObjects(workloads),
    ...named('ServiceAccount', accounts),
    ...named('PersistentVolumeClaim', claims),
  ];
}

/** A place in a pod that may refer to a Secret or ConfigMap. */
interface Use {
  readonly kind: NeededObject['kind'];
  readonly reference: Reference | undefined;
  /** The key that a variable reads. */
  readonly key?: string | undefined;
}

/** Lists where a workload's variables and volumes may refer to a Secret or ConfigMap. */
function usesOf({ object }: ManifestWorkload): Use[] {
  const spec = object.spec.template?.spec;
  const either = (secret: Reference | undefined, configMap: Reference | undefined): Use[] => [
    { kind: 'Secret', reference: secret },
    { kind: 'ConfigMap', reference: configMap },
  ];

  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  const variables = containers.flatMap(({ env, envFrom }) => [
    ...env.flatMap(({ valueFrom }): Use[] => {
      const { secretKeyRef, configMapKeyRef } = valueFrom ?? {};
      return [
        { kind: 'Secret', reference: secretKeyRef, key: secretKeyRef?.key },
        { kind: 'ConfigMap', reference: configMapKeyRef, key: configMapKeyRef?.key },
      ];
    }),
    ...envFrom.flatMap(({ secretRef, configMapRef }) => either(secretRef, configMapRef)),
  ]);
  const volumes = (spec?.volumes ?? []).flatMap(({ secret, configMap, projected }) => [
    ...either(secret && { ...secret, name: secret.secretName }, configMap),
    ...(projected?.sources ?? []).flatMap((source) => either(source.secret, source.configMap)),
  ]);
  return [...variables, ...volumes];
}
