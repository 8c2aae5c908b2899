import { authContainer, xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { sidecars } from '../../facts/reads/controllers.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { linkerd } from '../../facts/reads/linkerd.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import { type Amounts, amountsOf, type Container } from '../../facts/scheduling/pods.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { resourcesPath } from '../../values/bundled-server.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { scalerOf } from '../../values/scale.ts';
import { getNode, type Path } from '../../values/tree.ts';
import { type MeshMode, meshDefaults } from '../mesh/mesh-defaults.ts';
import type { Remedy, ValueChange } from '../types.ts';
import { amountText } from './amounts.ts';

export const hasPods = (objects: CheckInput['objects']): boolean =>
  scheduledWorkloads(objects).length > 0;

/** The rendered workloads, including the proxies that a mesh will inject. */
export async function workloadsIn(
  objects: CheckInput['objects'],
  cluster: ClusterReader,
): Promise<readonly ScheduledWorkload[]> {
  // Without the namespace's labels, no check that counts the proxies may pass.
  const [defaults, settings] = await Promise.all([
    meshDefaults(cluster),
    cluster.hint(linkerd),
    cluster.ifKnown(namespace),
  ]);
  const modes = defaults.map(({ mode }) => mode);
  return scheduledWorkloads(objects).map((workload) => {
    const containers = [...workload.pod.containers, ...proxiesOf(workload, modes, settings)];
    return { ...workload, pod: { ...workload.pod, containers } };
  });
}

/** The workloads with their mesh proxies, and with the defaults that LimitRanges set for containers without resources. */
export async function workloadsWithDefaults(
  objects: CheckInput['objects'],
  cluster: ClusterReader,
): Promise<readonly ScheduledWorkload[]> {
  const [workloads, ranges = []] = await Promise.all([
    workloadsIn(objects, cluster),
    cluster.ifKnown(limitRanges),
  ]);
  return workloads.map((workload) => withDefaults(workload, ranges));
}

/** Like {@link workloadsWithDefaults}, but defaults that cannot be read do not make the check unknown. */
export const workloadsWithKnownDefaults = (
  objects: CheckInput['objects'],
  cluster: ClusterReader,
): Promise<readonly ScheduledWorkload[]> =>
  workloadsWithDefaults(objects, { ...cluster, ifKnown: cluster.hint });

/** Source: https://kubernetes.io/docs/concepts/policy/limit-range/ */
export function withDefaults(
  workload: ScheduledWorkload,
  ranges: ValueOf<typeof limitRanges>,
): ScheduledWorkload {
  const all = ranges.flatMap(({ limits }) => limits.filter(({ type }) => type === 'Container'));
  const limits: Amounts = Object.assign({}, ...all.map((one) => amountsOf(one.default)));
  const requests: Amounts = Object.assign({}, ...all.map((one) => amountsOf(one.defaultRequest)));
  const containers = workload.pod.containers.map((one) => ({
    ...one,
    limits: { ...limits, ...one.limits },
    requests: { ...limits, ...requests, ...one.requests },
  }));
  return { ...workload, pod: { ...workload.pod, containers } };
}

type AnnotationKeys = Readonly<Record<'cpu' | 'memory', string>>;

/** The annotations of a pod that set the resources of its proxy. */
const proxyAnnotations = {
  'istio-proxy': {
    requests: { cpu: 'sidecar.istio.io/proxyCPU', memory: 'sidecar.istio.io/proxyMemory' },
    limits: { cpu: 'sidecar.istio.io/proxyCPULimit', memory: 'sidecar.istio.io/proxyMemoryLimit' },
  },
  'linkerd-proxy': {
    requests: {
      cpu: 'config.linkerd.io/proxy-cpu-request',
      memory: 'config.linkerd.io/proxy-memory-request',
    },
    limits: {
      cpu: 'config.linkerd.io/proxy-cpu-limit',
      memory: 'config.linkerd.io/proxy-memory-limit',
    },
  },
} as const;

/** Gives a proxy these resources. It names all: with one annotation, Istio drops its defaults. */
export function proxyChanges(proxy: Container): readonly ValueChange[] {
  const keys = proxyAnnotations[proxy.name as keyof typeof proxyAnnotations];
  return (['requests', 'limits'] as const).flatMap((what) =>
    Object.entries(keys[what]).flatMap(([resource, key]) => {
      const amount = proxy[what][resource];
      return amount ? [{ path: ['podAnnotations', key], value: amountText(resource, amount) }] : [];
    }),
  );
}

type Annotations = Readonly<Record<string, string>>;

const amountsIn = (annotations: Annotations, { cpu, memory }: AnnotationKeys): Amounts =>
  amountsOf({ cpu: annotations[cpu], memory: annotations[memory] });

/** @param settings those of Linkerd; undefined if they cannot be read */
function proxiesOf(
  { labels, annotations }: ScheduledWorkload,
  byDefault: readonly MeshMode[],
  settings: ValueOf<typeof linkerd> | undefined,
): readonly Container[] {
  const wanted = labels['sidecar.istio.io/inject'];
  const hasSidecar = wanted === undefined ? byDefault.includes('sidecar') : wanted === 'true';
  const inject =
    annotations['linkerd.io/inject'] ?? (byDefault.includes('linkerd') ? 'enabled' : '');
  return [
    ...(hasSidecar ? [istioProxy(annotations)] : []),
    ...(['enabled', 'ingress'].includes(inject) ? [linkerdProxy(annotations, settings)] : []),
  ];
}

/** The defaults are those of the chart istiod. An installation may use others, so these are estimates. */
function istioProxy(annotations: Annotations): Container {
  const keys = proxyAnnotations['istio-proxy'];
  return {
    name: 'istio-proxy',
    role: 'main',
    requests: { cpu: 0.1, memory: 128 * 2 ** 20, ...amountsIn(annotations, keys.requests) },
    limits: { cpu: 2, memory: 2 ** 30, ...amountsIn(annotations, keys.limits) },
  };
}

/** The pod's annotations win over the namespace's, and those over the mesh's settings. */
function linkerdProxy(
  ofPod: Annotations,
  settings: ValueOf<typeof linkerd> | undefined,
): Container {
  const keys = proxyAnnotations['linkerd-proxy'];
  const annotations = { ...settings?.proxyAnnotations, ...ofPod };
  const limits = {
    ...amountsOf(settings?.proxyLimits ?? {}),
    ...amountsIn(annotations, keys.limits),
  };
  const requests = {
    ...amountsOf(settings?.proxyRequests ?? {}),
    ...amountsIn(annotations, keys.requests),
  };
  return {
    name: 'linkerd-proxy',
    role: 'main',
    // Kubernetes takes the limit for a missing request, but unread settings may have a lower one.
    requests: { ...(settings && limits), ...requests },
    limits,
    ...(!settings && { mayHaveMore: true }),
  };
}

/** Keeps a check from passing if it depends on a proxy whose settings cannot be read. */
export async function demandProxySettings(
  containers: readonly Container[],
  cluster: ClusterReader,
): Promise<void> {
  if (containers.some(({ mayHaveMore }) => mayHaveMore)) await cluster.ifKnown(linkerd);
}

export const isMeshProxy = ({ name }: Container): boolean => sidecars.includes(name);

export type Resources = Pick<Container, 'requests' | 'limits'>;

/** The container of XERV, or of a bundled server. */
export const ownContainer = ({ server }: ScheduledWorkload): string => server ?? xervContainer;

const authResources = ['auth', 'resources'];

/** Where the values set the resources of a container of XERV's pods; undefined if it is not the chart's. */
export function resourcesPathOf(container: string, hasKey: boolean): Path | undefined {
  // Without the key, a container of that name is the user's.
  if (container === authContainer && hasKey) return authResources;
  return container === xervContainer ? resourcesPath(undefined) : undefined;
}

export const serverResources = (
  workload: ScheduledWorkload,
  container = ownContainer(workload),
): Resources =>
  workload.pod.containers.find(({ name }) => name === container) ?? { requests: {}, limits: {} };

/** Changes the resources of one container. */
export const withResources = (
  workload: ScheduledWorkload,
  change: (now: Resources) => Resources,
  container = ownContainer(workload),
): ScheduledWorkload => ({
  ...workload,
  pod: {
    ...workload.pod,
    containers: workload.pod.containers.map((one) =>
      one.name === container ? { ...one, ...change(one) } : one,
    ),
  },
});

/** Changes of the values that turn the resources of that container from `before` into `after`. */
export function resourceChanges(
  before: ScheduledWorkload,
  after: ScheduledWorkload,
  container = ownContainer(before),
  path: Path = container === authContainer ? authResources : resourcesPath(before.server),
): readonly ValueChange[] {
  return (['requests', 'limits'] as const).flatMap((what) =>
    Object.entries(serverResources(after, container)[what]).flatMap(([resource, amount]) =>
      serverResources(before, container)[what][resource] === amount
        ? []
        : [{ path: [...path, what, resource], value: amountText(resource, amount) }],
    ),
  );
}

/** How many raft members the live release has. */
const liveMembers = ({ live }: Pick<CheckInput, 'live'>): number =>
  getNode(live, ['dispatch', 'backend']) === 'raft'
    ? Number(getNode(live, ['replicaCount']) ?? chartDefaults.replicaCount)
    : 0;

/** Smaller replica counts to try, largest first. Raft needs an odd number, and keeps its members. */
export function fewerReplicas(
  input: Pick<CheckInput, 'values' | 'live'>,
  replicas: number,
): readonly number[] {
  const all = Array.from({ length: Math.max(0, replicas - 1) }, (_, index) => replicas - 1 - index);
  if (input.values.dispatch.backend !== 'raft') return all;
  const members = liveMembers(input);
  return all.filter(
    (count) => count >= members && (count % 2 === 1 || (count === members && count > 2)),
  );
}

/** Lowers the autoscaler's maximum, if there is an autoscaler. */
export function scaleTo(values: CheckInput['values'], count: number): readonly Remedy[] {
  const scaler = scalerOf(values);
  const path = scaler === 'keda' ? ['keda', 'maxReplicaCount'] : ['autoscaling', 'maxReplicas'];
  return scaler ? [{ text: `Let XERV scale to ${count}.`, changes: [{ path, value: count }] }] : [];
}
