import type { Tree } from '../../../src/values/tree.ts';
import { openCrd } from '../add-ons.ts';
import { kubectl, type SharedCluster } from '../cluster.ts';
import { apply } from '../pods.ts';

/** Installs the kind without a controller. The rows write the replicas that KEDA would. */
export async function addKedaKind(cluster: SharedCluster): Promise<void> {
  await apply(cluster, 'default', openCrd('keda.sh', 'ScaledObject', { version: 'v1alpha1' }));
  await kubectl(cluster, ['wait', 'crd/scaledobjects.keda.sh', '--for=condition=Established']);
}

/** The chart allows a minimum of zero only with a trigger that can start XERV again. */
export const withKeda = (minReplicaCount: number): Tree => ({
  keda: {
    enabled: true,
    minReplicaCount,
    extraTriggers: [{ type: 'kafka', metadata: { topic: 'work' } }],
  },
});
