import { describe, expect, test } from 'vitest';
import { neededObjects } from '../../../../src/checks/backend/needed-objects.ts';
import { referenceProblems } from '../../../../src/checks/backend/referenced-objects.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { parseManifest, workloadsOf } from '../../../../src/cluster/objects/manifest.ts';
import type { PlannedSecret } from '../../../../src/values/secrets.ts';
import { printed } from '../../../support/printed.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const needing = (secret: string) =>
  parseManifest(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: xerv}
spec:
  template:
    spec:
      containers:
        - name: xerv
          envFrom: [{secretRef: {name: ${secret}}}]
`);
const target = { context: 'kind', namespace: 'new', release: 'xerv', flags: undefined };
const skipping = { flags: '--skip-check XV-202=later' };

function find(
  namespaceState: 'present' | 'absent' | 'unknown',
  status: number,
  planned: string[] = [],
  secret = 'login',
) {
  const transport = fakeTransport(() => ({
    status,
    json: { kind: 'Status', message: 'the words of the server', data: { user: 'eA==' } },
  }));
  const api = createApi(transport, 1_000);
  const plannedSecrets = planned.map((name) => ({ name }) as PlannedSecret);
  const objects = needing(secret);
  return referenceProblems({ target, namespaceState, objects, effective: {}, plannedSecrets }, api);
}

describe('a Secret that containers need', () => {
  test('is missing if the server does not have it', async () => {
    expect(await find('present', 404)).toMatchObject([
      { message: 'Secret login does not exist in namespace new, but the values name it.' },
    ]);
    expect(await find('present', 200)).toEqual([]);
  });

  test('that this program created for a URL is recreated from its variable', async () => {
    for (const state of ['present', 'absent'] as const)
      expect(await find(state, 404, [], 'xerv-redis-18d08c2b')).toMatchObject([
        { remedies: [{ text: expect.stringContaining('Set XERV_DEPLOY_REDIS_URL') }, skipping] },
      ]);
  });

  // A user who may not read a namespace's Secrets gets Forbidden, whether or not it exists.
  test.each([404, 403])(
    'is missing for XV-202 if its namespace is, whatever the permissions (%i)',
    async (status) => {
      const [problem, ...more] = await find('absent', status);
      expect(more).toEqual([]);
      expect(printed(problem)).toMatchObject({
        message:
          'Secret login does not exist, but the values name it: namespace new does not exist yet.',
        remedies: [
          { text: expect.stringContaining(': kubectl --context kind create namespace new') },
          skipping,
        ],
      });
      expect(problem?.status).toBe('fail');
    },
  );

  test('passes if we are about to create it', async () => {
    expect(await find('absent', 404, ['login'])).toEqual([]);
  });

  test.each(['present', 'unknown'] as const)(
    'makes XV-202 unknown if it may not be read and the namespace is %s',
    async (state) => {
      expect(await find(state, 403)).toMatchObject([
        {
          status: 'unknown',
          message: 'Could not see whether Secret login exists in namespace new.',
          evidence: ['the words of the server'],
        },
      ]);
    },
  );
});

/** What pods with this specification need, as `Kind name: keys`. */
function neededBy(spec: Readonly<Record<string, unknown>>): string[] {
  const manifest = JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'xerv' },
    spec: { template: { spec: { containers: [], ...spec } } },
  });
  return neededObjects(workloadsOf(parseManifest(manifest))).map(
    ({ kind, name, keys }) => `${kind} ${name}: ${[...keys].join(' ')}`,
  );
}

const items = [{ key: 'ca.crt', path: 'ca.crt' }];

test('variables need their object, and the key in it', () => {
  const env = [
    { name: 'A', valueFrom: { secretKeyRef: { name: 'login', key: 'user' } } },
    { name: 'B', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } },
    { name: 'C', valueFrom: { configMapKeyRef: { name: 'login', key: 'mode' } } },
    { name: 'D', valueFrom: { secretKeyRef: { name: 'maybe', key: 'x', optional: true } } },
    { name: 'E', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
  ];
  const wanted = ['Secret login: user password', 'ConfigMap login: mode'];
  expect(neededBy({ containers: [{ name: 'xerv', env }] })).toEqual(wanted);
  expect(neededBy({ initContainers: [{ name: 'first', env }] })).toEqual(wanted);
});

test('all variables of an object need the object', () => {
  const envFrom = [
    { secretRef: { name: 'login' } },
    { configMapRef: { name: 'settings' }, prefix: 'X_' },
    { secretRef: { name: 'maybe', optional: true } },
    { configMapRef: { name: 'perhaps', optional: true } },
  ];
  expect(neededBy({ containers: [{ name: 'xerv', envFrom }] })).toEqual([
    'Secret login: ',
    'ConfigMap settings: ',
  ]);
});

test('volumes need their object, and the keys that they name', () => {
  const sources = [
    { secret: { name: 'certificate', items } },
    { configMap: { name: 'perhaps', optional: true } },
    { downwardAPI: { items: [] } },
  ];
  expect(
    neededBy({
      volumes: [
        { name: 'a', secret: { secretName: 'files' } },
        { name: 'b', configMap: { name: 'authorities', items } },
        { name: 'c', projected: { sources } },
        { name: 'd', secret: { secretName: 'maybe', optional: true } },
        { name: 'e', emptyDir: {} },
      ],
    }),
  ).toEqual(['Secret files: ', 'ConfigMap authorities: ca.crt', 'Secret certificate: ca.crt']);
});

test('a pod starts without its pull secrets', () => {
  expect(neededBy({ imagePullSecrets: [{ name: 'registry' }] })).toEqual([]);
});

describe('a missing Secret of a pod with a Secrets Store volume', () => {
  const usual = {
    secret: 'login',
    synced: 'login',
    status: 200,
    mount: 'store',
    driver: 'secrets-store.csi.k8s.io',
    namespaceState: 'present' as 'present' | 'absent',
    more: '',
  };
  const ownClass =
    '{apiVersion: secrets-store.csi.x-k8s.io/v1, kind: SecretProviderClass, metadata: {name: vault}}';

  test.each<[string, string, Partial<typeof usual>]>([
    ['warn', 'the class names it', {}],
    ['warn', 'the class cannot be read', { status: 403 }],
    ['fail', 'the class names another', { synced: 'other' }],
    ['fail', 'the class does not exist', { status: 404 }],
    ['fail', 'the namespace does not exist', { status: 403, namespaceState: 'absent' }],
    ['fail', 'the release takes it out of the class', { more: ownClass }],
    ['fail', 'no container mounts the volume', { mount: 'other' }],
    ['fail', 'the volume has another driver', { driver: 'other' }],
    ['fail', 'it held a URL', { status: 403, secret: 'xerv-redis-18d08c2b' }],
    ['fail', 'it held the pipeline', { status: 403, secret: 'xerv-pipeline-18d08c2b' }],
    ['fail', 'it held the generated API key', { status: 403, secret: 'xerv-api-key' }],
  ])('makes XV-202 %s if %s', async (expected, _, given) => {
    const { secret, synced, status, mount, driver, namespaceState, more } = { ...usual, ...given };
    const objects = parseManifest(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: xerv}
spec:
  template:
    spec:
      containers: [{name: xerv, envFrom: [{secretRef: {name: ${secret}}}], volumeMounts: [{name: ${mount}}]}]
      volumes: [{name: store, csi: {driver: ${driver}, volumeAttributes: {secretProviderClass: vault}}}]
---
${more}`);
    const transport = fakeTransport(({ path }) => ({
      status: path.endsWith('/namespaces/new/secretproviderclasses/vault') ? status : 404,
      json: { spec: { secretObjects: [{ secretName: synced }] } },
    }));
    const input = { target, namespaceState, objects, effective: { auth: { enabled: true } } };

    const results = await referenceProblems(input, createApi(transport, 1_000));

    expect(results).toMatchObject([{ status: expected }]);
  });

  test.each([
    ['warn', 'new'],
    ['fail', 'other'],
  ])('makes XV-202 %s for its missing key "new" if the class lists "%s"', async (status, key) => {
    const objects = parseManifest(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: xerv}
spec:
  template:
    spec:
      containers: [{name: xerv, env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: new}}}], volumeMounts: [{name: store}]}]
      volumes: [{name: store, csi: {driver: ${usual.driver}, volumeAttributes: {secretProviderClass: vault}}}]`);
    const transport = fakeTransport(({ path }) => ({
      status: 200,
      json: path.endsWith('/vault')
        ? { spec: { secretObjects: [{ secretName: 'login', data: [{ key }] }] } }
        : { metadata: { name: 'login' }, data: { old: '' } },
    }));
    const input = { target, namespaceState: usual.namespaceState, objects, effective: {} };

    expect(await referenceProblems(input, createApi(transport, 1_000))).toMatchObject([{ status }]);
  });
});
