import { describe, expect, test } from 'vitest';
import { cacheLab } from '../../support/cached-lab.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { loseRecord } from '../../support/memory/helm.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { postPipeline, syncWithFlux } from '../../support/memory/others.ts';
import { rollOut } from '../../support/memory/workloads.ts';

const deletes = '--set storage.retentionPolicy.whenScaled=Delete';
const five = 'install --backend raft --replicas 5';
const keyed = 'install --require-api-key';
const redis = '--backend redis --redis-bundled --replicas 1';

test.each([
  { loss: 'erases volumes', before: `${five} ${deletes}`, line: `${raft} ${deletes}` },
  {
    loss: 'opens the API',
    before: `${keyed} --ingress-host a.example.com`,
    line: 'install --no-require-api-key',
  },
  { loss: 'lowers the chart', before: raft, line: raft, chart: 'xerv-9.0.0' },
])('a take-over that $loss needs the typed name', async ({ before, line, chart }) => {
  const { api, run } = await openLab(before);
  if (chart) api.patch('StatefulSet', 'xerv', { metadata: { labels: { 'helm.sh/chart': chart } } });
  loseRecord(api);
  expect(await run(`${line} --yes`)).toMatchObject({ code: 2, writes: [] });
});

test('a take-over tries its image first', { tags: 'slow' }, async () => {
  const { api, run } = await openLab(raft);
  loseRecord(api);
  const { code, writes, text } = await run(`${raft} ${unpullable} --yes`);
  expect([code, writes.filter((write) => !write.includes('trial'))]).toEqual([4, []]);
  expect(text).toMatch(/XERV was not touched\.[\s\S]*deploy install .*--image REPOSITORY/);
});

test.each([
  { pod: 'is never ready', state: { running: {} } },
  { pod: 'crashes', state: { waiting: { reason: 'CrashLoopBackOff' } } },
])('if the first revision’s pod $pod, status prints a way forward', async ({ state }) => {
  const { api, run } = await openLab(`install ${unpullable}`);
  // The advice for a failed pull has that command already.
  expect((await run('status')).text).not.toContain('none to roll back to');
  api.patch('Pod', api.all('Pod')[0]?.metadata.name, {
    status: { phase: 'Running', containerStatuses: [{ name: 'xerv', state }] },
  });
  const [, line] = /deploy (upgrade .*)REPOSITORY:TAG/.exec((await run('status')).text) ?? [];
  expect(await run(`${line}registry.example/xerv:1 --yes`)).toMatchObject({ code: 0 });
  expect((await run('status')).text).not.toContain('REPOSITORY');
});

test('members leave under the policy that the review showed', { tags: 'slow' }, async () => {
  const { api, run } = await openLab(`${five} ${deletes}`);
  api.refuse(/^helm/);
  expect((await run(`${raft} --set storage.retentionPolicy=null --yes`)).text).toContain(
    'the data is kept',
  );
  expect(api.find('StatefulSet', 'xerv')?.spec.persistentVolumeClaimRetentionPolicy).toMatchObject({
    whenScaled: 'Retain',
  });
});

describe('an Ingress that a take-over leaves behind', { tags: 'slow' }, () => {
  async function takeOver() {
    const lab = await openLab(`${keyed} --ingress-host a.example.com --network-policy`);
    loseRecord(lab.api);
    return { ...lab, review: (await lab.run(`${keyed} --yes`)).text };
  }
  const openTakenOver = cacheLab(takeOver);
  const turnOff = 'upgrade --no-require-api-key';

  test('counts as exposure from then on', async () => {
    const { run, review } = await takeOver();
    expect(review).toMatch(/Stays behind +Ingress\/xerv, NetworkPolicy\/xerv/);
    const refused = await run(`${turnOff} --yes`);
    expect(refused).toMatchObject({
      code: 2,
      writes: [],
      text: expect.stringContaining('Ingress xerv'),
    });
    expect(review + refused.text).not.toContain('inside the cluster');

    await run(`${turnOff} --confirm=xerv:access`);
    expect((await run('check')).text).toContain('Ingress xerv: no protection');
    expect((await run('check -o json')).stdout).not.toContain('shortEvidence');
    expect(await run('status')).toMatchObject({
      code: 0,
      text: expect.stringMatching(/From outside .*Ingress xerv/),
    });
    expect(await run('upgrade --log-level warn --yes')).toMatchObject({ code: 0 });
    expect((await run('uninstall --yes')).text).toContain('Ingress/xerv');
    expect(await run('install --no-require-api-key --yes')).toMatchObject({ code: 2 });
  });

  test.each<{ when: string; arrange: (api: MemoryApi) => unknown; says?: string }>([
    {
      when: 'leads elsewhere',
      arrange: (api) => api.patch('Ingress', 'xerv', { spec: { rules: [] } }),
    },
    {
      when: 'cannot be listed',
      arrange: (api) => api.refuse(/^GET ingresses$/),
      says: 'Could not list Ingress',
    },
  ])('changes no exit code if it $when', async ({ arrange, says = 'inside the cluster' }) => {
    const { api, run } = await openTakenOver();
    arrange(api);
    expect(await run(`${turnOff} --yes`)).toMatchObject({
      code: 0,
      text: expect.stringContaining(says),
    });
    for (const line of ['status', 'check']) expect(await run(line)).toMatchObject({ code: 0 });
  });

  test('needs the typed name to be opened, even if it is another release’s', async () => {
    const { api, run } = await openTakenOver();
    api.patch('Ingress', 'xerv', {
      metadata: { annotations: { 'meta.helm.sh/release-name': 'two' } },
    });
    expect(await run(`${turnOff} --yes`)).toMatchObject({ code: 2, writes: [] });
    expect(await run(`${turnOff} --confirm=xerv:access`)).toMatchObject({
      code: 0,
      text: expect.stringContaining('for it. Ingress xerv leads to the API'),
    });
    for (const line of ['status', 'check']) expect(await run(line)).toMatchObject({ code: 0 });
  });
});

describe('after a change of the backend', { tags: 'slow' }, () => {
  test('status and the home show the old pods, and then the unused volumes', async () => {
    const { api, run, wizard } = await openLab(raft);
    const set = api.find('StatefulSet', 'xerv') ?? {};
    await run(`upgrade ${redis} --confirm=xerv:backend,data`);
    const home = async () => JSON.stringify((await wizard([], '--context lab')).last?.panel);
    expect(await home()).toContain('3 unused volumes, 30Gi');

    rollOut(api, api.put(set));
    const { code, text } = await run('status');
    expect([code, text]).toEqual([
      0,
      expect.stringMatching(/xerv-2 +ready[\s\S]*StatefulSet xerv/),
    ]);
    expect(await home()).toContain('xerv-2');
  });

  test.each([
    { first: `${raft} --storage-size 20Gi`, change: redis, mounts: 'data-xerv-2' },
    { first: 'install --persistence', change: `${redis} --no-persistence`, mounts: 'xerv-data' },
  ])('a reinstall mounts $mounts', async ({ first, change, mounts }) => {
    const { api, run, wizard } = await openLab(first, `upgrade ${change}`);
    await run('uninstall --yes');
    const { text } = await run('uninstall --yes');
    expect((await wizard(['enter'], '--context lab')).last?.text).toContain(
      'already there, with data',
    );

    const [, again] = /kept data: create-xerv-deploy (.*)/.exec(text) ?? [];
    expect(await run(`${again} --yes`)).toMatchObject({ code: 0 });
    expect(JSON.stringify(api.all('Pod'))).toContain(mounts);
  });
});

describe('under a tool', () => {
  test.each([
    { flags: '', warns: true },
    { flags: '--no-require-api-key', warns: false },
  ])(
    'an uninstall warns of lost Secrets only if it deletes some: $warns',
    async ({ flags, warns }) => {
      const { api, run } = await openLab(`${raft} ${flags}`.trim());
      api.patch('StatefulSet', 'xerv', {
        metadata: { managedFields: [{ manager: 'helm' }, { manager: 'kustomize-controller' }] },
      });
      const { text } = await run('uninstall --keep-data --yes');
      expect(text).toContain('may still manage it');
      expect(/If it applies XERV again.*/.exec(text)?.[0]).toBe(
        warns
          ? 'If it applies XERV again, the pods may lack what this uninstall deletes: Secret xerv-api-key.'
          : undefined,
      );
    },
  );

  test('whose labels are gone, commands say that it may still manage XERV', {
    tags: 'slow',
  }, async () => {
    const { api, run } = await openLab(raft);
    api.patch('StatefulSet', 'xerv', {
      metadata: { managedFields: [{ manager: 'helm' }, { manager: 'kustomize-controller' }] },
    });
    expect((await run('status')).text).toMatch(/If Flux still syncs XERV.*hand-over/);
    for (const line of [
      'status',
      'upgrade --log-level warn --dry-run',
      'hand-over --yes',
      'status',
    ])
      expect(await run(line)).toMatchObject({
        code: 0,
        text: expect.stringContaining('may still manage it'),
      });
    expect((await run('uninstall --yes')).text).toMatch(
      /may still manage it[\s\S]*kubectl .*delete/,
    );
  });

  test('a hand-over frees the fields of Terraform’s helm', async () => {
    const { api, run } = await openLab(raft);
    const managedFields = [
      { manager: 'terraform-provider-helm_v2.17.0_x5' },
      { manager: 'argocd-controller' },
    ];
    api.patch('StatefulSet', 'xerv', { metadata: { managedFields } });
    await run('hand-over --yes');
    expect(api.find('StatefulSet', 'xerv')?.metadata.managedFields).toEqual(managedFields.slice(1));
  });

  test('status prints the commands for what no sync does', async () => {
    const { api, run } = await openLab(`${raft} --require-api-key`);
    syncWithFlux(api);
    const small = { storage: '5Gi' };
    api.patch('PersistentVolumeClaim', 'data-xerv-0', {
      spec: { resources: { requests: small } },
      status: { capacity: small },
    });
    const waiting = {
      reason: 'CreateContainerConfigError',
      message: 'secret "xerv-api-key" not found',
    };
    api.patch('Pod', 'xerv-0', {
      status: { conditions: [], containerStatuses: [{ name: 'auth', state: { waiting } }] },
    });
    const { text } = await run('status');
    expect(text).toMatch(/create secret generic xerv-api-key[\s\S]*patch pvc data-xerv-0 .*10Gi/);
    expect(text).not.toContain('apply it again');
  });
});

test('without a record, uninstall’s command spares what helm keeps, and pipelines get a warning', async () => {
  const { api, run } = await openLab(raft);
  api.patch('ConfigMap', 'xerv-config', {
    metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } },
  });
  postPipeline(api);
  loseRecord(api);
  const { text } = await run('uninstall --yes');
  expect(text).toMatch(/hello@v1[\s\S]*delete .*statefulset\/xerv/);
  expect(text).not.toMatch(/configmap\/|persistentvolumeclaim\//);
});
