import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { autoscalerKinds, xervAutoscalers } from '../../cluster/objects/xerv-objects.ts';
import { xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import { getNode } from '../../values/tree.ts';
import type { OutsideAutoscaler } from '../autoscalers/outside-autoscalers.ts';
import { type Snapshot, xervWorkloads } from '../rollout/snapshot.ts';

/** The image of the live workload, then those that other pods still run. */
export function imagesOf(snapshot: Snapshot): readonly string[] {
  const images = xervWorkloads(snapshot)
    .flatMap(({ live, pods }) => [live?.spec.template, ...pods])
    .flatMap((one) => xervContainerOf(one?.spec)?.image ?? []);
  return [...new Set(images)];
}

/** The mesh that has taken the pods in. A namespace can ask for one, whatever the values say. */
export function meshOfPods(pods: readonly Pod[]): string | undefined {
  const meshes = pods.flatMap(({ metadata, spec }) => {
    const names = [...spec.containers, ...spec.initContainers].map(({ name }) => name);
    if (names.includes('istio-proxy')) return 'istio';
    if (names.includes('linkerd-proxy')) return 'linkerd';
    const isAmbient = metadata.annotations['ambient.istio.io/redirection'] === 'enabled';
    return isAmbient ? 'istio (ambient)' : [];
  });
  return meshes[0];
}

/** Such as `HPA (2 to 10 replicas)`, or `none`. An autoscaler outside the release has its name, too. */
export function autoscalerOf(
  objects: readonly ManifestObject[],
  outside: readonly OutsideAutoscaler[] = [],
): string {
  const found = [
    ...xervAutoscalers(objects, autoscalerKinds).map(({ kind, spec }) => {
      const [label, setting] = describeAutoscaler(kind, spec);
      return `${label} (${setting})`;
    }),
    ...outside.map(({ kind, spec, metadata }) => {
      const [label, setting] = describeAutoscaler(kind, spec);
      return `${label} ${metadata.name} (${setting}, outside the release)`;
    }),
  ];
  return found.join(' and ') || 'none';
}

/** The fallbacks are the defaults of each API. */
function describeAutoscaler(kind: string, spec: unknown): [label: string, setting: string] {
  const read = (...path: string[]) => getNode(spec, path);
  switch (kind) {
    case 'HorizontalPodAutoscaler':
      return ['HPA', `${read('minReplicas') ?? 1} to ${read('maxReplicas')} replicas`];
    case 'ScaledObject':
      return [
        'KEDA',
        `${read('minReplicaCount') ?? 0} to ${read('maxReplicaCount') ?? 100} replicas`,
      ];
    default:
      return ['VPA', `mode ${read('updatePolicy', 'updateMode') ?? 'Auto'}`];
  }
}
