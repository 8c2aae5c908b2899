import { readdir } from 'node:fs/promises';
import { assert, type onTestFinished } from 'vitest';
import { decodeRelease } from '../../../src/cluster/helm/storage/record.ts';
import { clientOf, makeNamespace, type SharedCluster } from '../cluster.ts';
import type { Stored } from '../memory/api.ts';
import { type HelmName, openWorkplace, type Workplace } from '../on-cluster.ts';
import { deployPipeline } from '../pipeline.ts';
import { type Disturbance, startProxy } from './proxy.ts';

export interface Scenario {
  /** The commands that make the release. */
  readonly before: readonly string[];
  readonly postsPipeline?: boolean;
  readonly command: string;
}

const redis = 'install --backend redis --redis-bundled --replicas 2 --require-api-key';
const raft = 'install --backend raft --replicas 3';
const withPipeline = {
  before: ['install --persistence --no-require-api-key'],
  postsPipeline: true,
};
const added = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'added' } };
const badChange = `upgrade --set extraEnv[0].name=BAD,extraEnv[0].value=bad --set-json extraObjects=${JSON.stringify([added])}`;

export const scenarios = {
  install: { before: [], command: redis },
  version: { ...withPipeline, command: 'upgrade --xerv-version 0.1.1' },
  'keep-data': { ...withPipeline, command: 'uninstall --keep-data' },
  volumes: { before: [raft], command: 'upgrade --storage-size 20Gi' },
  'delete-data': { before: [raft], command: 'uninstall --delete-data --confirm=xerv' },
  rollback: { before: [redis, badChange], command: 'rollback' },
  restart: { ...withPipeline, command: 'restart' },
  members: { before: [raft], command: 'upgrade --replicas 5 --log-level debug' },
  'new-key': { before: [redis], command: 'upgrade --new-api-key' },
  autoscaler: {
    before: [redis],
    command: 'upgrade --autoscaling hpa --min-replicas 2 --skip-check XV-410=test',
  },
} satisfies Record<string, Scenario>;

export const argsOf = (line: string): string[] => [...line.split(' '), '--yes'];

/** Makes a scenario's release in a new namespace. */
export async function openScenario(
  cluster: SharedCluster,
  { before, postsPipeline, command }: Scenario,
  helm: HelmName,
  onFinished: typeof onTestFinished,
) {
  const namespace = await makeNamespace(cluster, {}, onFinished);
  const place = await openWorkplace(cluster, namespace, { helm, onFinished });
  for (const line of before) {
    const { code, stdout, stderr } = await place.run(argsOf(line));
    assert(code === 0, stdout + stderr);
  }
  if (postsPipeline) await deployPipeline(cluster, namespace, 'services/xerv:http');

  const openProxy = async (disturbance?: Disturbance) => {
    const proxy = await startProxy(cluster, place, disturbance);
    onFinished(proxy.close);
    return proxy;
  };
  return {
    ...place,
    openProxy,
    readState: () => readState(cluster, place),
    /** Runs the scenario's command through the proxy. */
    async disturb(disturbance?: Disturbance, env: Record<string, string> = {}) {
      const { kubeconfig, requests } = await openProxy(disturbance);
      const result = await place.run(argsOf(command), { env: { ...env, KUBECONFIG: kubeconfig } });
      return { code: result.code, text: result.stdout + result.stderr, requests };
    },
  };
}

const collections = {
  '/api/v1': ['configmaps', 'services', 'serviceaccounts', 'persistentvolumeclaims'],
  '/apis/apps/v1': ['deployments', 'statefulsets'],
  '/apis/autoscaling/v2': ['horizontalpodautoscalers'],
  '/apis/networking.k8s.io/v1': ['networkpolicies'],
  '/apis/policy/v1': ['poddisruptionbudgets'],
};

/** These fields differ between any two runs. */
const randomField = /^(?:clusterIPs?|volumeName|checksum\/.*|.*\/restartedAt)$/;

/** Reads all that a disturbed run must have in common with an undisturbed one. */
async function readState(cluster: SharedCluster, { namespace, directory }: Workplace) {
  const client = await clientOf(cluster);
  const get = async (path: string, group = '/api/v1'): Promise<Stored> =>
    (await client.send('GET', `${group}/namespaces/${namespace}/${path}`)).body;
  const list = async (plural: string, group?: string): Promise<Stored[]> =>
    (await get(plural, group)).items.filter(({ metadata }: Stored) => !metadata.deletionTimestamp);

  const objects: Stored = {};
  for (const [group, plurals] of Object.entries(collections))
    for (const plural of plurals)
      for (const { metadata, spec, data } of await list(plural, group))
        objects[`${plural}/${metadata.name}`] = { labels: metadata.labels, spec, data };

  const secrets = await list('secrets');
  const records = secrets
    .filter(({ metadata }) => metadata.labels?.owner === 'helm')
    .sort((a, b) => b.metadata.labels.version - a.metadata.labels.version);
  const haveRun = records.filter(
    ({ metadata: { labels } }) => labels['create-xerv-deploy/ran-revision'] === labels.version,
  );
  const valuesOf = async ({ data }: Stored) => (await decodeRelease(atob(data.release)))?.values;
  const files = await readdir(directory);

  const state = {
    objects,
    pods: (await list('pods')).length,
    secrets: secrets
      .filter((secret) => !records.includes(secret))
      .map(({ metadata }) => [metadata.name, metadata.annotations]),
    statuses: records
      .map(({ metadata }) => metadata.labels.status)
      .filter((status, index) => index === 0 || !['superseded', 'failed'].includes(status)),
    // The second of these is where `rollback` returns to.
    valuesThatRan: await Promise.all(haveRun.map(valuesOf)),
    pipelines: (await get('services/xerv:http/proxy/api/v1/status')).pipelines?.ids,
    pipelineFiles: files.filter((name) => name.includes('hello')).length,
  };
  const text = JSON.stringify(state, (key, value) => (randomField.test(key) ? undefined : value));
  return JSON.parse(text.replaceAll(namespace, 'NAMESPACE')) as typeof state;
}
