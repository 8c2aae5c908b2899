import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as z from 'zod/mini';
import { applyRelease } from '../../../../src/apply/apply.ts';
import { concluded, type SteppedChange } from '../../../../src/apply/steps/step.ts';
import { trialStep } from '../../../../src/apply/trial/trial.ts';
import { makeTrialPod, type Trial, trialForms } from '../../../../src/apply/trial/trial-pod.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { podTemplate } from '../../../../src/cluster/objects/pods.ts';
import { createWrites, noteApiWrites } from '../../../../src/cluster/writes.ts';
import { concludeDone } from '../../../../src/release/outcome.ts';
import type { ReleaseWriter } from '../../../../src/release/types.ts';
import { SecretMaterial } from '../../../../src/values/secret-material.ts';
import { printed } from '../../../support/printed.ts';
import { outcomeOf, run } from '../../../support/release.ts';
import { runCommand } from '../../../support/run-command.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const trial: Trial = {
  template: z.parse(podTemplate, {
    spec: {
      containers: [
        { name: 'xerv', image: 'registry.example/xerv:2' },
        { name: 'auth', image: 'registry.example/haproxy:3', env: [{ name: 'API_KEY' }] },
        { name: 'own', image: 'registry.example/own:4' },
      ],
    },
  }),
  selectedLabels: [],
  newImages: ['xerv', 'auth', 'own'],
  exposedPod: 'xerv-0',
  hasNewPipeline: true,
  nodeName: 'node-1',
};

const ended = (exitCode: number, message = '') => ({ terminated: { exitCode, message } });
const waiting = (reason: string, message = '') => ({ waiting: { reason, message } });

/** The status of a pod whose containers succeed, unless they are named. */
function statusOf(phase: string, states: Readonly<Record<string, object>> = {}) {
  const all = { xerv: ended(0), validate: ended(0), auth: ended(0), own: ended(128), ...states };
  return {
    phase,
    containerStatuses: Object.entries(all).map(([name, state]) => ({ name, state })),
  };
}

async function* concludeUpgrade() {
  return concluded(yield* concludeDone({ message: 'It went on.', state: '' }));
}

/**
 * Runs an upgrade whose trial pod has this status. The step after the trial ends the upgrade.
 * @param status it may depend on whether the pod names its node, and on the time
 * @param meanwhile what happens while the trial runs
 */
async function upgrade(
  status: object | ((isPinned: boolean, seconds: number) => object),
  meanwhile?: 'another revision' | 'Ctrl+C',
) {
  const cancel = new AbortController();
  const live = { revision: 1, status: 'deployed' };
  let newest = live;
  let pod: { spec?: { nodeName?: string } } = {};
  let time = 0;
  const marks: string[] = [];
  const transport = fakeTransport(({ method, path, body }) => {
    if (method === 'POST') pod = JSON.parse(String(body));
    if (meanwhile === 'another revision') newest = { ...live, revision: 2 };
    if (meanwhile === 'Ctrl+C') cancel.abort();
    const seen =
      typeof status === 'function' ? status(pod.spec?.nodeName !== undefined, time / 1000) : status;
    return { json: path.includes('/events') ? { items: [] } : { ...pod, status: seen } };
  });
  const writes = createWrites();
  const deps = {
    api: noteApiWrites(createApi(transport, 1_000), writes),
    writes,
    releases: {
      history: async () => ({ ok: true, value: { newest } }),
      mark: async ({ revision }: typeof live, mark: string) => marks.push(`${revision} ${mark}`),
    },
    now: () => time,
    sleep: async (milliseconds: number) => {
      time += milliseconds;
    },
    access: {},
  } as unknown as ReleaseWriter;
  const change = {
    action: 'upgrade',
    target: { release: 'xerv', namespace: 'xerv', context: 'lab' },
    live,
    values: { extraContainers: [{ name: 'own', image: 'registry.example/own:4' }] },
    secrets: [{ pending: { material: new SecretMaterial('open-sesame') } }],
    manifest: new Manifest(''),
    steps: [trialStep(trial), { name: 'next', run: concludeUpgrade }],
    notes: {},
    chart: {},
  } as unknown as SteppedChange;
  const { events, result } = await run(applyRelease(deps, change, cancel.signal));
  const count = (wanted: string) =>
    transport.requests.filter(({ method }) => method === wanted).length;
  expect(count('DELETE')).toBe(count('POST'));
  const notices = events.flatMap((event) => (event.type === 'notice' ? event.message : []));
  return {
    code: result.exitCode,
    outcome: outcomeOf(events),
    notices,
    marks,
    hasTick: events.some((event) => event.type === 'step' && event.state === 'done'),
    seconds: time / 1000,
  };
}

test.each([
  ['has ended', statusOf('Failed')],
  [
    'cannot be created',
    statusOf('Pending', { own: waiting('CreateContainerError', 'no such file') }),
  ],
  ['must not run as root', statusOf('Pending', { own: waiting('CreateContainerConfigError') })],
])('the trial passes once the user’s image is pulled, and its container %s', async (_, status) => {
  expect(await upgrade(status)).toMatchObject({ code: 0, notices: [], marks: [], hasTick: true });
});

test('if the node is full, the scheduler chooses another one', async () => {
  const missing = statusOf('Pending', { xerv: waiting('ErrImagePull', 'not found') });
  const full = { phase: 'Failed', reason: 'OutOfpods' };
  expect(await upgrade((isPinned) => (isPinned ? full : missing))).toMatchObject({ code: 4 });
});

test.each([
  [
    'the image is for another architecture',
    statusOf('Failed', { xerv: ended(1, 'exec /bin/xerv: exec format error'), validate: ended(1) }),
    /is not built for this node’s architecture.*--image REPOSITORY:TAG/,
  ],
  [
    'crun finds the image to be for another architecture',
    statusOf('Failed', {
      xerv: ended(1, 'exec container process `/bin/xerv`: Exec format error'),
      validate: ended(1),
    }),
    /is not built for this node’s architecture/,
  ],
  [
    'the proxy’s image is missing',
    statusOf('Pending', { auth: waiting('ErrImagePull', 'not found') }),
    /no image registry.example\/haproxy:3.*--set auth.image=REPOSITORY:TAG/,
  ],
  [
    'a sidecar’s image is missing',
    statusOf('Pending', { own: waiting('ErrImagePull', 'not found') }),
    /no image registry.example\/own:4/,
  ],
  [
    'the registry stays out of reach',
    statusOf('Pending', { xerv: waiting('ErrImagePull', 'dial tcp: i/o timeout') }),
    /cannot reach the registry registry.example/,
  ],
  [
    'xerv validate exits with 1',
    statusOf('Failed', {
      validate: ended(1, '✓ YAML is valid\n✗ Schema failed:\n  - no node b\n'),
    }),
    /XERV rejected the pipeline: no node b/,
  ],
])('the trial fails if %s', async (_, status, cause) => {
  const { code, outcome, marks } = await upgrade(status);
  const [{ message = '', next = '' } = {}] = outcome.diagnoses;
  expect(printed(`${message} ${next}`).replaceAll('\n', ' ')).toMatch(cause);
  expect([code, outcome.untouched, marks]).toEqual([4, true, ['1 untouched']]);
});

test.each([
  ['xerv validate exits with 2', statusOf('Failed', { validate: ended(2) }), 'exited with 2'],
  [
    'XERV exits with 1 whatever it is asked',
    statusOf('Failed', { xerv: ended(1), validate: ended(1) }),
    'container xerv exited with 1',
  ],
  [
    'XERV logs in colour as it exits',
    statusOf('Failed', {
      xerv: { terminated: { exitCode: 1, message: '\u001b[32m INFO\u001b[0m Starting' } },
    }),
    'exited with 1: INFO Starting',
  ],
  ['no node has room', { phase: 'Failed', reason: 'OutOfcpu' }, 'its pod ended (OutOfcpu)'],
  [
    'only a container of a webhook cannot be pulled',
    statusOf('Pending', {
      xerv: waiting('PodInitializing'),
      agent: waiting('ErrImagePull', 'not found'),
    }),
    'no answer after 60 s',
  ],
  [
    'the pull takes long',
    statusOf('Pending', { xerv: waiting('ContainerCreating') }),
    'no answer after 60 s (image and volumes being prepared)',
  ],
])('the upgrade continues with a note if %s', async (_, status, note) => {
  const { code, notices, hasTick, seconds } = await upgrade(status);
  expect([code, notices, hasTick]).toEqual([0, [expect.stringContaining(note)], false]);
  expect(seconds).toBeLessThanOrEqual(60);
});

const busy = statusOf('Pending', { xerv: waiting('ErrImagePull', '503 Service Unavailable') });
const pulling = statusOf('Pending', { xerv: waiting('ContainerCreating') });

test.each([
  { when: 'the image arrives', later: statusOf('Succeeded'), code: 0, seconds: 120 },
  { when: 'the registry stays down', later: busy, code: 4, seconds: 300 },
  { when: 'a retry hangs', later: pulling, code: 4, seconds: 300 },
  { when: 'the pod ends', later: { phase: 'Failed', reason: 'Evicted' }, code: 4, seconds: 120 },
])(
  'a failed pull extends the trial, which exits with $code if $when',
  { tags: 'slow' },
  async ({ later, code, seconds }) => {
    const result = await upgrade((_, time) => (time < 120 ? busy : later));

    expect(result).toMatchObject({ code, seconds, hasTick: code === 0 });
    expect(result.notices[1]).toMatch(/503 Service Unavailable.*5 minutes.*cancels the upgrade/s);
  },
);

test('a pull that fails just before the trial’s end still stops the upgrade', async () => {
  const result = await upgrade((_, time) => (time < 55 ? pulling : busy));

  expect(result).toMatchObject({ code: 4, seconds: 355 });
});

test('a revision that someone made during the trial stops the upgrade, and is protected', async () => {
  const { code, outcome, marks } = await upgrade(statusOf('Succeeded'), 'another revision');
  expect(outcome.problems[0]?.message).toContain('was changed in the meantime');
  expect(outcome.state).not.toContain('at revision 1');
  expect([code, marks]).toEqual([4, ['2 untouched']]);
});

test.each([1, 2])(
  'a password stays masked if xerv validate prints it and exits with %i',
  async (code) => {
    const output = JSON.stringify(
      await upgrade(statusOf('Failed', { validate: ended(code, '✗ no node open-sesame') })),
    );
    expect(output).toContain('no node');
    expectNoSecret(output, 'open-sesame');
  },
);

test('Ctrl+C deletes the pod', async () => {
  expect(await upgrade(statusOf('Pending'), 'Ctrl+C')).toMatchObject({
    code: 130,
    marks: [],
    hasTick: false,
  });
});

test.skipIf(process.platform === 'win32')(
  'the script masks the value that XERV quotes, and keeps its exit code',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'xerv-trial-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const answer = 'triggers: invalid type: string "hunter2", expected a sequence';
    await writeFile(join(folder, 'xerv'), `#!/bin/sh\necho '${answer}'\nexit 1`, { mode: 0o755 });
    const [, validate] = makeTrialPod('xerv', trial, trialForms[0]).spec.containers as {
      command: string[];
    }[];
    const args = (validate?.command ?? []).map((one) => one.replace('/dev/termination-log', 'log'));

    const env = { PATH: `${folder}:${process.env.PATH}` };
    const result = await runCommand('/bin/sh', args.slice(1), { cwd: folder, env });

    const masked = 'triggers: invalid type: string, expected a sequence\n';
    expect(result).toMatchObject({ code: 1, stdout: masked });
    expect(await readFile(join(folder, 'log'), 'utf8')).toBe(masked);
  },
);
