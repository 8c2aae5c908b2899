import { expect, test, vi } from 'vitest';
import type { Diagnosis } from '../../../../src/release/events.ts';
import type { NamedValue } from '../../../../src/values/name-value.ts';
import { changeMemory } from '../../../../src/wizard/failure/change-container.ts';
import { changeValue } from '../../../../src/wizard/failure/change-value.ts';
import { recover } from '../../../../src/wizard/failure/failure-menu.ts';
import type { Failure } from '../../../../src/wizard/results.ts';
import { currentValues, withChoices } from '../../../../src/wizard/state.ts';
import type { ChoiceScreen, TextScreen, Ui } from '../../../../src/wizard/ui.ts';
import { failureOf, killed, named, rejected, unpulled } from '../../../support/failed-container.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

/** A crash for which these changed values are the only clue. */
const crashAfter = (changes: readonly NamedValue[]): Diagnosis => ({
  cause: 'crash-loop',
  object: 'pod/xerv-0',
  message: '',
  evidence: [],
  next: '',
  changes,
});

/** Opens the failure's menu. With a text, it chooses the first row and types the text there. */
async function openMenu(event: Partial<Failure['event']>, text = '', more: Partial<Failure> = {}) {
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
    kind: 'failed',
    title: 'Installing XERV',
    workingRevision: undefined,
    outcome: { outcome: 'failed', exitCode: 4 },
    event: {
      type: 'outcome',
      outcome: 'failed',
      next: [],
      message: '',
      state: '',
      diagnoses: [],
      problems: [],
      ...event,
    },
    ...more,
  });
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
  const { containers } = await openMenu({ diagnoses: [failureOf('second', state)] }, text);
  expect(containers).toEqual([...named('first'), { name: 'second', ...changed }]);
});

test.each([
  ['512m', 'That is 0.512 bytes, because m means thousandths'],
  ['2GB', 'Kubernetes spells that unit differently'],
  ['1Gi:2Gi', 'That is not an amount'],
])('the field for a sidecar’s memory explains %s', async (text, message) => {
  const type = vi.fn<Ui['type']>(async () => ({ kind: 'back' }));
  const state = await stateWith({ ...followScript([]).ui, type });
  await changeMemory(state, failureOf('second', killed));
  expect(await type.mock.calls[0]?.[0].check?.(text)).toMatchObject({ message });
});

test('the menu offers only what fits the failure', async () => {
  const diagnoses = [failureOf('xerv', rejected, { flags: { pipeline: ['orders.yaml'] } })];
  const pipeline = await openMenu({ diagnoses, untouched: true });
  expect(pipeline.labels).toEqual(['Try again', 'Change a setting', 'Leave it as it is']);
  expect(pipeline.lines).toContain('Correct orders.yaml, then try again.');

  const injected = await openMenu({ diagnoses: [failureOf('proxy', unpulled)] });
  expect(injected.labels).toEqual([
    'Change a setting',
    'Try again',
    'Logs',
    'Uninstall',
    'Leave it as it is',
  ]);
  expect(injected.lines?.[2]).toContain('Set its image in podAnnotations');

  const uninstall = await openMenu({}, '', { isUninstall: true });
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

  await changeValue(state, crashAfter([{ path: 'extraEnv' }]));

  expect(fields).toMatchObject([{ title: 'Edit extraEnv', value: '' }]);
});

test('the failure’s screen does not repeat a file for each of its values', async () => {
  const at = (path: string, file: string, line: number) => {
    const name = `${file}, line ${line}`;
    return { path, source: name, sources: [{ name, file, line }] };
  };
  const changes = [at('args', 'a.yaml', 1), at('command', 'a.yaml', 2), at('server', 'b.yaml', 3)];
  const { lines } = await openMenu({ diagnoses: [crashAfter(changes)] });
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
  const screen = await openMenu({ diagnoses: [crashAfter(changes)] });
  expect(screen.briefLines?.at(-1)).toMatch(end);
  expect(screen.lines?.at(-1)).toContain(`value${count - 1} `);
});
