// No command stops a ready pod if its successor cannot start. `test/cluster` lets the real controllers judge.
import { describe, expect, test } from 'vitest';
import { istio, linkerd } from '../../support/add-ons.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import type { MemoryApi, Stored } from '../../support/memory/api.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const secondRevision = 'upgrade --log-level debug';
const commands = ['restart', 'rollback'];

const refusePods = (reason: string) => (api: MemoryApi) => {
  api.admit = () => reason;
};
const patchNodes =
  (change: Stored, count = 5) =>
  (api: MemoryApi) => {
    for (const name of api.names('Node').slice(0, count)) api.patch('Node', name, change);
  };
const cordon = { spec: { unschedulable: true } };
const limitRange = (memory: string) => ({
  kind: 'LimitRange',
  metadata: { name: 'small' },
  spec: { limits: [{ type: 'Container', max: { memory } }] },
});
const patchTemplate = (api: MemoryApi, template: Stored) =>
  api.patch('Deployment', 'xerv', { spec: { template } });

function fillNodes(api: MemoryApi): void {
  for (const name of api.names('Node'))
    api.put({
      kind: 'Pod',
      metadata: { name, namespace: 'batch' },
      spec: { nodeName: name, containers: [{ name, resources: { requests: { cpu: '16' } } }] },
    });
}

/** Ties a Raft member's volume to the node that it runs on. */
function pinVolume(api: MemoryApi, ordinal: number): void {
  const host = { key: 'kubernetes.io/hostname', operator: 'In', values: [`node-${ordinal}`] };
  api.patch('PersistentVolume', `pv-data-xerv-${ordinal}`, {
    spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [host] }] } } },
  });
}

function makeUnready({ api }: Lab): void {
  for (const pod of api.all('Pod')) pod.status.conditions = [];
}

async function expectRefusal(lab: Lab, command: string, check: string): Promise<string> {
  const { code, text, writes } = await lab.run(`${command} --confirm=xerv`);
  expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
  expect(text).toContain(check);
  return text;
}

async function expectReview(lab: Lab, command: string): Promise<string> {
  const { code, text } = await lab.run(`${command} --dry-run`);
  expect(code, text).toBe(0);
  return text;
}

const doomed: [string, check: string, (api: MemoryApi) => unknown, advice: string][] = [
  ['a policy', 'XV-102', refusePods("ValidatingAdmissionPolicy 'team' denied"), 'exemption'],
  [
    'Pod Security',
    'XV-103',
    refusePods('violates PodSecurity "restricted:latest"'),
    'another level',
  ],
  [
    'a LimitRange, for a user who may not create pods',
    'XV-803',
    (api) => {
      api.put(limitRange('10Mi'));
      api.refuse(/POST pods/);
    },
    'change the LimitRange',
  ],
  ['cordoned nodes', 'XV-801', patchNodes(cordon), 'uncordon node-0'],
  [
    'a taint on every node',
    'XV-801',
    patchNodes({ spec: { taints: [{ key: 'team', effect: 'NoSchedule' }] } }),
    'untolerated taint',
  ],
  [
    'a webhook without a backend',
    'XV-107',
    (api) => {
      api.refuse(/POST pods/);
      api.put({
        kind: 'ValidatingWebhookConfiguration',
        metadata: { name: 'gate' },
        webhooks: [podWebhook],
      });
    },
    'has no backend',
  ],
];

const podWebhook = {
  name: 'gate.team.test',
  failurePolicy: 'Fail',
  clientConfig: { service: { namespace: 'gate', name: 'gate' }, caBundle: 'Y2E=' },
  rules: [{ apiGroups: [''], resources: ['pods'], operations: ['CREATE'] }],
};

const open = () => openLab('install --persistence', secondRevision);

async function expectAdvice(lab: Lab, command: string, check: string, advice: string) {
  const text = await expectRefusal(lab, command, check);
  expect(text).toContain(advice);
  expect(text).not.toMatch(/--set|Ask for less|Change what/);
}

const openMeshed = cacheLab(async (flags: string) => {
  const lab = await openLabWithAddOns();
  for (const line of [`install ${flags}`, secondRevision])
    expect((await lab.run(`${line} --confirm=xerv`)).code).toBe(0);
  return lab;
});

// A restart and a rollback share `checkNextPods`, so each situation needs only one of them.
describe('a restart', () => {
  test.each(doomed)('stops for %s with %s', async (_, check, change, advice) => {
    const lab = await open();
    change(lab.api);
    await expectAdvice(lab, 'restart', check, advice);
  });

  test('only warns if no pod is ready', async () => {
    const lab = await open();
    patchNodes(cordon)(lab.api);
    makeUnready(lab);
    expect(await expectReview(lab, 'restart')).toContain('XV-801');
  });

  test.each<[string, (api: MemoryApi) => unknown]>([
    ['one cordoned node', patchNodes(cordon, 1)],
    ['a LimitRange that the API server finds no fault with', (api) => api.put(limitRange('10Mi'))],
    [
      'a webhook that the API server does not call',
      (api) =>
        api.put({
          kind: 'ValidatingWebhookConfiguration',
          metadata: { name: 'gate' },
          webhooks: [podWebhook],
        }),
    ],
    [
      'a taint that admission makes the pods tolerate',
      (api) => {
        patchNodes({ spec: { ...cordon.spec, taints: [{ key: 'team', effect: 'NoSchedule' }] } })(
          api,
        );
        api.admit = (pod) =>
          void Object.assign(pod.spec, { tolerations: [{ operator: 'Exists' }] });
      },
    ],
    ['a user who may not read the nodes', (api) => api.refuse(/GET nodes/)],
  ])('runs beside %s', async (_, change) => {
    const lab = await open();
    change(lab.api);
    await expectReview(lab, 'restart');
  });

  test('only warns of full nodes', async () => {
    const lab = await open();
    fillNodes(lab.api);
    expect(await expectReview(lab, 'restart')).toContain('may lack room');
  });

  test('only warns of cordoned nodes in a group that may grow', async () => {
    const lab = await open();
    patchNodes({ ...cordon, metadata: { labels: { 'karpenter.sh/nodepool': 'all' } } })(lab.api);
    expect(await expectReview(lab, 'restart')).toContain('No node would take');
  });

  test('stops if only a cordoned node can use the volume of one Raft member', async () => {
    const lab = await openLab(raft, secondRevision);
    pinVolume(lab.api, 1);
    await expectReview(lab, 'restart');
    lab.api.patch('Node', 'node-1', cordon);
    // This node could not take a pod anyway, so its maintenance can continue.
    const taints = [{ key: 'team', effect: 'NoSchedule' }];
    lab.api.patch('Node', 'node-0', { spec: { ...cordon.spec, taints } });
    expect(await expectRefusal(lab, 'restart', 'XV-801')).toContain('Node node-1 is cordoned');
  });

  test('stops if the injector no longer adds the proxy that the pods have', slow, async () => {
    const lab = await openMeshed('--mesh linkerd');
    const inject = (pod: Stored) => {
      pod.spec.containers = [
        ...pod.spec.containers,
        { name: 'linkerd-proxy', image: 'proxy:1.0.0' },
      ];
      return undefined;
    };
    for (const pod of lab.api.all('Pod')) inject(pod);
    expect(await expectRefusal(lab, 'restart', 'XV-520')).toContain('would lack linkerd-proxy');
    lab.api.admit = inject;
    for (const { kind, metadata } of linkerd())
      if (kind === 'Deployment') lab.api.remove(kind, metadata.name);
    await expectRefusal(lab, 'restart', 'XV-520');
  });
});

describe.each(commands)('%s', (command) => {
  test(
    'stops for a refused pod and for cordoned nodes, unless the user skips the checks',
    slow,
    async () => {
      const lab = await open();
      refusePods("ValidatingAdmissionPolicy 'team' denied")(lab.api);
      await expectAdvice(lab, command, 'XV-102', 'exemption');

      const skipping = `${command} --skip-check XV-102=known`;
      patchNodes(cordon)(lab.api);
      await expectAdvice(lab, skipping, 'XV-801', 'uncordon node-0');
      await expectReview(lab, `${skipping} --skip-check XV-801=known`);
    },
  );

  test('stops if the Istio revision of the pods is gone', slow, async () => {
    const lab = await openMeshed('--mesh istio --istio-revision canary');
    await expectReview(lab, command);
    for (const { kind, metadata } of istio({ revision: 'canary' }))
      lab.api.remove(kind, metadata.name);
    for (const object of istio({ revision: 'next' }))
      lab.api.put({ ...object, status: { readyReplicas: 1 } });
    const text = await expectRefusal(lab, command, 'XV-502');
    expect(text.includes('upgrade --set serviceMesh.istio.injection.revision=next')).toBe(
      command === 'restart',
    );

    // A restart keeps a repair that someone has made by hand.
    patchTemplate(lab.api, { metadata: { labels: { 'istio.io/rev': 'next' } } });
    await expectReview(lab, 'restart');
  });
});

test.each(doomed)('a rollback only warns of %s if no pod is ready', async (_, check, change) => {
  const lab = await open();
  change(lab.api);
  makeUnready(lab);
  expect(await expectReview(lab, 'rollback 1')).toContain(check);
});

test.each([
  ['XV-502', 'istio-proxy', 'podLabels={"sidecar.istio.io/inject":"true"}'],
  ['XV-520', 'linkerd-proxy', 'podAnnotations={"linkerd.io/inject":"enabled"}'],
])('without a mesh, %s misses %s only if a pod has it', slow, async (check, proxy, mark) => {
  const lab = await openLab(`${raft} --set-json ${mark}`, secondRevision);
  for (const command of commands) expect(await expectReview(lab, command)).not.toContain(check);
  expect((await lab.run('status')).text).not.toMatch(new RegExp(`${check}|${proxy}`));

  const initContainers = [{ name: proxy, image: 'proxy:1.0.0', restartPolicy: 'Always' }];
  lab.api.patch('Pod', 'xerv-0', { spec: { initContainers } });
  await expectRefusal(lab, 'rollback', check);
  expect((await lab.run('status')).text).toContain(`2 pods have no ${proxy}`);
});

test('a rollback needs a node only for the Raft members that it replaces', slow, async () => {
  const lab = await openLab(raft);
  const earlier = [...lab.api.all('ControllerRevision'), ...lab.api.all('Pod').slice(0, 2)];
  await lab.run(`${secondRevision} --yes`);
  // The rollout has reached only xerv-2.
  for (const object of earlier) lab.api.put(object);

  pinVolume(lab.api, 0);
  lab.api.patch('Node', 'node-0', cordon);
  await expectReview(lab, 'rollback');

  pinVolume(lab.api, 2);
  lab.api.patch('Node', 'node-2', cordon);
  expect(await expectRefusal(lab, 'rollback', 'XV-801')).toContain('Node node-2 is cordoned');
});

test('a policy against pods without an owner refuses only the trial pod', slow, async () => {
  const lab = await openLab('install --persistence');
  lab.api.admit = ({ metadata }) =>
    metadata.ownerReferences ? undefined : "ValidatingAdmissionPolicy 'owned' denied";
  await expectReview(lab, 'restart');
  expect(await expectReview(lab, 'upgrade --set image.repository=team/xerv')).toContain('untried');
});

test('a missing ConfigMap stops a restart even if no pod is ready', async () => {
  const lab = await openLab(raft);
  for (const name of lab.api.names('ConfigMap')) lab.api.remove('ConfigMap', name);
  makeUnready(lab);
  await expectRefusal(lab, 'restart', 'XV-202');
});

test('a rollback that replaces no pod only warns of cordoned nodes', slow, async () => {
  const lab = await openLab('install', 'upgrade --set service.annotations.team=flows');
  patchNodes(cordon)(lab.api);
  expect(await expectReview(lab, 'rollback')).toContain('XV-801');
});

test.each([
  ['ServiceAccount', 'xerv'],
  ['ConfigMap', 'xerv'],
])('a restart needs the release’s %s, which an upgrade creates again', async (kind, name) => {
  const lab = await openLab(raft);
  lab.api.remove(kind, lab.api.names(kind).find((one) => one.startsWith(name)) ?? '');
  expect(await expectRefusal(lab, 'restart', 'XV-202')).toMatch(/Create it again: \S+ upgrade/);
  expect((await lab.run('upgrade --yes')).code).toBe(0);
  await expectReview(lab, 'restart');
});

test('a restart judges the live template, and advises no upgrade for the user’s objects', async () => {
  const lab = await openLab('install');
  const { volumes } = lab.api.find('Deployment', 'xerv')?.spec.template.spec ?? {};
  const added = { name: 'team', secret: { secretName: 'team' } };
  patchTemplate(lab.api, { spec: { volumes: [...volumes, added] } });
  expect(await expectRefusal(lab, 'restart', 'XV-202')).not.toContain('upgrade');
  lab.api.put({ kind: 'Secret', metadata: { name: 'team' } });
  await expectReview(lab, 'restart');
});

test('the printed restart skips every failed check, also those that another one explains', async () => {
  const lab = await openLab('install');
  lab.api.put(limitRange('10Mi'));
  refusePods('maximum memory usage per Container is 10Mi')(lab.api);
  const text = await expectRefusal(lab, 'restart', 'XV-803');
  expect(text.replace(/\s*\\\n\s*/g, ' ')).toContain(
    '--skip-check XV-102=REASON --skip-check XV-803=REASON',
  );
});

test.each([
  [1000, 0],
  [0, 3],
])(
  'on full nodes, an upgrade of pods with priority %i exits with %i',
  slow,
  async (value, code) => {
    const lab = await openLab('install --set priorityClassName=flows');
    lab.api.put({ kind: 'PriorityClass', metadata: { name: 'flows' }, value });
    fillNodes(lab.api);
    const result = await lab.run(`${secondRevision} --dry-run`);
    expect(result.code, result.text).toBe(code);
    expect(result.text).toContain('XV-801');
  },
);

test.each(['Restart', 'Roll back'])(
  '%s in the wizard offers to skip the check that it shows',
  slow,
  async (entry) => {
    const lab = await openLab('install', secondRevision);
    lab.api.put(limitRange('10Mi'));
    refusePods('maximum memory usage per Container is 10Mi')(lab.api);
    const keys = entry === 'Restart' ? [entry] : [entry, 'enter'];
    const { last } = await lab.wizard(keys, '--context lab');
    expect(last?.text).toContain('change the LimitRange');
    expect(last?.refusal).toContain('s to skip XV-803');
  },
);

test('an unknown 500 for the dry run of a pod is quoted, and stops nothing', async () => {
  const { api, run } = await openLab();
  api.onRequest = (request) => request === 'POST pods' && 500;
  const { code, stdout } = await run('install --yes');
  expect(stdout).toMatch(/no clear answer: “.*POST pods is refused”\. \(XV-102\)/);
  expect(code).toBe(0);
});
