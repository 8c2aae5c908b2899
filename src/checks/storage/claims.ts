import { localObjects, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { claimName } from '../../cluster/objects/stateful-set-claims.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode } from '../../values/tree.ts';

/** A PVC that does not exist yet. */
export interface NewClaim {
  readonly name: string;
  /** Empty for the default class. */
  readonly storageClass: string;
  /** In bytes. */
  readonly size: number;
}

/**
 * PVCs that the objects will create: standalone ones, those of StatefulSets, and ephemeral ones of
 * pods.
 */
export function newClaims(
  objects: readonly ManifestObject[],
  existing: readonly string[],
): readonly NewClaim[] {
  const workloads = new Map(scheduledWorkloads(objects).map((one) => [one.name, one]));
  return localObjects(objects)
    .flatMap((object) => {
      if (object.kind === 'PersistentVolumeClaim') return [toClaim(object.metadata.name, object)];
      const workload = workloads.get(object.metadata.name);
      return workload && object.kind === workload.kind ? claimsOfPods(object, workload) : [];
    })
    .filter(({ name }) => !existing.includes(name));
}

function claimsOfPods(
  object: ManifestObject,
  { name, replicas }: ScheduledWorkload,
): readonly NewClaim[] {
  const ordinals = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const ofSet = listAt(object, 'spec', 'volumeClaimTemplates').flatMap((template) =>
    ordinals.map((ordinal) =>
      toClaim(claimName(textAt(template, 'metadata', 'name'), name, ordinal), template),
    ),
  );
  const ofPods = listAt(object, 'spec', 'template', 'spec', 'volumes').flatMap((volume) => {
    const template = getNode(volume, ['ephemeral', 'volumeClaimTemplate']);
    return template
      ? ordinals.map((ordinal) => toClaim(`${name}-${ordinal}-${textAt(volume, 'name')}`, template))
      : [];
  });
  return [...ofSet, ...ofPods];
}

function toClaim(name: string, claim: unknown): NewClaim {
  const size = getNode(claim, ['spec', 'resources', 'requests', 'storage']);
  return {
    name,
    storageClass: textAt(claim, 'spec', 'storageClassName'),
    size: parseQuantity(String(size ?? '')) || 0,
  };
}

/** Path of the value with the StorageClass of /data; undefined if the chart creates no PVC. */
export function storageClassPath({ dispatch, persistence }: Values): readonly string[] | undefined {
  if (dispatch.backend === 'raft') return ['storage', 'class'];
  return persistence.enabled && persistence.existingClaim === ''
    ? ['persistence', 'storageClass']
    : undefined;
}
