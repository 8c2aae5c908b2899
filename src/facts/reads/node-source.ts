import * as z from 'zod/mini';
import { versionInfo } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';

const anything = z.object({});
const named = z.object({ metadata: z.object({ name: z.string() }) });

/**
 * Finds out what adds nodes when pods do not fit; undefined if unknown.
 * Sources: https://karpenter.sh/docs/concepts/nodepools/ (EKS Auto Mode and AKS use it, too),
 * https://github.com/kubernetes/autoscaler/blob/master/cluster-autoscaler/FAQ.md
 */
export async function findNodeSource(api: ReadApi): Promise<string | undefined> {
  const [pools, autoscaler, version] = await Promise.all([
    api.list('/apis/karpenter.sh/v1/nodepools', named),
    api.get('/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status', anything),
    api.get('/version', versionInfo),
  ]);
  const [pool] = pools.ok ? pools.value : [];
  if (pool) return `Karpenter’s NodePool ${pool.metadata.name}`;
  if (autoscaler.ok)
    return 'the cluster autoscaler (ConfigMap kube-system/cluster-autoscaler-status)';
  const isGke = version.ok && version.value.gitVersion.includes('-gke.');
  return isGke ? `GKE (Kubernetes ${version.value.gitVersion})` : undefined;
}
