import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Stored } from '../../support/memory/api.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const upgrade = 'upgrade -f mine.yaml --yes';
const sidecar =
  'podLabels: {team: flows}\nextraContainers:\n  - {name: shipper, image: own/shipper:1}\n';

/** The sidecar's restarts after some seconds, and whether it is down then. */
type Course = (seconds: number) => {
  readonly restarts: number;
  readonly isDown?: boolean;
  readonly exitCode?: number;
};

const steady: Course = () => ({ restarts: 0 });
const recovers: Course = (seconds) => ({ restarts: Math.min(2, Math.floor(seconds / 4)) });
const isNeverSeenDown: Course = (seconds) => ({ restarts: Math.floor(seconds / 6) });
const keepsDying: Course = (seconds) => ({ restarts: 2, isDown: seconds > 3 });

/** Lets each container named `shipper` take a course. The workload's status stays ready throughout. */
async function openWith(course: Course): Promise<Lab> {
  const lab = await openLab('install');
  await writeFile(join(lab.directory, 'mine.yaml'), sidecar);
  lab.api.onRequest = () => {
    const { restarts, isDown, exitCode = 1 } = course(lab.waited());
    const at = new Date(Date.now() + lab.waited() * 1000).toISOString();
    const terminated = { exitCode, startedAt: at, finishedAt: at };
    const statuses = lab.api.all('Pod').filter(({ spec }) => spec.restartPolicy !== 'Never');
    for (const status of statuses.flatMap((pod): Stored[] => pod.status.containerStatuses))
      if (status.name === 'shipper')
        Object.assign(status, {
          restartCount: restarts,
          ready: !isDown,
          state: isDown ? { terminated } : { running: { startedAt: at } },
          lastState: restarts > 0 ? { terminated } : {},
        });
  };
  return lab;
}

test('a new sidecar must run for 15 seconds, and a command that keeps its pod does not wait again', async () => {
  const lab = await openWith(steady);

  const startedAt = Date.now();
  const { code, text } = await lab.run(upgrade);
  expect(code).toBe(0);
  expect(text).toContain('Waiting for container shipper to stay up for 15 s.');
  // The lab's clock skips the pauses, but real time passes on it, too.
  expect(lab.waited() + (Date.now() - startedAt) / 1000).toBeGreaterThanOrEqual(15);

  expect(await lab.run(upgrade)).toMatchObject({ code: 0 });
  expect(lab.waited()).toBeLessThan(1);
});

test('a sidecar that recovers is a success, and the outcome names its restarts', async () => {
  const { code, text } = await (await openWith(recovers)).run(upgrade);
  expect(code).toBe(0);
  expect(text).toContain('1 of 1 ready, after 2 restarts of container shipper');
});

test.each([
  { course: steady, code: 0 },
  { course: recovers, code: 4 },
])('the time limit ends the wait with $code', slow, async ({ course, code }) => {
  const lab = await openWith(course);
  expect(await lab.run(`${upgrade} --timeout 11s`)).toMatchObject({ code });
});

test('after the time limit, the first line names the container', slow, async () => {
  const { text } = await (await openWith(recovers)).run(`${upgrade} --timeout 11s`);
  expect(text).toMatch(/did not finish within 11 s: .*ontainer shipper /);
});

test('standard error names the value', slow, async () => {
  const lab = await openWith(keepsDying);
  const { stderr } = await lab.run(upgrade);
  expect(stderr).toContain('extraContainers[0] (mine.yaml, line 3)');
});

test('the wizard’s failure screen has the advice that no option carries out', slow, async () => {
  const lab = await openWith(() => ({ restarts: 2, isDown: true, exitCode: 0 }));
  const edit = '--set extraContainers[0].name=shipper,extraContainers[0].image=own/shipper:1';
  const { last } = await lab.wizard(['Review my changes', 'y'], `--context lab ${edit}`);
  expect(last?.text).toMatch(/Check the value extraContainers\[0\].*belongs in initContainers/s);
});

test('a sidecar that keeps ending fails the change, and status and a second run agree', async () => {
  const lab = await openWith(isNeverSeenDown);

  const failed = await lab.run(`${upgrade} -o json`);
  expect(failed.code).toBe(4);
  expect(JSON.parse(failed.stdout.trim().split('\n').at(-1) ?? '').diagnoses).toMatchObject([
    { cause: 'crash-loop', values: [{ path: 'extraContainers[0]', source: 'mine.yaml, line 3' }] },
  ]);

  const again = await openWith((seconds) => ({ restarts: 2 + Math.floor(seconds / 6) }));
  again.api.objects = lab.api.objects;
  const status = await again.run('status');
  expect(status.code).toBe(1);
  expect(status.text).toContain('Check the value extraContainers[0].');
  expect(await again.run(upgrade)).toMatchObject({ code: 3, writes: [] });
});

test('--rollback-on-failure undoes a sidecar that keeps dying, and repeats the value at the end', async () => {
  const { code, text } = await (await openWith(keepsDying)).run(`${upgrade} --rollback-on-failure`);
  expect(code).toBe(4);
  expect(text).toMatch(/olled back[\s\S]*Cause: .*\n.*extraContainers\[0\] \(mine\.yaml, line 3\)/);
});

test.each([
  { when: 'a failure', flags: '' },
  { when: 'an automatic rollback', flags: ' --rollback-on-failure' },
])('after $when, every named line is that of the file as it stands', slow, async ({ flags }) => {
  const lab = await openWith(keepsDying);
  const file = join(lab.directory, 'xerv-values.yaml');
  await writeFile(file, sidecar);

  const { text } = await lab.run(`upgrade -f xerv-values.yaml --yes${flags}`);

  const lines = (await readFile(file, 'utf8')).split('\n');
  const line = lines.findIndex((one) => one.includes('name: shipper')) + 1;
  expect(new Set(text.match(/yaml, line \d+/g))).toEqual(new Set([`yaml, line ${line}`]));
});

test.each([
  ['{name: shipper, image: own/shipper:2}', ['xerv', 'auth', 'own/shipper:2']],
  ['', ['xerv', 'auth']],
])('the wizard edits the value that has failed: "%s"', slow, async (typed, expected) => {
  const lab = await openWith(keepsDying);
  await lab.run(upgrade);
  const failure = await lab.wizard(['Correct the values', typed, 'y'], '--context lab');

  const [home, field] = failure.screens;
  expect(home?.panel?.notes.map(({ text }) => text)).toContain(
    'Check the value extraContainers[0].',
  );
  expect(field).toMatchObject({
    title: 'Edit extraContainers[0]',
    value: expect.stringContaining('shipper:1'),
  });
  const { containers } = lab.api.find('Deployment', 'xerv')?.spec.template.spec ?? {};
  expect(containers.map(({ name, image }: Stored) => (name === 'shipper' ? image : name))).toEqual(
    expected,
  );
});

test('logs names the init container at which a pod waits', async () => {
  const { api, run } = await openLab('install');
  const [pod = {}] = api.all('Pod');
  pod.spec.initContainers = [{ name: 'seed' }];
  pod.status = {
    phase: 'Pending',
    initContainerStatuses: [{ name: 'seed', state: { running: {} } }],
  };

  expect((await run('logs')).text).toMatch(
    /waits for init container seed.* logs (-c|--container) seed/,
  );
});

test.each([
  { when: 'a minute ago', minutes: 1, replicas: 1, isBlamed: true },
  { when: 'an hour ago', minutes: 60, replicas: 1, isBlamed: false },
  { when: 'before a scale to zero', minutes: 1, replicas: 0, isBlamed: false },
])('status blames a sysctl that a node refused $when: $isBlamed', async (row) => {
  const { api, run } = await openLab('install');
  const [pod = {}] = api.all('Pod');
  pod.metadata.creationTimestamp = new Date(Date.now() - row.minutes * 60_000).toISOString();
  pod.status = { phase: 'Failed', reason: 'SysctlForbidden' };
  const deployment = api.find('Deployment', 'xerv') ?? {};
  deployment.spec.replicas = row.replicas;
  deployment.status = { observedGeneration: deployment.metadata.generation };

  const { text } = await run('status');
  expect(text.includes('is forbidden'), text).toBe(row.isBlamed);
});
