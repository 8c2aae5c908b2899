import { readdir } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import type { MemoryApi } from '../../support/memory/api.ts';
import { editRecord, loseRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { postPipeline, upgradeAsColleague } from '../../support/memory/others.ts';
import { bindClaim, xervIn } from '../../support/memory/workloads.ts';

const claim = 'PersistentVolumeClaim';
const volumes = ['data-xerv-0', 'data-xerv-1', 'data-xerv-2'];
const erase = 'uninstall --delete-data --confirm=xerv';
const ours = { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': 'xerv' };

function addClaim(api: MemoryApi, name: string, labels: object = ours, annotations = {}) {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } };
  bindClaim(api, { metadata: { name, labels, annotations }, spec });
}

const left = {
  all: { workloads: ['xerv'], volumes },
  data: { workloads: [], volumes },
  nothing: { workloads: [], volumes: [] },
};
const leftIn = ({ api }: Lab) => ({
  workloads: api.names('StatefulSet'),
  volumes: api.names(claim),
});

test.each<{ flags: string; types?: string[]; leaves: keyof typeof left; code?: number }>([
  { flags: '--yes', leaves: 'data' },
  { flags: '--confirm=xerv', leaves: 'data' },
  { flags: '--keep-data --confirm=xerv', leaves: 'data' },
  { flags: '--keep-data --confirm=xerv', types: ['2'], leaves: 'data' },
  { flags: '--yes --confirm=xerv', types: ['2'], leaves: 'data' },
  { flags: '', types: ['1', 'y'], leaves: 'data' },
  { flags: '--dry-run', types: [], leaves: 'all' },
  { flags: '', types: ['2', 'y'], leaves: 'all', code: 130 },
  { flags: '--delete-data --yes', leaves: 'all', code: 2 },
  { flags: '--delete-data --dry-run', leaves: 'all', code: 2 },
  { flags: '--delete-data --yes', types: ['y'], leaves: 'all', code: 130 },
  { flags: '--delete-data --context prod', types: ['xerv'], leaves: 'all', code: 130 },
  { flags: '--delete-data --keep-data --confirm=xerv', leaves: 'all', code: 2 },
  { flags: '--delete-data --confirm=xerv --dry-run', leaves: 'all' },
  { flags: '', types: ['2', 'xerv'], leaves: 'nothing' },
  { flags: '--delete-data', types: ['xerv'], leaves: 'nothing' },
  { flags: '--delete-data --confirm=xerv --ignore-not-found', leaves: 'nothing' },
])(
  'uninstall $flags with the answers $types leaves $leaves',
  async ({ flags, types, leaves, code = 0 }) => {
    const lab = await openLab(raft);
    expect(await lab.run(`uninstall ${flags}`, types)).toMatchObject({ code });
    expect(leftIn(lab)).toEqual(left[leaves]);
  },
);

test.each<{ keys: string[]; leaves: keyof typeof left }>([
  { keys: ['esc', 'y'], leaves: 'all' },
  { keys: ['enter', 'y'], leaves: 'data' },
  { keys: ['Delete 3 volumes', 'y'], leaves: 'all' },
  { keys: ['Delete 3 volumes', 'esc', 'enter', 'y'], leaves: 'data' },
  { keys: ['Delete 3 volumes', 'xerv'], leaves: 'nothing' },
])('in the wizard, $keys leaves $leaves', async ({ keys, leaves }) => {
  const lab = await openLab(raft);
  const { screens } = await lab.wizard(keys, 'uninstall --context lab');
  expect(screens[0]?.text).toContain('data-xerv-2  10Gi');
  expect(leftIn(lab)).toEqual(left[leaves]);
});

test('without data, Esc in the review ends an uninstall', async () => {
  const { writes, screens } = await (await openLab('install')).wizard(
    ['esc'],
    'uninstall --context lab',
  );
  expect(screens).toMatchObject([{ text: expect.stringContaining('Deployment xerv') }]);
  expect(writes).toEqual([]);
});

test.each([
  { flags: '--yes', code: 3 },
  { flags: '--ignore-not-found', code: 0 },
])('without a release, uninstall $flags exits with $code', async ({ flags, code }) => {
  expect(await (await openLab()).run(`uninstall ${flags}`)).toMatchObject({ code, writes: [] });
});

test.each([
  { name: 'data-xerv-7', labels: ours, isDeleted: true },
  { name: 'data-xerv-7', labels: {}, isDeleted: false },
  {
    name: 'data-xerv-7',
    labels: { ...ours, 'app.kubernetes.io/instance': 'other' },
    isDeleted: false,
  },
  {
    name: 'data-xerv-7',
    labels: { ...ours, 'app.kubernetes.io/name': 'postgres' },
    isDeleted: false,
  },
  { name: 'data-xerv-0-copy', labels: ours, isDeleted: false },
  { name: 'old-data-xerv-0', labels: ours, isDeleted: false },
  { name: 'xerv-data', labels: ours, isDeleted: false },
  { name: 'xerv-data', labels: { ...ours, 'helm.sh/chart': 'xerv-0.8.0' }, isDeleted: false },
  { name: 'xerv-data', labels: ours, release: 'other', isDeleted: false },
  { name: 'xerv-data', labels: {}, release: 'xerv', isDeleted: false },
  { name: 'xerv-data', labels: ours, release: 'xerv', isDeleted: true },
])(
  '--delete-data deletes $name with $labels of $release: $isDeleted',
  async ({ name, labels, release, isDeleted }) => {
    const lab = await openLab(raft);
    addClaim(lab.api, name, labels, release ? { 'meta.helm.sh/release-name': release } : {});
    expect(await lab.run(erase)).toMatchObject({ code: 0 });
    expect(lab.api.names(claim)).toEqual(isDeleted ? [] : [name]);
  },
);

test('--delete-data spares the PVC that the values name', async () => {
  const lab = await openLab(raft, 'uninstall');
  const install = 'install --persistence --set persistence.existingClaim=data-xerv-1';
  expect(await lab.run(`${install} --confirm=xerv`)).toMatchObject({ code: 0 });
  await lab.run(erase);
  expect(lab.api.names(claim)).toEqual(['data-xerv-1']);
});

describe('while the data is being deleted', () => {
  test('a PVC that someone has made again stays', async () => {
    const { api, run } = await openLab(raft);
    api.before(/^DELETE .*data-xerv-1/, () => {
      api.remove(claim, 'data-xerv-1');
      addClaim(api, 'data-xerv-1');
    });
    expect(await run(erase)).toMatchObject({
      code: 4,
      text: expect.stringContaining('describe pvc data-xerv-1'),
    });
    expect(api.names(claim)).toEqual(['data-xerv-1']);
  });

  test.each([
    { late: 'data-xerv-2', stays: false },
    { late: 'data-xerv-2', newSet: 'other', stays: false },
    { late: 'data-xerv-2', newSet: 'xerv', stays: true },
    { late: 'data-xerv-2', refused: /^GET statefulsets$/, stays: true },
    { late: 'data-xerv-3', stays: true },
  ])(
    'the late PVC $late with $newSet and $refused stays: $stays',
    async ({ late, newSet, refused, stays }) => {
      const { api, run } = await openLab(raft);
      const set = structuredClone(api.find('StatefulSet', 'xerv'));
      set?.spec.volumeClaimTemplates.push({ metadata: { name: 'log' }, spec: {} });
      api.remove(claim, late);
      api.before(/^DELETE .*data-xerv-0/, () => {
        addClaim(api, late);
        if (newSet) api.put({ ...set, metadata: { name: newSet } });
        if (refused) api.refuse(refused);
      });
      expect(await run(erase)).toMatchObject({ code: stays ? 4 : 0 });
      expect(api.names(claim)).toEqual(stays ? [late] : []);
    },
  );

  test('Ctrl+C spares a late PVC', async () => {
    const { api, run, pressCtrlC } = await openLab(raft);
    api.remove(claim, 'data-xerv-2');
    api.before(/^DELETE .*data-xerv-0/, () => {
      addClaim(api, 'data-xerv-2');
      pressCtrlC();
    });
    expect(await run(erase)).toMatchObject({ code: 130 });
    expect(api.names(claim)).toEqual(['data-xerv-2']);
  });

  test('a PVC that another pod holds is not a success', async () => {
    const { api, run } = await openLab(raft);
    api.patch(claim, 'data-xerv-0', { metadata: { finalizers: ['kubernetes.io/pvc-protection'] } });
    for (const [name, pod] of Object.entries({ backup: 'xerv-0', bystander: 'xerv-1' }))
      api.put({ kind: 'Pod', metadata: { name }, spec: api.find('Pod', pod)?.spec });
    const { code, text } = await run(erase);
    expect([code, text]).toEqual([4, expect.stringContaining('mounts it. backup does.')]);
  });
});

test.each<{ trouble: string; arrange: (lab: Lab) => unknown; code: number }>([
  { trouble: 'helm fails', arrange: ({ api }) => api.refuse(/^helm/), code: 4 },
  {
    trouble: 'a pod does not stop',
    arrange: ({ api }) => api.patch('Pod', 'xerv-0', { workload: null }),
    code: 4,
  },
  {
    trouble: 'the user presses Ctrl+C',
    arrange: (lab) => lab.api.before(/^helm/, lab.pressCtrlC),
    code: 130,
  },
  {
    trouble: 'the user may not delete PVCs',
    arrange: ({ api }) => api.refuse(/^DELETE persistent/),
    code: 3,
  },
  {
    trouble: 'the PVCs cannot be read',
    arrange: ({ api }) => api.refuse(/^GET persistent/),
    code: 3,
  },
  { trouble: 'XERV runs without a record', arrange: ({ api }) => loseRecord(api), code: 3 },
  {
    trouble: 'a colleague upgrades meanwhile',
    arrange: ({ api }) => api.before(/^DELETE persistent/, () => upgradeAsColleague(api)),
    code: 3,
  },
])('no volume is deleted if $trouble', async ({ arrange, code }) => {
  const lab = await openLab(raft);
  arrange(lab);
  const result = await lab.run(erase);
  expect([result.code, lab.api.names(claim)], result.text).toEqual([code, volumes]);
  if (code === 3) expect(result.writes).toEqual([]);
});

test('the review of an uninstall needs the right to delete PVCs only for the data', async () => {
  const { api, run } = await openLab(raft);
  api.refuse(/^DELETE persistent/);
  expect(await run(`${erase} --dry-run`)).toMatchObject({ code: 3 });
  expect(await run('uninstall --yes')).toMatchObject({ code: 0 });
});

describe('a PVC that the chart does not protect', () => {
  async function openOldRelease() {
    const lab = await openLab('install --persistence');
    editRecord(lab.api, 1, (record) => {
      record.manifest = record.manifest.replace(/^.*resource-policy.*\n/m, '');
    });
    lab.api.patch(claim, 'xerv-data', {
      metadata: { annotations: { 'helm.sh/resource-policy': null } },
    });
    return lab;
  }

  test.each([
    { line: 'uninstall --yes', isRefused: false, code: 0, stay: ['xerv-data'] },
    { line: 'uninstall --yes', isRefused: true, code: 3, stay: ['xerv-data'] },
    { line: erase, isRefused: true, code: 0, stay: [] },
  ])('$line leaves $stay (patch refused: $isRefused)', async ({ line, isRefused, code, stay }) => {
    const { api, run } = await openOldRelease();
    if (isRefused) api.refuse(/^PATCH persistent/);
    expect(await run(line)).toMatchObject({ code });
    expect(api.names(claim)).toEqual(stay);
  });

  test('is marked before an upgrade drops it', async () => {
    const { writes } = await (await openOldRelease()).run(
      'upgrade --no-persistence --confirm=xerv:data',
    );
    expect(writes.slice(0, 3)).toEqual([
      'PATCH persistentvolumeclaims/xerv-data',
      'PATCH secrets/xerv-api-key',
      'helm upgrade xerv',
    ]);
  });
});

const withoutClaims = (writes: string[]) =>
  writes.filter((write) => !write.startsWith('PATCH persistentvolumeclaims'));

test.each([
  { line: 'uninstall --yes', letsGo: true, runsHelm: true },
  { line: 'uninstall --yes', letsGo: false, runsHelm: false },
  { line: erase, letsGo: false, runsHelm: true },
])(
  '$line waits until the StatefulSet lets go of its PVCs ($letsGo)',
  async ({ line, letsGo, runsHelm }) => {
    const { api, run } = await openLab(raft);
    const own = (...kinds: string[]) =>
      api.patch(claim, 'data-xerv-0', {
        metadata: {
          ownerReferences: kinds.map((kind) => ({
            apiVersion: 'apps/v1',
            kind,
            name: 'xerv',
            uid: kind,
          })),
        },
      });
    own('StatefulSet', 'Backup');
    if (letsGo) api.before(/^PATCH statefulsets\//, () => own('Backup'));
    else api.refuse(/^PATCH persistentvolumeclaims/);
    const { writes } = await run(line);
    expect(withoutClaims(writes).slice(0, 2)).toEqual([
      'PATCH statefulsets/xerv',
      ...(runsHelm ? ['helm uninstall xerv'] : []),
    ]);
  },
);

test('an uninstall patches no StatefulSet that keeps its PVCs anyway', async () => {
  const { writes } = await (await openLab(raft)).run('uninstall --yes');
  expect(withoutClaims(writes)).toEqual([
    'helm uninstall xerv',
    'DELETE secrets/create-xerv-deploy.last-deploy.xerv',
    'DELETE secrets/xerv-api-key',
  ]);
});

describe('a posted pipeline', () => {
  test.each([
    ['upgrade --log-level warn', '--confirm=xerv:pipelines'],
    ['uninstall', '--confirm=xerv'],
  ])('that XERV does not return is lost by %s only with %s', async (line, consent) => {
    const { api, run } = await openLab(raft);
    postPipeline(api, 'xerv-0', 'Order Processing');
    const refused = await run(`${line} --yes`);
    expect(refused).toMatchObject({ code: 2, writes: [] });
    expect(refused.stderr).toMatch(/loses pipeline Order Processing@v1/);
    expect(refused.stderr).toContain(`${consent};`);
    expect(await run(`${line} ${consent}`)).toMatchObject({ code: 0 });
  });

  test('returns after an upgrade', async () => {
    const { api, run } = await openLab(raft);
    postPipeline(api);
    expect((await run('upgrade --log-level warn --yes')).text).toContain('hello@v1');
    const { body } = xervIn(api, 'xerv-0').answer({ method: 'GET', url: '/api/v1/pipelines' }, '');
    expect(body).toMatchObject({ count: 1 });
  });

  test.each([
    { line: 'uninstall --yes', files: 2 },
    { line: erase, files: 0 },
  ])('gets a warning from $line, which saves $files files', async ({ line, files }) => {
    const { api, run, directory } = await openLab(raft);
    postPipeline(api);
    const { stdout } = await run(`${line} -o json`);
    expect(stdout).toMatch(/"target".*\n.*"warning".*hello@v1.*\n.*"uninstall-plan"/);
    const saved = [
      /hello[^"]*\.yaml/.test(stdout),
      (await readdir(directory, { recursive: true })).some((name) => name.endsWith('-kept.yaml')),
    ];
    expect(saved.filter(Boolean)).toHaveLength(files);
  });
});
