// @module-tag slow
// A workload in another namespace is helm's business alone, and the review says so.
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const labels = { app: 'worker' };

/** Its Secret, ServiceAccount and PVC are not in the release's namespace. */
const worker = (namespace = 'jobs', image = 'worker:1') => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'worker', namespace },
  spec: {
    strategy: { type: 'RollingUpdate' },
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        serviceAccountName: 'worker',
        containers: [{ name: 'worker', image, envFrom: [{ secretRef: { name: 'login' } }] }],
        volumes: [{ name: 'store', persistentVolumeClaim: { claimName: 'store' } }],
      },
    },
  },
});

const extra = (...objects: object[]) => `--set-json extraObjects=${JSON.stringify(objects)}`;
const unwatched = 'The pods of Deployment/worker in namespace jobs are not checked or watched.';

test('every command works, and says what it leaves out', async () => {
  const { api, run } = await openLab();
  api.admit = ({ metadata }) => (metadata.labels.app === 'worker' ? 'no workers' : undefined);
  for (const [line = '', ...sentences] of [
    [`install --yes ${extra(worker())}`, unwatched],
    ['status', '1 of 1 pods'],
    [
      `upgrade --yes ${extra(worker('jobs', 'worker:2'))}`,
      unwatched,
      'no restarts in namespace xerv',
    ],
    ['restart --yes', 'Deployment/worker in namespace jobs does not restart.'],
    [`upgrade --yes ${extra()}`, 'no restarts in namespace xerv'],
    ['rollback --yes', unwatched],
    ['uninstall --keep-data --yes'],
  ]) {
    const { code, text } = await run(line);
    expect(code, text).toBe(0);
    for (const sentence of sentences) expect(text.replace(/\s+/g, ' ')).toContain(sentence);
  }
});

test.each(['xerv', ''])('a workload with the namespace %j is checked', async (namespace) => {
  const { run } = await openLab();
  const namesake = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'login', namespace: 'jobs' },
  };
  const { code, text } = await run(`install --yes ${extra(worker(namespace), namesake)}`);
  expect(code, text).toBe(3);
  expect(text).toMatch(/Secret login/);
  expect(text).not.toContain('not checked or watched');
});

test.each([
  ['jobs', 0],
  ['xerv', 3],
])(
  'the release’s storage limits judge a PVC in %s with exit code %i',
  async (namespace, expected) => {
    const { api, run } = await openLab();
    const hard = { 'requests.storage': '50Gi' };
    const limits = [{ type: 'PersistentVolumeClaim', max: { storage: '50Gi' } }];
    api.put({
      kind: 'ResourceQuota',
      metadata: { name: 'team' },
      spec: { hard },
      status: { hard },
    });
    api.put({ kind: 'LimitRange', metadata: { name: 'team' }, spec: { limits } });
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'store', namespace },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Ti' } } },
    };
    const { code, text } = await run(`install --dry-run ${extra(claim)}`);
    expect(code, text).toBe(expected);
  },
);

test('no step prepares its switch to the strategy Recreate', async () => {
  const { run } = await openLab(`install ${extra(worker())}`);
  const recreated = { ...worker(), spec: { ...worker().spec, strategy: { type: 'Recreate' } } };
  const stepsFor = async (object: object) =>
    /^ *Steps.*?\n\n/ms.exec((await run(`upgrade --dry-run ${extra(object)}`)).text)?.[0];
  const steps = await stepsFor(recreated);
  expect(steps).toContain('helm upgrade');
  expect(steps).toBe(await stepsFor(worker('jobs', 'worker:2')));
});
