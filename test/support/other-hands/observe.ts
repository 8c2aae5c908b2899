import type { Pod, Workload } from '../../../src/cluster/objects/objects.ts';
import { eventually } from '../cluster.ts';
import type { Stage } from './stage.ts';

/** What the API server says of a release. Nothing here comes from the program. */
export interface Observation {
  /** The uids of XERV's ready pods. */
  readonly ready: readonly string[];
  /** How many of those have Istio's proxy. */
  readonly proxies: number;
  /** The names of the PersistentVolumes that are bound to the namespace's PVCs. */
  readonly volumes: readonly string[];
  /** A controller stops no pod unless this changes. */
  readonly generation: number | undefined;
}

interface Volume {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly claimRef?: { readonly namespace: string } };
  readonly status: { readonly phase: string };
}

/** A busy machine may take this long for a rollout. */
const patience = 120_000;

async function list<T>({ client }: Stage, path: string): Promise<T[]> {
  const { status, body } = await client.send('GET', path, { timeout: 60_000 });
  if (status !== 200) throw new Error(body.message);
  return body.items;
}

async function listWorkloads(stage: Stage): Promise<Workload[]> {
  const read = (kind: string) =>
    list<Workload>(stage, `/apis/apps/v1/namespaces/${stage.namespace}/${kind}`);
  return [...(await read('deployments')), ...(await read('statefulsets'))];
}

const isReady = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp &&
  (status.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

const runsContainer = ({ spec }: Pod, name: string): boolean =>
  spec.containers.some((container) => container.name === name);

/** XERV's pods, ready or not. */
export async function listPods(stage: Stage): Promise<Pod[]> {
  const pods = await list<Pod>(stage, `/api/v1/namespaces/${stage.namespace}/pods`);
  return pods.filter((pod) => runsContainer(pod, 'xerv'));
}

export async function observe(stage: Stage): Promise<Observation> {
  const ready = (await listPods(stage)).filter(isReady);
  const volumes = await list<Volume>(stage, '/api/v1/persistentvolumes');
  const workload = (await listWorkloads(stage)).find(({ metadata }) => metadata.name === 'xerv');
  return {
    ready: ready.map(({ metadata }) => metadata.uid ?? '').sort(),
    proxies: ready.filter((pod) => runsContainer(pod, 'istio-proxy')).length,
    volumes: volumes
      .filter(({ spec }) => spec.claimRef?.namespace === stage.namespace)
      .filter(({ status }) => status.phase === 'Bound')
      .map(({ metadata }) => metadata.name)
      .sort(),
    generation: workload?.metadata.generation ?? undefined,
  };
}

/** Waits until each workload of the release has only current, available pods. */
export async function untilSettled(stage: Stage): Promise<void> {
  const isComplete = ({ metadata, spec, status = {} }: Workload) =>
    status.observedGeneration === metadata.generation &&
    [status.replicas, status.updatedReplicas, status.availableReplicas].every(
      (count) => (count ?? 0) === spec.replicas,
    );
  await eventually(async () => {
    const workloads = await listWorkloads(stage);
    const unfinished = workloads.find((one) => one.metadata.name === 'xerv' && !isComplete(one));
    if (unfinished) throw new Error(`XERV has not settled: ${JSON.stringify(unfinished.status)}`);
    return (await listPods(stage)).every(isReady) || undefined;
  }, patience);
}

type Proof = (before: Observation, now: Observation, stage: Stage) => boolean | Promise<boolean>;

/** A ready pod is gone. The event shows that its successor is not merely slow. */
const lostPod =
  (reason: string): Proof =>
  async (before, now, stage) => {
    const path = `/api/v1/namespaces/${stage.namespace}/events?fieldSelector=reason=${reason}`;
    return now.ready.length < before.ready.length && (await list(stage, path)).length > 0;
  };

const harms = {
  'pod refused': lostPod('FailedCreate'),
  'pod without a node': lostPod('FailedScheduling'),
  'container cannot start': lostPod('Failed'),
  'volume lost': (before, now) => before.volumes.some((name) => !now.volumes.includes(name)),
  'proxy lost': (before, now) => before.proxies > 0 && now.proxies < now.ready.length,
} satisfies Record<string, Proof>;

export type Harm = keyof typeof harms;

/** @throws if the controllers do not do this harm */
export async function untilHarmed(stage: Stage, harm: Harm, before: Observation): Promise<void> {
  await eventually(async () => {
    const now = await observe(stage);
    if (await harms[harm](before, now, stage)) return true;
    throw new Error(`Expected "${harm}", but saw ${JSON.stringify({ before, now })}`);
  });
}
