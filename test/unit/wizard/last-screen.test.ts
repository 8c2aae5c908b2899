import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';

const here = '--context lab';
const unnoted = 'Could not note XERV 0.1.0 on the volumes.';

/** Uninstalls in the wizard, which cannot annotate the volumes. */
async function uninstallUnnoted({ helmFails = false } = {}) {
  const { api, wizard } = await openLab(raft);
  api.refuse(
    helmFails ? /^PATCH persistentvolumeclaims|^helm uninstall/ : /^PATCH persistentvolumeclaims/,
  );
  const keys = ['Uninstall', 'enter', 'y', 'esc', 'esc'];
  return wizard(() => keys.shift(), here);
}

test('a success keeps the warnings of its change', async () => {
  expect(await uninstallUnnoted()).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`! ${unnoted}`),
  });
});

test('a failure keeps them on its screen, on the home screen and at the end', async () => {
  const { screens, last, stdout } = await uninstallUnnoted({ helmFails: true });
  expect(screens.at(-2)?.text).toContain(unnoted);
  expect(last?.panel?.notes).toContainEqual({
    sign: 'warning',
    text: expect.stringContaining(unnoted),
  });
  expect(stdout).toContain(unnoted);
});

test('a warning about files outlasts a later change', async () => {
  const { api, wizard } = await openLab(raft);
  postPipeline(api);
  api.refuse(/^POST secrets\/.*pipelines/);
  const { screens, stdout } = await wizard(['Restart', 'y', 'Uninstall', 'enter', 'y'], here);
  const warning = 'Delete them when XERV has them again';
  expect(JSON.stringify(screens[2]?.panel?.notes)).toContain(warning);
  expect(stdout.split(warning), stdout).toHaveLength(2);
});

test('an outage that has passed is not kept', async () => {
  const { api, wizard, waited } = await openLab(raft);
  api.onRequest = () => api.writes.length > 0 && waited() < 30 && 'cut';
  const { code, stdout } = await wizard(['Uninstall', 'enter', 'y'], here);
  expect([code, waited() >= 30]).toEqual([0, true]);
  expect(stdout).not.toContain('not answering');
});

test('the last screen says that the autoscaler adds pods', async () => {
  const { api, wizard } = await openLabWithAddOns();
  // The API server dates each write, which shows that the autoscaler is new.
  api.onRequest = () => {
    for (const { metadata } of api.all('HorizontalPodAutoscaler'))
      metadata.managedFields = [{ manager: 'helm', time: new Date().toISOString() }];
  };
  const flags = '--backend redis --redis-url redis://cache.test --autoscaling hpa --min-replicas 3';
  const { stdout } = await wizard(({ verb }) => (verb ? 'y' : 'tab'), `${here} ${flags}`);
  expect(stdout).toMatch(/1 of 1 ready.*the HorizontalPodAutoscaler raises it to 3/s);
});

/** Presses the keys, and runs each function on the screen of the key that follows it. */
function walk({ wizard }: Lab, steps: (string | (() => void))[], flags = '') {
  const press = (): string | undefined => {
    const step = steps.shift();
    if (typeof step !== 'function') return step;
    step();
    return press();
  };
  return wizard(press, `${here} ${flags}`);
}

async function openWithFile(text = 'podLabels: {team: shop}') {
  const lab = await openLab();
  const save = (content: string) => writeFileSync(join(lab.directory, 'prod.yaml'), content);
  save(text);
  await lab.run('install -f prod.yaml --yes');
  return { ...lab, save };
}

const applyFlags = ['Review my changes', 'y'];
const rollBack = ['Roll back', 'enter', 'y'];
const upgrade = (version: string) => ['Upgrade', version, 'y'];

test('after a rollback, the last screen asks only for the lines that still differ', async () => {
  const lab = await openWithFile();
  let requests = 0;
  const countRequests = () => {
    lab.api.onRequest = () => void requests++;
  };
  const steps = [...applyFlags, ...upgrade('0.1.2'), ...rollBack, 'esc', countRequests, 'Quit'];
  const { stdout } = await walk(lab, steps, '--log-level warn');

  expect(stdout).toContain('✓ Upgraded to 0.1.2.\n');
  expect(stdout.match(/XERV is running|prod.yaml lacks|: warn|tag:/g)).toEqual([
    'XERV is running',
    'prod.yaml lacks',
    ': warn',
  ]);
  expect(requests).toBe(0);
});

test('lines that the user has copied are not asked for, even after Ctrl+C', async () => {
  const lab = await openWithFile();
  const copy = () => lab.save('image: {tag: 0.1.2}');
  const { stdout } = await walk(
    lab,
    [...applyFlags, copy],
    '--xerv-version 0.1.2 --log-level warn',
  );
  expect(stdout).toMatch(/prod.yaml lacks this change.*: warn/s);
  expect(stdout).not.toContain('tag:');
});

test('the last screen never asks for a version that failed', { tags: 'slow' }, async () => {
  const lab = await openWithFile();
  // Without a trial pod, the failure reaches the release.
  lab.api.refuse(/^POST pods/);
  const failing = ['Upgrade', 'Another version…', '0.1.2-unpullable', 'y'];
  const steps = [...upgrade('0.1.1'), ...failing, 'esc', 'esc'];
  const { code, stdout } = await walk(lab, steps);
  expect([code, stdout.match(/^ +tag: .*/gm)]).toEqual([4, ['      tag: 0.1.1']]);
});

test('outside the folder of the files, an undone change needs no reminder', async () => {
  const lab = await openWithFile();
  lab.moveTo(lab.env.HOME ?? '');
  const { stdout } = await walk(lab, [...upgrade('0.1.2'), ...rollBack, 'esc']);
  expect(stdout).toContain('Back on 0.1.0');
  expect(stdout).not.toContain('prod.yaml');
});

test('a file that a reset has left behind gets no edit', async () => {
  const { run, wizard, moveTo, env } = await openWithFile();
  const { text } = await run('upgrade xerv xerv/xerv --set image.tag=0.1.2 --reset-values --yes');
  expect(text).toContain('XERV is running');
  expect(text).not.toMatch(/lacks this change|Remove podLabels/);

  moveTo(env.HOME ?? '');
  expect(JSON.stringify((await wizard([], here)).last?.panel?.notes)).not.toContain('podLabels');
});

test.each([
  { home: 'still shows', replicas: 1, isCut: false, isKept: true },
  { home: 'has dropped', replicas: 3, isCut: false, isKept: false },
  { home: 'cannot check', replicas: 1, isCut: true, isKept: true },
])(
  'a warning that the home screen $home is kept: $isKept',
  { tags: 'slow' },
  async ({ replicas, isCut, isKept }) => {
    const lab = await openLabWithAddOns();
    await lab.run(
      'install --yes --backend redis --redis-url redis://cache.test --autoscaling hpa --min-replicas 3',
    );
    const act = () => {
      for (const { spec } of lab.api.all('Deployment')) Object.assign(spec ?? {}, { replicas });
      lab.api.onRequest = () => isCut && 'cut';
    };
    const { stdout } = await walk(lab, ['Restart', 'y', act, 'wait', 'esc']);
    expect(stdout).toContain('Restarted the pods.');
    expect(stdout.match(/below the minimum/g) ?? []).toHaveLength(isKept ? 2 : 0);
  },
);

const fiveMembers = 'install --backend raft --replicas 5';
const deletion = /back them up first.*delete pvc data-xerv-3 data-xerv-4\n/s;

test.each([
  ['--replicas 3 --yes', true],
  ['--replicas 0 --yes', false],
  ['--replicas 3 --set storage.retentionPolicy.whenScaled=Delete --confirm=xerv:data', false],
])(
  'after upgrade %s, the outcome names unused PVCs: %s',
  { tags: 'slow' },
  async (flags, isNamed) => {
    const { run } = await openLab(fiveMembers);
    const { code, stdout } = await run(`upgrade ${flags}`);
    expect([code, stdout.includes('no longer uses PVC'), deletion.test(stdout)]).toEqual([
      0,
      isNamed,
      isNamed,
    ]);
  },
);

test.each([
  { later: ['Restart', 'y'], ends: 'Restarted', isNamed: true },
  { later: rollBack, ends: 'is restored', isNamed: false },
  { later: ['Uninstall', 'enter', 'y'], ends: 'is removed', isNamed: false },
])(
  'after $later.0, the last screen names them: $isNamed',
  { tags: 'slow' },
  async ({ later, ends, isNamed }) => {
    const lab = await openLab(fiveMembers);
    const { stdout } = await walk(lab, [...applyFlags, ...later, 'esc'], '--replicas 3');
    expect(stdout).toContain('✓ Scaled to 3 replicas.\n');
    expect(stdout).toContain(ends);
    expect(deletion.test(stdout), stdout).toBe(isNamed);
  },
);

test('the last screen leaves out a PVC that the user has deleted meanwhile', async () => {
  const lab = await openLab(fiveMembers);
  const deleteOne = () =>
    lab.api.load(lab.api.objects.filter(({ metadata }) => metadata.name !== 'data-xerv-3'));
  const { stdout } = await walk(lab, [...applyFlags, deleteOne, 'wait', 'esc'], '--replicas 3');
  expect(stdout).toContain('delete pvc data-xerv-4\n');
});
