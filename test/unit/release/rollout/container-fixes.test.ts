import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { pod as podSchema } from '../../../../src/cluster/objects/objects.ts';
import { lacksDefaultImage } from '../../../../src/release/rollout/causes/image.ts';
import type { FailingValues } from '../../../../src/release/rollout/causes/possible-cause.ts';
import { unpack } from '../../../../src/shell/command.ts';
import { applySets, type SetExpression } from '../../../../src/values/set.ts';
import { changeValue } from '../../../../src/wizard/failure/change-value.ts';
import { recover } from '../../../../src/wizard/failure/failure-menu.ts';
import type { Failure } from '../../../../src/wizard/results.ts';
import { currentValues, withChoices } from '../../../../src/wizard/state.ts';
import type { ChoiceScreen, TextScreen, Ui } from '../../../../src/wizard/ui.ts';
import { diagnose } from '../../../support/diagnose.ts';
import { printed } from '../../../support/printed.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { makePod, makeSet, makeSnapshot } from '../../../support/snapshots.ts';
import { stateWith } from '../../../support/wizard-state.ts';

const named = (...names: string[]) => names.map((name) => ({ name, image: `own/${name}:1` }));
const template = {
  initContainers: [{ name: 'volume-permissions', image: 'own/xerv:1' }, ...named('prepare')],
  containers: [...named('xerv', 'first'), { name: 'second', image: 'ghcr.io/ml-rust/xerv:0.1.0' }],
};
const unpulled = { waiting: { reason: 'ErrImagePull', message: 'not found' } };
const killed = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
const rejected = { terminated: { exitCode: 1, message: 'Pipeline not loaded: "E801"' } };
const unwritable = {
  terminated: { exitCode: 1, message: 'Pipeline not loaded: E601: Permission denied' },
};

interface Situation {
  readonly isFirstInstall?: boolean;
  readonly labels?: object;
  readonly failing?: FailingValues;
  readonly flags?: Readonly<Record<string, readonly (string | boolean)[]>>;
}

/** Diagnoses a pod in which one container fails. A webhook has added `proxy` in front. */
function failureOf(name: string, state: object, situation: Situation = {}) {
  const { labels, failing, flags = {}, isFirstInstall = false } = situation;
  const { metadata } = makePod('xerv-0');
  const pod = z.parse(podSchema, {
    metadata: { ...metadata, labels: { ...metadata.labels, ...labels } },
    spec: { ...template, containers: [...named('proxy'), ...template.containers] },
    status: { phase: 'Pending', containerStatuses: [{ name, ready: false, state }] },
  });
  const live = makeSet({ spec: { template: { spec: template } } });
  const command = isFirstInstall ? 'install' : 'upgrade';
  const typed = () => ({ command, operands: [], flags: new Map(Object.entries(flags)) }) as never;
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined, typed };
  const [diagnosis] = diagnose(makeSnapshot({ live, pods: [pod] }), {
    target,
    now: 0,
    isFirstInstall,
    failing,
  });
  if (!diagnosis) throw new Error('nothing was found');
  return diagnosis;
}

test.each([
  ['xerv', unpulled, 'upgrade --image REPOSITORY:TAG'],
  ['volume-permissions', unpulled, 'upgrade --image REPOSITORY:TAG'],
  ['second', unpulled, 'extraContainers[1].image=REPOSITORY:TAG'],
  ['prepare', unpulled, 'initContainers[0].image=REPOSITORY:TAG'],
  ['proxy', unpulled, 'Set its image in podAnnotations'],
  ['volume-permissions', killed, '--set resources.limits.memory=SIZE'],
  ['first', killed, 'extraContainers[0].resources.limits.memory=SIZE'],
  ['prepare', killed, 'initContainers[0].resources.limits.memory=SIZE'],
  ['proxy', killed, 'Set its memory in podAnnotations'],
])('the fix for container %s names its own value: %#', (name, state, fix) => {
  const diagnosis = failureOf(name, state);
  expect(printed(diagnosis.next)).toContain(fix);
  expect(lacksDefaultImage(diagnosis)).toBe(false);
});

test.each([
  { registry: 'a new registry', before: '', after: 'own', isOffered: true },
  { registry: 'a registry that has worked', before: 'own', after: 'own', isOffered: false },
  { registry: 'no registry', before: undefined, after: '', isOffered: false },
  { registry: 'an injected image', name: 'proxy', before: '', after: 'own', isOffered: false },
])('a failed pull with $registry offers another registry: $isOffered', (row) => {
  const valuesWith = (imageRegistry?: string) => ({ global: { imageRegistry } });
  const ran = { revision: 1, values: valuesWith(row.before) };
  const failing = { values: valuesWith(row.after), ran } as FailingValues;
  const advice = printed(failureOf(row.name ?? 'xerv', unpulled, { failing }).next);
  expect(/--set global\.imageRegistry=REGISTRY/.test(advice)).toBe(row.isOffered);
});

test('the fix for a canary changes the canary', () => {
  const { next } = failureOf('xerv', unpulled, { labels: { 'xerv.io/track': 'canary' } });
  expect(printed(next)).toMatch(/canary\.image\.repository=REPOSITORY .*canary\.image\.tag=TAG /);
});

test.each([
  { 'set-json': [`extraContainers=${JSON.stringify(named('first', 'second'))}`] },
  {
    'set-string': ['first', 'second'].map(
      (name, index) =>
        `extraContainers[${index}].name=${name},extraContainers[${index}].image=own/${name}:1`,
    ),
  },
])('the fix keeps the rest of a typed list: %#', (flags) => {
  const args = unpack(failureOf('second', unpulled, { flags }).next).calls[0]?.args ?? [];
  const sets = args.flatMap((word, index) =>
    word.startsWith('--set') ? { kind: word.slice(2), expression: args[index + 1] } : [],
  );
  expect(applySets({}, sets as SetExpression[], String).values).toEqual({
    extraContainers: [...named('first'), { name: 'second', image: 'REPOSITORY:TAG' }],
  });
});

test('the fix repeats a change that is rolled back, and wins over its --set', () => {
  const flags = { set: ['image.tag=1'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unpulled, { flags }).next)).toMatch(
    /--set image\.tag=1 .*--set image\.tag=TAG .*--rollback-on-failure/,
  );
});

test('the fix for an unwritable volume repeats a change that is rolled back', () => {
  const flags = { pipeline: ['orders.yaml'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unwritable, { flags }).next)).toMatch(
    / upgrade --pipeline orders\.yaml .*--set volumePermissions\.enabled=true/s,
  );
});

test.each([unpulled, killed, unwritable])(
  'the fix installs again if the first install is removed: %#',
  (state) => {
    const flags = { 'rollback-on-failure': [true] };
    expect(printed(failureOf('xerv', state, { flags, isFirstInstall: true }).next)).toContain(
      'create-xerv-deploy install --rollback-on-failure',
    );
  },
);

test('the fix for a saved plan that is rolled back is a new plan', () => {
  const flags = { plan: ['prod.json'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unpulled, { flags }).next)).toContain(
    ' plan YOUR_FLAGS --image REPOSITORY:TAG --out prod.json ',
  );
});

const withPipeline = { flags: { pipeline: ['orders.yaml'] } };

test('a rejected pipeline names its file', () => {
  expect(printed(failureOf('xerv', rejected, withPipeline).next)).toMatch(
    /^Correct orders\.yaml, .* --pipeline orders\.yaml/,
  );
});

/** Chooses the first row of the failure's menu, and types the text if it is asked for one. */
async function chooseFirst(event: object, text = '', more: Partial<Failure> = {}) {
  const screens: ChoiceScreen[] = [];
  const ui = {
    ...followScript([]).ui,
    choose: async (screen: ChoiceScreen) => {
      screens.push(screen);
      return { kind: 'chosen', value: text ? screen.options[0]?.value : 'edit-nothing' };
    },
    type: async () => ({ kind: 'chosen', value: text }),
  } as Ui;
  const edits = { extraContainers: JSON.stringify(named('first', 'second')) };
  const result = await recover(withChoices(await stateWith(ui), { edits }), {
    outcome: { exitCode: 4 },
    event: { message: '', state: '', diagnoses: [], problems: [], ...event },
    ...more,
  } as never);
  return {
    labels: screens[0]?.options.map(({ label }) => label),
    lines: screens[0]?.lines?.map((line) => line.text),
    briefLines: screens[0]?.briefLines?.map((line) => line.text),
    containers: result.kind === 'edited' && currentValues(result.state).given.extraContainers,
  };
}

test.each([
  [unpulled, 'own/second:2', { image: 'own/second:2' }],
  [killed, '1Gi', { image: 'own/second:1', resources: { limits: { memory: '1Gi' } } }],
])('the wizard changes the container that failed: %#', async (state, text, changed) => {
  const { containers } = await chooseFirst({ diagnoses: [failureOf('second', state)] }, text);
  expect(containers).toEqual([...named('first'), { name: 'second', ...changed }]);
});

test('the menu offers only what fits the failure', async () => {
  const diagnoses = [failureOf('xerv', rejected, withPipeline)];
  const pipeline = await chooseFirst({ diagnoses, untouched: true });
  expect(pipeline.labels).toEqual(['Try again', 'Change a setting', 'Leave it as it is']);
  expect(pipeline.lines).toContain('Correct orders.yaml, then try again.');

  const injected = await chooseFirst({ diagnoses: [failureOf('proxy', unpulled)] });
  expect(injected.labels).toEqual([
    'Change a setting',
    'Try again',
    'Logs',
    'Uninstall',
    'Leave it as it is',
  ]);
  expect(injected.lines?.[2]).toContain('Set its image in podAnnotations');

  const uninstall = await chooseFirst({}, '', { isUninstall: true });
  expect(uninstall.labels).toEqual(['Try again', 'Leave it as it is']);
});

test('the wizard does not show a value that holds a password', async () => {
  const fields: TextScreen[] = [];
  const ui = {
    ...followScript([]).ui,
    type: async (field: TextScreen) => {
      fields.push(field);
      return { kind: 'back' };
    },
  } as Ui;
  const extraEnv = JSON.stringify([{ name: 'DB_PASSWORD', value: 'Hunter2Hunter2' }]);
  const state = withChoices(await stateWith(ui), { edits: { extraEnv } });

  await changeValue(state, { changes: [{ path: 'extraEnv' }] } as never);

  expect(fields).toMatchObject([{ title: 'Edit extraEnv', value: '' }]);
});

test.each([
  [{ image: { tag: '0.1.1' } }, true],
  [{ args: ['serve'] }, false],
])('another image is advised only if the image has changed: %j', (values, isAdvised) => {
  const container = { restartCount: 2, state: { terminated: { exitCode: 1 } } };
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const snapshot = makeSnapshot({ pods: [makePod('xerv-0', { container })] });
  const [diagnosis] = diagnose(snapshot, { target, now: 0, failing: { values } });
  expect(diagnosis?.next).toContain('Changes from the defaults: ');
  expect(diagnosis?.next.includes('another image')).toBe(isAdvised);
});

test('the failure’s screen does not repeat a file for each of its values', async () => {
  const at = (path: string, file: string, line: number) => {
    const name = `${file}, line ${line}`;
    return { path, source: name, sources: [{ name, file, line }] };
  };
  const changes = [at('args', 'a.yaml', 1), at('command', 'a.yaml', 2), at('server', 'b.yaml', 3)];
  const { lines } = await chooseFirst({ diagnoses: [{ changes, evidence: [], next: '' }] });
  expect(lines).toContain(
    'Changes from the defaults: args (a.yaml, line 1), command (line 2) and server (b.yaml, line 3).',
  );
});

test.each([
  { count: 3, end: /value2 \(--set\)\.$/ },
  { count: 60, end: / and \d+ more in the details\.$/ },
])('on a small screen, $count changes end in $end', async ({ count, end }) => {
  const changes = Array.from({ length: count }, (_, at) => ({
    path: `value${at}`,
    source: '--set',
  }));
  const screen = await chooseFirst({ diagnoses: [{ changes, evidence: [], next: '' }] });
  expect(screen.briefLines?.at(-1)).toMatch(end);
  expect(screen.lines?.at(-1)).toContain(`value${count - 1} `);
});
