// No command takes the user's `extraObjects` for XERV.
import { expect, test } from 'vitest';
import type { MemoryApi, Stored } from '../../support/memory/api.ts';
import { openLab, raft } from '../../support/memory/lab.ts';

const own = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' };
const labels = { ...own, component: 'worker' };

/** It has the chart's labels, the name of XERV's container, and a shorter name than XERV. */
const worker = (image = 'worker:7') => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'job', labels: { ...own, 'helm.sh/chart': 'xerv-0.1.0' } },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'xerv', image }] } },
  },
});

const plainWorker = (annotations = {}) => ({
  ...worker(),
  metadata: { name: 'job', annotations },
  spec: {
    selector: { matchLabels: { app: 'job' } },
    template: {
      metadata: { labels: { app: 'job' } },
      spec: { containers: [{ name: 'w', image: 'worker:7' }] },
    },
  },
});

const workerPod = (api: MemoryApi): Stored =>
  api.all('Pod').find(({ metadata }) => metadata.name.startsWith('job-')) ?? {};

function addStranger(api: MemoryApi): void {
  const { kind, metadata, spec, status } = workerPod(api);
  api.put({ kind, metadata: { name: 'stranger', labels: metadata.labels }, spec, status });
}

const extra = (...objects: object[]) => `--set-json extraObjects=${JSON.stringify(objects)}`;
const install = `install ${extra(worker())}`;

test('the review names XERV’s new version', async () => {
  const { run } = await openLab(install);
  expect((await run('upgrade --set image.tag=0.2.0 --dry-run')).text).toMatch(
    /0\.1\.0 → .*0\.2\.0/,
  );
});

test('status and list count only XERV’s pods', async () => {
  const { api, run } = await openLab(install);
  expect((await run('status')).text).toContain('1 of 1 pods');
  api.patch('Deployment', 'xerv', { spec: { replicas: 0 } });
  const status = await run('status');
  expect(status.code).not.toBe(0);
  expect(status.text).toContain('Deployment xerv is scaled to zero');

  api.remove('Deployment', 'xerv');
  expect((await run('status')).code).not.toBe(0);
  expect((await run('list -o json')).stdout).toContain('no-pods');
});

test.each([
  ['with', /^$/],
  ['without', /secrets/],
])(
  'logs reads the worker’s pods, too, %s the right to read helm’s record',
  { tags: 'slow' },
  async (_, refused) => {
    const { api, run } = await openLab(install);
    api.refuse(refused);
    const { text } = await run('logs');
    // The lab has no logs, so the error names each pod that was asked.
    expect(text).toContain('log of xerv-');
    expect(text.match(/log of job-/g)).toHaveLength(2);
  },
);

test('logs --previous reads the crash of a worker', { tags: 'slow' }, async () => {
  const { api, run } = await openLab(install);
  const [container] = workerPod(api).status.containerStatuses;
  container.lastState = { terminated: { exitCode: 1, containerID: 'crashed' } };
  expect((await run('logs --previous')).text).toContain('log of job-');
});

test('logs reads a worker without the chart’s labels, but no stranger with its labels', {
  tags: 'slow',
}, async () => {
  const { api, run } = await openLab(`install ${extra(plainWorker())}`);
  addStranger(api);
  const { text } = await run('logs -c w');
  expect(text).toContain('log of job-');
  expect(text).not.toContain('stranger');
});

test('port-forward never leads to a worker', async () => {
  const { api, run } = await openLab(install);
  workerPod(api).spec.containers[0].ports = [{ name: 'http', containerPort: 8080 }];
  for (const name of api.names('Pod')) if (name.startsWith('xerv-')) api.remove('Pod', name);
  expect((await run('port-forward 0')).text).toContain('No XERV pod of release xerv is ready');
});

test('an uninstall waits for the pod of a worker without the chart’s labels', {
  tags: 'slow',
}, async () => {
  const { api, run } = await openLab(`install ${extra(plainWorker())}`);
  // The lab removes only the pods that have this mark.
  delete workerPod(api).workload;
  expect((await run('uninstall --confirm=xerv')).text).toMatch(/job-\S+ has not stopped/);
});

test.each([
  ['a stranger with the worker’s labels', {}],
  ['a worker that helm keeps', { 'helm.sh/resource-policy': 'keep' }],
])('an uninstall does not wait for %s', { tags: 'slow' }, async (_, annotations) => {
  const { api, run } = await openLab(`install ${extra(plainWorker(annotations))}`);
  addStranger(api);
  expect((await run('uninstall --confirm=xerv')).code).toBe(0);
});

test('logs reads a copy of XERV, such as the pod of an Argo Rollout', {
  tags: 'slow',
}, async () => {
  const { api, run } = await openLab(install);
  const pod = api.all('Pod').find(({ metadata }) => metadata.name.startsWith('xerv-'));
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'rollout-abc', uid: 'rollout' }];
  api.put({ ...pod, metadata: { ...pod?.metadata, name: 'rollout-abc-1', ownerReferences } });
  expect((await run('logs')).text).toContain('rollout-abc-1');
});

test('a manual change of the user’s object never becomes a value of XERV', async () => {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'job' },
    spec: { type: 'NodePort', ports: [{ port: 80 }] },
  };
  const { api, run } = await openLab(`install --require-api-key ${extra(worker(), service)}`);
  const changedByHand = (field: string, value: unknown) => ({
    metadata: {
      managedFields: [{ manager: 'kubectl', fieldsV1: { 'f:spec': { [`f:${field}`]: {} } } }],
    },
    spec: { [field]: value },
  });
  api.patch('Deployment', 'job', changedByHand('replicas', 5));
  api.patch('Service', 'job', changedByHand('type', 'LoadBalancer'));

  const { stdout } = await run('plan --manual-changes keep --skip-check XV-907=test -o json');
  expect(JSON.parse(stdout).values).not.toHaveProperty('replicaCount');
  expect(JSON.parse(stdout).values).not.toHaveProperty('service');
});

test('a change waits for the worker', async () => {
  const { run } = await openLab();
  expect((await run(`install --yes ${extra(worker('registry.example/unpullable:1'))}`)).code).toBe(
    4,
  );
});

test('Raft’s volumes are the release’s own', async () => {
  const { api, run } = await openLab(`${raft} ${extra(worker())}`);
  expect(api.names('PersistentVolumeClaim')).toHaveLength(3);
  await run('uninstall --delete-data --confirm=xerv');
  expect(api.names('PersistentVolumeClaim')).toEqual([]);
});

test('status shows neither the worker’s autoscaler nor its Ingress as XERV’s', {
  tags: 'slow',
}, async () => {
  const metadata = { name: 'job' };
  const scaleTargetRef = { kind: 'Deployment', name: 'job' };
  const hpa = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata,
    spec: { scaleTargetRef, minReplicas: 4, maxReplicas: 5 },
  };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata,
    spec: { defaultBackend: { service: { name: 'job', port: { number: 80 } } } },
  };
  const { run } = await openLab(`install --require-api-key ${extra(worker(), hpa, ingress)}`);
  const { code, text } = await run('status');
  expect(code).toBe(0);
  expect(text).not.toMatch(/HPA|HorizontalPodAutoscaler|From outside/);
});

test('the review names the new size of XERV’s volume, beside a PVC of the user’s', {
  tags: 'slow',
}, async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'a' }, spec };
  const { run } = await openLab(`install --persistence --persistence-size 5Gi ${extra(claim)}`);
  expect((await run('upgrade --persistence-size 20Gi --dry-run')).text).toMatch(
    /Volumes .*5Gi → 20Gi/,
  );
});
