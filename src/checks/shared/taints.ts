import { cordonTaint } from '../../facts/scheduling/nodes.ts';
import { type Command, cmd } from '../../shell/command.ts';
import type { Remedy } from '../types.ts';

interface Taint {
  readonly key: string;
  readonly effect?: string;
}

interface KnownTaint {
  readonly keys: RegExp;
  /** Continues the sentence "Nodes with the taint KEY". */
  readonly text: string;
  /** Command that shows more. */
  readonly command?: Command;
}

const pods = cmd`kubectl -n kube-system get pods`;

/**
 * Taints that do not reserve nodes for workloads: their nodes start, fail, shut down or belong to
 * the control plane. Pods that tolerate them may run without a network, or on a node that is about
 * to go. The first match counts.
 */
const knownTaints: readonly KnownTaint[] = [
  {
    keys: /^node\.cilium\.io\//,
    text: 'wait for Cilium. If that persists, check its pods.',
    command: cmd`kubectl -n kube-system get pods -l k8s-app=cilium`,
  },
  {
    keys: /^node\.cloudprovider\.kubernetes\.io\/uninitialized$/,
    text: 'wait for the cloud controller manager. If that persists, check its pods.',
    command: pods,
  },
  {
    keys: /^ToBeDeletedByClusterAutoscaler$|^DeletionCandidateOfClusterAutoscaler$/,
    text: 'are being removed by the cluster autoscaler. Its status says why.',
    command: cmd`kubectl -n kube-system describe configmap cluster-autoscaler-status`,
  },
  {
    keys: /^karpenter\.sh\//,
    text: 'are being started or removed by Karpenter. Its NodeClaims say why.',
    command: cmd`kubectl describe nodeclaims`,
  },
  {
    keys: /^CriticalAddonsOnly$|^components\.gke\.io\//,
    text: 'are reserved for the cluster’s own pods. Add a node pool for others.',
  },
  {
    keys: /^node-role\.kubernetes\.io\/(control-plane|master|infra)$/,
    text: 'are reserved for the control plane and the cluster’s own services. Add worker nodes.',
  },
  {
    keys: /^(nvidia|amd)\.com\/gpu$|^sandbox\.gke\.io\//,
    text: 'are reserved for pods that need their GPU or sandbox. Add a node pool for others.',
  },
  {
    keys: /^eks\.amazonaws\.com\/compute-type$/,
    text: `each run only the pod that Fargate started them for. Fargate starts more if a Fargate profile selects the namespace: ${cmd`aws eks list-fargate-profiles --cluster-name CLUSTER`}`,
  },
  {
    keys: /^virtual-kubelet\.io\//,
    text: 'are virtual: a cloud service runs their pods, perhaps without volumes and init containers. Add ordinary nodes.',
  },
  {
    keys: /^node\.kubernetes\.io\/|^node\.cloudprovider\.kubernetes\.io\//,
    text: 'are unhealthy, according to Kubernetes. Their conditions say why.',
    command: cmd`kubectl describe nodes`,
  },
  {
    // Most drivers and agents use such names, for example ebs.csi.aws.com/agent-not-ready.
    keys: /not-?ready|uninitialized|unregistered|(startup|status|ignore)-taint/i,
    text: 'wait for the agent that set it. If that persists, check its pods.',
    command: pods,
  },
];

const findKnown = ({ key }: Taint): KnownTaint | undefined =>
  knownTaints.find(({ keys }) => keys.test(key));

/** Whether an admin may have set the taint to reserve nodes, so that XERV could tolerate it. */
export const isForWorkloads = (taint: Taint): boolean => findKnown(taint) === undefined;

export const isControlPlane = ({ key, effect }: Taint): boolean =>
  /^node-role\.kubernetes\.io\/(control-plane|master)$/.test(key) && effect !== 'PreferNoSchedule';

/** Like `explainTaints`, where all nodes belong to the control plane, as after `kubeadm init`. */
export function explainWithoutWorkers(taints: readonly Taint[], nodes: number): readonly Remedy[] {
  const removals = new Set(taints.filter(isControlPlane).map(({ key }) => `${key}-`));
  return [
    {
      text: `The cluster has only its control plane. To use ${nodes === 1 ? 'this machine' : 'these machines'} for everything:`,
      command: cmd`kubectl taint nodes --all ${[...removals]}`,
    },
    ...explainTaints(taints.filter((taint) => !isControlPlane(taint))),
  ];
}

/** Explains each known taint that keeps pods away, once. */
export function explainTaints(taints: readonly Taint[]): readonly Remedy[] {
  const found = new Map<KnownTaint, Taint>();
  // A cordon is not a sign of ill health, and has its own advice.
  for (const taint of taints.filter(({ key }) => key !== cordonTaint.key)) {
    const known = findKnown(taint);
    if (known && taint.effect !== 'PreferNoSchedule') found.getOrInsert(known, taint);
  }
  return [...found].map(([{ text, command }, { key }]) => ({
    text: `Nodes with the taint ${key} ${text}`,
    ...(command ? { command } : {}),
  }));
}
