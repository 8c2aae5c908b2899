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

/** A Job for `extraObjects`. On simulated nodes, the tag `failed` makes it fail. */
export function jobManifest(metadata: Tree, tag = '1', spec: Tree = {}): Tree {
  const containers = [{ name: 'migrate', image: `registry.example/migrate:${tag}` }];
  const template = { spec: { restartPolicy: 'Never', containers } };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata,
    spec: { backoffLimit: 0, template, ...spec },
  };
}

export const hookJob = (events: string, tag = '1', name: Tree = { name: 'migrate' }): Tree =>
  jobManifest({ ...name, annotations: { 'helm.sh/hook': events } }, tag);

/** A hook as helm's record has it. */
export const storedHook = (events: string) => ({
  events: events.split(','),
  manifest: JSON.stringify(hookJob(events)),
});

export const withObjects = (...objects: Tree[]): string =>
  `--set-json=extraObjects=${JSON.stringify(objects)}`;
