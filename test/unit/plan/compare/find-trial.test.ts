import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { makeTrialPod, type TrialForm, trialForms } from '../../../../src/apply/trial/trial-pod.ts';
import { keyOf, Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { pod, podSpec } from '../../../../src/cluster/objects/pods.ts';
import { findTrials } from '../../../../src/plan/compare/find-trial.ts';
import type { WorkloadChange } from '../../../../src/plan/compare/stopping-pods.ts';
import type { PlannedObject } from '../../../../src/release/preview.ts';
import type { InstallChange } from '../../../../src/release/types.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { identified } from '../../../support/identified.ts';

const xerv = (tag: string) => ({ name: 'xerv', image: `xerv:${tag}` });
const proxy = (tag: string) => ({
  name: 'auth',
  image: `haproxy:${tag}`,
  env: [{ name: 'API_KEY' }],
});
const pipelineIn = (secretName: string) => [{ name: 'pipeline', secret: { secretName } }];
const running = { serviceAccountName: 'xerv', containers: [xerv('1')] };
const rolling = (rollingUpdate: Tree) => ({ strategy: { type: 'RollingUpdate', rollingUpdate } });

interface Upgrade {
  readonly kind?: 'Deployment' | 'StatefulSet';
  /** Fields of the workload's spec. */
  readonly workload?: Tree;
  /** Fields of the pod template's spec that change. */
  readonly spec?: Tree;
  /** More labels of the pod template. */
  readonly labels?: Tree;
  /** Whether each running pod is ready. */
  readonly ready?: readonly boolean[];
  readonly change?: Partial<InstallChange>;
  /** Another object of the manifest, and the path that changes in it. It is new without a path. */
  readonly other?: readonly [object: Tree, path?: string];
  /** Whether the workload replaces another one, which has the pods. */
  readonly replaces?: boolean;
}

/** By default, an upgrade to a new image that recreates one ready pod. */
function trialOf(upgrade: Upgrade = {}) {
  const { kind = 'Deployment', ready = [true], other, replaces } = upgrade;
  const after = {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: 'xerv' },
    spec: {
      strategy: { type: 'Recreate' },
      ...upgrade.workload,
      selector: { matchLabels: { name: 'xerv' } },
      template: {
        metadata: { labels: { name: 'xerv', ...upgrade.labels }, annotations: { owner: 'ana' } },
        spec: { ...running, containers: [xerv('2')], ...upgrade.spec },
      },
    },
  };
  const pods = ready.map((isReady, index) =>
    z.parse(pod, {
      metadata: { name: `xerv-${index}` },
      spec: { ...running, nodeName: `node-${index}` },
      status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
    }),
  );
  const workload: WorkloadChange = {
    ...identified(`${kind}/xerv`),
    before: after,
    after,
    pods,
    outdated: pods,
    surplus: [],
    leftovers: [],
    upToDate: [],
    templateOf: () => z.parse(podSpec, running),
  };
  const workloads = replaces
    ? [
        { ...workload, before: undefined, pods: [], outdated: [] },
        { ...workload, ...identified('Deployment/old'), after: undefined, outdated: [] },
      ]
    : [workload];
  const [object, path] = other ?? [];
  const documents = [after, ...(object ? [{ apiVersion: 'v1', ...object }] : [])];
  const manifest = new Manifest(documents.map((one) => JSON.stringify(one)).join('\n---\n'));
  const objects = manifest.objects.map(
    (one): PlannedObject => ({
      ...identified(keyOf(one)),
      action: path ? 'changed' : 'created',
      changes: path ? [{ kind: 'changed', path }] : [],
    }),
  );
  const change = {
    action: 'upgrade',
    values: {},
    running: [],
    manifest,
    target: { namespace: 'xerv' },
    ...upgrade.change,
  } as InstallChange;
  return findTrials(change, workloads, objects)[0];
}

const account = { kind: 'ServiceAccount', metadata: { name: 'xerv' } };
const login = { imagePullSecrets: [{ name: 'login' }] };

test.each<[string, Upgrade]>([
  ['a Deployment that recreates its pod', {}],
  ['Raft', { kind: 'StatefulSet' }],
  ['four pods, of which a quarter may be down', { workload: { ...rolling({}), replicas: 4 } }],
  ['a rollout without an extra pod', { workload: rolling({ maxSurge: 0 }) }],
  ['a new backend, which replaces the workload', { workload: rolling({}), replaces: true }],
  [
    'a ServiceAccount that only gets the version’s label',
    { other: [account, 'metadata.labels.v'] },
  ],
  ['a pull Secret that exists', { spec: login }],
])('a new image is tried for %s', (_, upgrade) => {
  expect(trialOf(upgrade)).toEqual({
    trial: expect.objectContaining({ newImages: ['xerv'], hasNewPipeline: false }),
  });
});

test('each new image of a sidecar or an init container is tried once', () => {
  const containers = [xerv('1'), { name: 'ship-logs', image: 'a' }];
  const initContainers = [
    { name: 'prepare', image: 'b' },
    { name: 'again', image: 'a' },
    { ...xerv('1'), name: 'chown' },
  ];
  expect(trialOf({ spec: { containers, initContainers } })?.trial.newImages).toEqual([
    'ship-logs',
    'prepare',
  ]);
});

test.each<[string, Upgrade]>([
  ['a new pod starts first', { workload: rolling({}) }],
  ['no pod is ready', { ready: [false] }],
  ['image and pipeline stay', { spec: { containers: [{ ...xerv('1'), args: ['-v'] }] } }],
  ['this is a rollback', { change: { action: 'rollback' as 'upgrade' } }],
  [
    'helm has yet to create the new pipeline’s Secret',
    {
      spec: { containers: [xerv('1')], volumes: pipelineIn('flows') },
      other: [{ kind: 'Secret', metadata: { name: 'flows' } }],
    },
  ],
])('no trial is due if %s', (_, upgrade) => {
  expect(trialOf(upgrade)).toBeUndefined();
});

test.each<[string, Upgrade]>([
  ['the values set a command', { change: { values: { command: ['start'] } } }],
  ['the ServiceAccount is new', { other: [account] }],
  ['the ServiceAccount changes', { other: [account, 'metadata.annotations.role'] }],
  [
    'a pull Secret changes',
    { spec: login, other: [{ kind: 'Secret', metadata: { name: 'login' } }, 'data.a'] },
  ],
  [
    'a controller will create the pull Secret',
    {
      spec: login,
      other: [
        { kind: 'ExternalSecret', metadata: { name: 'a' }, spec: { target: { name: 'login' } } },
      ],
    },
  ],
])('the image goes untried if %s', (_, upgrade) => {
  expect(trialOf(upgrade)?.exception).toMatch(/only an upgrade|your own command|the pull may need/);
});

function podOf(upgrade: Upgrade, form: TrialForm = trialForms[0]) {
  const due = trialOf(upgrade);
  if (!due) throw new Error('This upgrade has no trial.');
  return JSON.parse(JSON.stringify(makeTrialPod('xerv', due.trial, form)));
}

test('the pod runs on the node of the first ready member that would stop', () => {
  expect(podOf({ kind: 'StatefulSet', ready: [true, true, false] }).spec.nodeName).toBe('node-1');
});

test('the pod follows new rules for nodes, but no rules about other pods', () => {
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: {} };
  const placement = { nodeSelector: { pool: 'arm' }, tolerations: [{ key: 'arm' }] };
  const affinity = { nodeAffinity, podAntiAffinity: {} };
  const { spec } = podOf({ spec: { ...placement, affinity } });
  expect(spec).toMatchObject(placement);
  expect([spec.affinity, spec.nodeName]).toEqual([{ nodeAffinity }, undefined]);
});

test('the pod has what a node needs for the pull, and nothing else of the release', () => {
  const own = { imagePullPolicy: 'Always', securityContext: { readOnlyRootFilesystem: true } };
  const copied = { ...login, securityContext: { runAsUser: 1000 } };
  const { metadata, spec } = podOf({
    spec: {
      ...copied,
      priorityClassName: 'high',
      topologySpreadConstraints: [{}],
      initContainers: [{ name: 'prepare', image: 'b', restartPolicy: 'Always' }],
      containers: [
        { ...xerv('2'), ...own },
        proxy('3'),
        { name: 'own', image: 'a', args: ['migrate'] },
      ],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }, ...pipelineIn('new')],
    },
  });
  expect(spec).toMatchObject({
    ...copied,
    serviceAccountName: 'xerv',
    activeDeadlineSeconds: 720,
    containers: [
      { ...xerv('2'), ...own, args: ['--version'] },
      { name: 'validate', image: 'xerv:2', ...own },
      { name: 'auth', image: 'haproxy:3' },
      { name: 'own', image: 'a', command: ['/create-xerv-deploy-only-pulls-this-image'] },
      { name: 'prepare', image: 'b', command: ['/create-xerv-deploy-only-pulls-this-image'] },
    ],
    volumes: pipelineIn('new'),
  });
  expect(JSON.stringify(spec)).not.toMatch(
    /priorityClass|topologySpread|initContainers|API_KEY|migrate/,
  );
  expect(metadata.annotations).toEqual({
    'linkerd.io/inject': 'disabled',
    'vault.hashicorp.com/agent-inject': 'false',
  });
  expect(metadata.labels).toEqual({
    name: 'xerv-trial',
    'create-xerv-deploy/trial-of': 'xerv',
    'sidecar.istio.io/inject': 'false',
    'istio.io/dataplane-mode': 'none',
  });
});

test('the pod keeps the user’s labels, but nothing of the release selects it', () => {
  const labels = { team: 'shop', tier: 'x'.repeat(63), 'sidecar.istio.io/inject': 'true' };
  const service = {
    kind: 'Service',
    metadata: { name: 'all' },
    spec: { selector: { tier: labels.tier } },
  };
  const { metadata, spec } = podOf({ labels, other: [service] });
  expect(metadata.labels).toMatchObject({
    name: 'xerv-trial',
    team: 'shop',
    tier: `${'x'.repeat(57)}-trial`,
    'sidecar.istio.io/inject': 'false',
  });
  expect(spec.readinessGates).toHaveLength(1);
});

test('with XERV’s own resources, the pod needs them only once', () => {
  const resources = { requests: { cpu: '1' }, limits: { cpu: '2' } };
  const { spec } = podOf(
    { spec: { containers: [{ ...xerv('2'), resources }], volumes: pipelineIn('new') } },
    { hasOwnResources: true, isFaithful: false },
  );
  expect(spec).toMatchObject({
    initContainers: [{ name: 'xerv', resources }],
    containers: [{ name: 'validate', resources }],
  });
});

test('the last form has what else a policy may demand of XERV’s pods', () => {
  const readinessProbe = { tcpSocket: { port: 80 } };
  const containers = [
    { ...xerv('1'), readinessProbe },
    { name: 'own', image: 'a' },
  ];
  const { metadata, spec } = podOf(
    { spec: { containers, priorityClassName: 'high' } },
    trialForms[3],
  );
  expect(metadata.annotations).toMatchObject({ owner: 'ana' });
  expect(spec).toMatchObject({
    priorityClassName: 'high',
    containers: [{ readinessProbe }, { name: 'own' }],
  });
  expect(spec.nodeName).toBeUndefined();
});
