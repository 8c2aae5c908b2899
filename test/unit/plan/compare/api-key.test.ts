import { expect, test } from 'vitest';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { type Pod, pod } from '../../../../src/cluster/objects/objects.ts';
import type { Release } from '../../../../src/cluster/types.ts';
import { compareApiKey } from '../../../../src/plan/compare/api-key.ts';
import { findPasswordRestarts } from '../../../../src/plan/compare/new-password.ts';
import type { WorkloadChange } from '../../../../src/plan/compare/stopping-pods.ts';
import { dangersOf, typedNameFor } from '../../../../src/plan/summary/dangers.ts';
import { planGeneratedSecrets } from '../../../../src/plan/values/generated-secrets.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { PlannedSecret } from '../../../../src/values/secrets.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { identified } from '../../../support/identified.ts';
import { printed } from '../../../support/printed.ts';
import { memoryApi } from '../../release/memory-api.ts';

const target: Target = {
  context: 'kind',
  server: 'https://127.0.0.1:6443',
  identity: 'uid',
  namespace: 'n',
  release: 'xerv',
  flags: undefined,
};
const { signal } = new AbortController();
const generated = 'xerv-api-key';
const on = { auth: { enabled: true } };
const ourLabels = {
  'app.kubernetes.io/managed-by': 'create-xerv-deploy',
  'app.kubernetes.io/instance': 'xerv',
};
const at = (second: number) => `2026-01-01T00:00:0${second}Z`;

/** A cluster with a Secret whose key was written at this second. */
function clusterWith(name: string, second = 1, labels: Record<string, string> = ourLabels) {
  // Our field manager also owns the labels, so the times alone cannot prove a new key.
  const fieldsV1 = {
    'f:data': { 'f:api-key': {} },
    ...(name === generated && { 'f:metadata': {} }),
  };
  const managedFields = [{ time: at(second), fieldsV1 }];
  const metadata = { name, labels, managedFields };
  const secret = { metadata, data: { 'api-key': btoa('a'.repeat(48)) } };
  return memoryApi({ [`/api/v1/namespaces/n/secrets/${name}`]: secret }).api;
}
const empty = memoryApi({}).api;
const missing = await planGeneratedSecrets(empty, target, on, signal);
const replaced = await planGeneratedSecrets(clusterWith(generated), target, on, signal, true);

function specWith(name: string | undefined): Tree {
  const env = [
    { name: 'API_KEY', valueFrom: { secretKeyRef: { name: name ?? '', key: 'api-key' } } },
  ];
  return { containers: [{ name: 'xerv' }, ...(name ? [{ name: 'auth', env }] : [])] };
}
const deployment = (secret: string | undefined): Tree => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'xerv' },
  spec: { replicas: 1, template: { metadata: {}, spec: specWith(secret) } },
});
const podWith = (secret: string | undefined, second = 5): Pod =>
  pod.parse({
    metadata: { name: `xerv-${second}`, uid: `uid-${second}` },
    spec: specWith(secret),
    status: {
      containerStatuses: [
        {
          name: 'auth',
          state: { releaseNamespace: target.namespace, running: { startedAt: at(second) } },
        },
      ],
    },
  });

function manifestWith(secret: string | undefined, type = 'ClusterIP'): Manifest {
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'xerv' }, spec: { type } };
  return new Manifest(
    [deployment(secret), service].map((one) => JSON.stringify(one)).join('\n---\n'),
  );
}

interface Options extends Partial<WorkloadChange> {
  readonly type?: string;
  readonly secrets?: readonly PlannedSecret[];
}

/** A change from the key in one Secret to that in another; undefined means no key. */
function change(from: string | undefined, to: string | undefined, options: Options = {}) {
  const { type, secrets = [], ...rest } = options;
  const pods = [podWith(from)];
  const workload: WorkloadChange = {
    ...identified('Deployment/xerv', target.namespace),
    before: deployment(from),
    after: deployment(to),
    pods,
    leftovers: [],
    upToDate: [],
    templateOf: ({ spec }) => spec,
    surplus: [],
    outdated: from === to ? [] : pods,
    ...rest,
  };
  const live = { manifest: manifestWith(from) } as Release;
  const current = {
    releaseNamespace: target.namespace,
    running: live.manifest.objects,
    recorded: live.manifest.objects,
  };
  return [
    { target, manifest: manifestWith(to, type), live, ...current, action: 'upgrade', secrets },
    [workload],
  ] as const;
}

test('a key is generated only if its Secret is missing, or a new one is asked for', async () => {
  expect(missing).toMatchObject([{ name: generated, exists: false, pending: { key: 'api-key' } }]);
  expect(replaced).toMatchObject([{ name: generated, exists: true, isReplaced: true }]);
  const keys = [...missing, ...replaced].map(({ pending }) => pending.material.reveal());
  expect(keys.join(' ')).toMatch(/^([0-9a-f]{48}) (?!\1)[0-9a-f]{48}$/);
  expect(await planGeneratedSecrets(clusterWith(generated), target, on, signal)).toEqual([]);
  for (const values of [{}, { auth: { enabled: true, existingSecret: 'mine' } }])
    expect(await planGeneratedSecrets(empty, target, values, signal)).toEqual([]);
});

test('a new key leaves the password of a bundled server alone', async () => {
  const values = { ...on, dispatch: { backend: 'redis', redis: { bundled: { enabled: true } } } };
  const api = clusterWith('xerv-bundled-redis');
  expect(await planGeneratedSecrets(api, target, values, signal, true)).toMatchObject([
    { name: generated, exists: false },
  ]);
});

test.each<[string, Tree, number, RegExp]>([
  ['no key', {}, 2, /no API key to replace/],
  ['the user’s Secret', { auth: { enabled: true, existingSecret: 'mine' } }, 2, /own Secret mine/],
  ['a Secret that the user made under our name', on, 3, /own Secret xerv-api-key/],
])('a new key is refused with %s', async (_, values, exitCode, message) => {
  await expect(
    planGeneratedSecrets(clusterWith(generated, 1, {}), target, values, signal, true),
  ).rejects.toMatchObject({ exitCode, message: expect.stringMatching(message) });
});

test.each<[string, boolean, ReturnType<typeof change>]>([
  ['behind a load balancer', true, change(generated, undefined, { type: 'LoadBalancer' })],
  ['of the user’s own Secret', true, change('mine', undefined, { type: 'NodePort' })],
  [
    'of a deleted Deployment',
    true,
    change(generated, undefined, { type: 'NodePort', before: undefined, pods: [] }),
  ],
  [
    'that only the pods still ask for',
    true,
    change(undefined, undefined, { type: 'NodePort', pods: [podWith(generated)] }),
  ],
  ['inside the cluster', false, change(generated, undefined)],
  ['that was off before', false, change(undefined, undefined, { type: 'NodePort' })],
  ['for another one', false, change(generated, 'mine', { type: 'NodePort' })],
])('removing a key %s needs the typed name: %s', (_, needsName, compared) => {
  const { opensApi, remarks } = compareApiKey(...compared);
  const preview = { data: [], ...(opensApi && { opensApi }) };
  const typed = typedNameFor(target, dangersOf({ findings: [], preview, review: { remarks } }));
  expect(typed?.yesIsEnough).toBe(needsName ? false : undefined);
});

test.each<[string, RegExp, ReturnType<typeof change>]>([
  ['no change', /^$/, change(generated, generated)],
  ['off', /^This turns the API key off[^|]*$/, change(generated, undefined)],
  ['on', /^This turns the API key on[^|]*$/, change(undefined, generated, { secrets: missing })],
  ['on again', /key on.*\|.*already holds an API key/, change(undefined, generated)],
  ['another Secret', /mine\/api-key, instead of .* xerv-api-key/, change(generated, 'mine')],
  [
    'a deleted Secret',
    /missing, so .* new key/,
    change(generated, generated, { secrets: missing }),
  ],
  ['a new key', /^This replaces[^|]*$/, change(generated, generated, { secrets: replaced })],
  ['OnDelete', /ask for no API key.* restart/, change(undefined, 'mine', { outdated: [] })],
])('the review tells callers of %s', (_, expected, compared) => {
  expect(printed(compareApiKey(...compared).remarks.join('|'))).toMatch(expected);
});

const rolled = [podWith(generated)];

test.each<[string, boolean, string, number, Options]>([
  ['an unchanged key', false, generated, 1, {}],
  ['a new key', true, generated, 1, { secrets: replaced }],
  ['a new key and unreadable pods', true, generated, 1, { secrets: replaced, pods: undefined }],
  [
    'a new key for pods that helm replaces',
    false,
    generated,
    1,
    { secrets: replaced, pods: rolled, outdated: rolled },
  ],
  ['a rotation that was interrupted', true, generated, 6, {}],
  ['the user’s changed Secret', false, 'mine', 6, {}],
  ['pods with two keys', true, 'mine', 6, { pods: [podWith('mine'), podWith('mine', 7)] }],
])('%s needs a restart: %s', async (_, needsRestart, name, second, options) => {
  const [plan, workloads] = change(name, name, options);
  const { restarts } = await findPasswordRestarts(clusterWith(name, second), plan, workloads, true);
  expect(restarts.map((one) => one.name)).toEqual(needsRestart ? ['xerv'] : []);
});
