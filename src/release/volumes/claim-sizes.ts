import { advise, ownCommand } from '../../cli/own-command.ts';
import {
  allWorkloadsOf,
  claimsOf,
  foreignClaimNames,
  type ManifestObject,
  workloadsOf,
  xervWorkloadsIn,
} from '../../cluster/objects/manifest.ts';
import type { PersistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { hasFixedSize } from '../../cluster/objects/resizing.ts';
import { claimNames } from '../../cluster/objects/stateful-set-claims.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { beyondSync } from '../../shell/command.ts';
import { isSmaller } from '../../values/quantity.ts';
import { describeClaim } from '../rollout/rollout-state.ts';

/** A PVC's name and its size in the manifest. */
export type ClaimSize = readonly [name: string, size: string];

/** Size of each PVC of the manifest, with those of claim templates for every replica. */
export function wantedSizes(objects: readonly ManifestObject[]): Map<string, string> {
  return new Map([...chartClaims(objects), ...templateClaims(objects)]);
}

/** Like {@link wantedSizes}, but only for the PVCs that hold XERV's data. */
export function dataSizes(objects: readonly ManifestObject[]): Map<string, string> {
  const volumes = workloadsOf(objects)[0]?.object.spec.template?.spec.volumes;
  const mounted = volumes?.find(({ name }) => name === 'data')?.persistentVolumeClaim?.claimName;
  return new Map([
    ...chartClaims(objects).filter(([name]) => name === mounted),
    ...templateClaims(xervWorkloadsIn(objects)),
  ]);
}

/** Names of the PVCs that the manifest creates, or that its pods mount. */
export function claimsInUse(objects: readonly ManifestObject[]): Set<string> {
  return new Set([...wantedSizes(objects).keys(), ...foreignClaimNames(objects)]);
}

/** PVCs that the chart creates directly. */
export function chartClaims(objects: readonly ManifestObject[]): ClaimSize[] {
  return claimsOf(objects).map(claimSize);
}

/** PVCs that StatefulSets create, one per claim template and replica. */
export function templateClaims(objects: readonly ManifestObject[]): ClaimSize[] {
  return allWorkloadsOf(objects).flatMap(({ kind, name, object }) => {
    if (kind !== 'StatefulSet') return [];
    return (object.spec.volumeClaimTemplates ?? []).flatMap((claim) => {
      const [template, size] = claimSize(claim);
      const names = claimNames(template, name, object.spec.replicas ?? 1);
      return names.map((one): ClaimSize => [one, size]);
    });
  });
}

function claimSize({ metadata, spec }: ReturnType<typeof claimsOf>[number]): ClaimSize {
  return [metadata.name, String(spec.resources.requests.storage ?? '')];
}

/** A notice about PVCs that can grow, and are smaller than the values say. */
export function sizeNotices(
  target: CommandTarget,
  objects: readonly ManifestObject[],
  claims: readonly PersistentVolumeClaim[],
): string[] {
  const wanted = new Map(templateClaims(objects));
  const small = claims
    .filter((claim) => !hasFixedSize(claim))
    .map(describeClaim)
    .filter(({ name, size }) => isSmaller(size, wanted.get(name) ?? size));
  const [first] = small;
  if (!first) return [];
  const names = small.map(({ name, size }) => `${name} (${size})`).join(', ');
  const patch = `spec: {resources: {requests: {storage: ${wanted.get(first.name)}}}}`;
  const grow = kubectlCommand(
    target,
    'patch',
    'pvc',
    ...small.map(({ name }) => name),
    '-p',
    patch,
  );
  return [
    advise(
      `PVC ${names}: smaller than the ${wanted.get(first.name)} of the values. Grow the volumes`,
      beyondSync(ownCommand(target, 'upgrade'), grow),
    ),
  ];
}
