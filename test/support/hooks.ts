import type { Tree } from '../../src/values/tree.ts';
import { eventually, kubectl, type SharedCluster } from './cluster.ts';
import { podManifest } from './pods.ts';

/** For `extraObjects`: holds helm at a moment such as `pre-install`, since its pod runs for ever. */
export const waitingHook = (moment: string) =>
  podManifest('hook', { annotations: { 'helm.sh/hook': moment } }) as Tree;

export async function untilHookRuns(cluster: SharedCluster, namespace: string): Promise<void> {
  const get = ['get', 'pod/hook', '-n', namespace, '-o=jsonpath={.status.phase}'];
  await eventually(
    async () => (await kubectl(cluster, get)).stdout === 'Running' || undefined,
    60_000,
  );
}
