// Plays the controllers after a node's death. `test/terminal/dead-node.test.ts` asks the real ones.
import type { MemoryApi, Stored } from './api.ts';
import { statusOfPod } from './workloads.ts';

const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();

const workloadOf = (api: MemoryApi, { workload }: Stored): Stored => {
  const [kind, name] = workload.split('/');
  return api.find(kind, name) ?? {};
};

const isReady = ({ status, metadata }: Stored) =>
  !metadata.deletionTimestamp &&
  status.conditions.some((one: Stored) => one.type === 'Ready' && one.status === 'True');

function countReady(api: MemoryApi, pod: Stored): void {
  const ready = api
    .all('Pod')
    .filter((one) => one.workload === pod.workload && isReady(one)).length;
  Object.assign(workloadOf(api, pod).status, { readyReplicas: ready, availableReplicas: ready });
}

/** Marks a node and its pods as the node controller does. Returns the first of those pods. */
export function killNode(api: MemoryApi, name: string, secondsAgo = 70): Stored {
  const key = 'node.kubernetes.io/unreachable';
  api.patch('Node', name, {
    spec: { taints: ['NoSchedule', 'NoExecute'].map((effect) => ({ key, effect })) },
    status: { conditions: [{ type: 'Ready', status: 'Unknown' }] },
  });
  const pods = api.all('Pod').filter(({ spec }) => spec.nodeName === name);
  for (const pod of pods) {
    pod.status.conditions = [
      { type: 'Ready', status: 'False', lastTransitionTime: ago(secondsAgo) },
      { type: 'ContainersReady', status: 'True' },
    ];
    countReady(api, pod);
  }
  return pods[0] ?? {};
}

/** The node answers again, but its kubelet leaves the mark on the pods (Kubernetes issue 80968). */
export function reviveNode(api: MemoryApi, name: string): void {
  api.patch('Node', name, {
    spec: { taints: [] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
}

/** Kubernetes removes the pods of a deleted Node only about a minute later. */
export function deleteNode(api: MemoryApi, name: string): void {
  const node = api.find('Node', name);
  api.objects = api.objects.filter((one) => one !== node);
}

/** Evicts a pod that cannot stop. Returns its ready successor, which only a Deployment makes. */
export function evict(api: MemoryApi, pod: Stored): Stored {
  const { uid: _, ...metadata } = structuredClone(pod.metadata);
  pod.metadata.deletionTimestamp = ago(20);
  const reason = 'DeletionByTaintManager';
  pod.status.conditions.push({ type: 'DisruptionTarget', status: 'True', reason });
  if (workloadOf(api, pod).kind !== 'Deployment') return {};
  const successor = api.put({
    ...pod,
    metadata: { ...metadata, name: `${metadata.name}-next` },
    spec: { ...pod.spec, nodeName: 'node-4' },
    status: statusOfPod(pod.spec),
  });
  countReady(api, pod);
  return successor;
}

/** Leaves a successor without a node, for the reason that the scheduler gives. */
export function leavePending(api: MemoryApi, pod: Stored, message: string): void {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  Object.assign(pod, { status: { phase: 'Pending', conditions } });
  delete pod.spec.nodeName;
  countReady(api, pod);
}

/** Keeps a dead pod listed through later changes. It holds its member's name, and it blocks Recreate. */
export function keepListed(api: MemoryApi, pod: Stored): void {
  const owner = api.objects.find(
    ({ metadata }) => metadata.uid === pod.metadata.ownerReferences[0].uid,
  );
  api.onRequest = () => {
    if (api.objects.includes(pod)) return;
    pod.metadata.deletionTimestamp ??= ago(-30);
    const { kind, spec } = workloadOf(api, pod);
    const hash = (one: Stored) => one.metadata.labels['pod-template-hash'];
    const isBlocked = (one: Stored) =>
      kind === 'StatefulSet'
        ? one.metadata.name === pod.metadata.name
        : spec.strategy?.type === 'Recreate' && hash(one) !== hash(pod);
    api.objects = api.objects.filter(
      (one) => one.kind !== 'Pod' || one.workload !== pod.workload || !isBlocked(one),
    );
    for (const one of api.all('Pod').filter(({ spec }) => spec.nodeName === pod.spec.nodeName))
      one.spec.nodeName = 'node-4';

    // An old ReplicaSet stays, and one that returns keeps its uid.
    const set = owner?.kind === 'ReplicaSet' && api.find('ReplicaSet', owner.metadata.name);
    if (set) pod.metadata.ownerReferences[0].uid = set.metadata.uid;
    else if (owner?.kind === 'ReplicaSet') api.objects.push(owner);
    api.objects.push(pod);

    // A blocked Recreate makes no new ReplicaSet.
    if (owner && !api.all('Pod').some((one) => one.workload === pod.workload && one !== pod)) {
      api.objects = api.objects.filter((one) => one.kind !== 'ReplicaSet' || one === owner);
      owner.spec = { ...owner.spec, replicas: 0 };
    }
    countReady(api, pod);
  };
}
