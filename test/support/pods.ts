import { kubectl, type SharedCluster } from './cluster.ts';

export interface PodOptions {
  readonly image?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** Overrides fields of the spec. */
  readonly spec?: Readonly<Record<string, unknown>>;
}

/** A pod with one container, as a manifest. */
export function podManifest(
  name: string,
  {
    image = 'registry.example/xerv:1.0.0',
    labels = {},
    annotations = {},
    spec = {},
  }: PodOptions = {},
): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels, annotations },
    spec: { containers: [{ name: 'xerv', image }], ...spec },
  };
}

/** @throws if the server refuses it */
export async function apply(
  cluster: SharedCluster,
  namespace: string,
  ...manifests: readonly object[]
): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: manifests });
  const result = await kubectl(cluster, ['apply', '-n', namespace, '-f', '-'], { input });
  if (result.code !== 0) throw new Error(result.stderr);
}

const lost = {
  terminated: { exitCode: 137, reason: 'ContainerStatusUnknown' },
};

/** The status that the kubelet reports for a pod that it has terminated. */
export const endings = {
  evicted: {
    phase: 'Failed',
    reason: 'Evicted',
    message: 'The node was low on resource: ephemeral-storage.',
    container: { restartCount: 1, state: lost, lastState: lost },
  },
  shutDown: {
    phase: 'Succeeded',
    reason: 'Terminated',
    message: 'Pod was terminated in response to imminent node shutdown.',
    container: { restartCount: 0, state: { terminated: { exitCode: 0, reason: 'Completed' } } },
  },
} as const;

/** Ends a pod of XERV as its kubelet would. */
export async function endPod(
  cluster: SharedCluster,
  namespace: string,
  name: string,
  ending: keyof typeof endings = 'evicted',
): Promise<void> {
  const { container, ...rest } = endings[ending];
  const status = {
    ...rest,
    conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: new Date().toISOString() }],
    containerStatuses: [{ name: 'xerv', image: 'xerv', imageID: '', ready: false, ...container }],
  };
  const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })];
  const result = await kubectl(cluster, ['patch', 'pod', name, '-n', namespace, ...patch]);
  if (result.code !== 0) throw new Error(result.stderr);
}
