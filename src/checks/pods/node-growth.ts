import type { Nodes } from './room.ts';

/** Labels of node groups that a cloud may enlarge. Whether it does is not visible from here. */
const groupLabels = [
  'karpenter.sh/nodepool',
  'eks.amazonaws.com/nodegroup',
  'eks.amazonaws.com/compute-type',
  'cloud.google.com/gke-nodepool',
  'kubernetes.azure.com/agentpool',
];

/** Evidence that the cluster may get more nodes. */
export function findGrowth({ seen, source }: Nodes): string | undefined {
  const label = groupLabels.find((key) => seen.some(({ labels }) => labels[key]));
  if (label) return `nodes have the label ${label}: their group may grow`;
  return source && `${source} may add nodes`;
}
