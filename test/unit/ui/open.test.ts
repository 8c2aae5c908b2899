import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { canSuspend } from '../../../src/plain/suspend.ts';
import type { Diagnosis, ReleaseEvent } from '../../../src/release/events.ts';
import { concludeDone, type Outcome, progressNews, step } from '../../../src/release/outcome.ts';
import { describePod } from '../../../src/release/rollout/pod-state.ts';
import { cmd } from '../../../src/shell/command.ts';
import { keepingInput } from '../../../src/wizard/questions/keep-input.ts';
import type { Ui } from '../../../src/wizard/ui.ts';
import { foldersWith } from '../../support/folders.ts';
import { openScreens } from '../../support/screens.ts';
import { makePod } from '../../support/snapshots.ts';

test('late output from a login program does not disturb the open question', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const say = await ui.busy('Connecting', async (given) => given);
  const reply = ui.choose({ title: 'What next?', options: [{ value: 'logs', label: 'Logs' }] });
  await untilDrawn('What next?');

  say('Open this page to log in');
  stdin.write('\r');

  expect(await reply).toEqual({ kind: 'chosen', value: 'logs' });
  await ui.busy('Reading the logs', () => untilDrawn('Open this page to log in'));
});

const sizes = ['1Gi', '4Gi'].map((label) => ({ value: label, label }));
const edit = { id: 'edit', key: 'e', label: 'edit' };
const field = { value: 'other', label: 'Other…', isField: true };
const urlField = { value: 'url', label: 'URL…', isField: true, isSecret: true };
const end = '\u001b[F';
const amounts = [...sizes, { ...field, isAmount: true }];
const versions = [{ value: 'old', label: 'a41f', fullName: 'a41f07' }, field];
const servers = [{ value: 'bundled', label: 'Run one' }, field, urlField];

test.each([
  ['fills the field', [...sizes, field], '2Gi', { value: 'other', typed: '2Gi' }],
  ['of names moves with j', [...sizes, field], 'j', { value: '4Gi' }],
  ['of names moves past a field with k', [...sizes, field], 'kk', { value: '4Gi' }],
  ['takes a name that begins with k', servers, 'kong', { value: 'other', typed: 'kong' }],
  ['takes k after a digit as text', servers, '1k', { value: 'other', typed: '1k' }],
  ['takes j in a field as text', servers, `${end}j`, { value: 'url', typed: 'j' }],
  ['takes j after a name as text', [...sizes, field], '4Gij', { value: 'other', typed: '4Gij' }],
  ['keeps the row of j after Backspace', servers, 'jj\u007f', { value: 'url' }],
  ['of amounts forgets j before a digit', amounts, 'jj2', { value: 'other', typed: '2' }],
  [
    'takes j and k as text if more follows',
    [...sizes, field],
    'jk1',
    { value: 'other', typed: 'jk1' },
  ],
  ['takes the letter of a key as text', [...sizes, field], 'eu', { value: 'other', typed: 'eu' }],
  ['takes a shortened name as text', versions, 'a41f', { value: 'other', typed: 'a41f' }],
  ['finds the option of a full name', versions, 'a41f07', { value: 'old' }],
  ['finds the option of that name', [...sizes, field], '4Gi', { value: '4Gi' }],
  ['chooses by number without a field', sizes, '2', { value: '4Gi' }],
  ['of amounts moves with j and k', amounts, 'jjk', { value: '4Gi' }],
  ['of amounts takes a digit as text', amounts, '2', { value: 'other', typed: '2' }],
  ['of amounts edits with Ctrl+K', amounts, '7\u0001\u000b8', { value: 'other', typed: '8' }],
  ['of names chooses by a lone digit', servers, '1', { value: 'bundled' }],
  ['of names opens an empty field by its digit', servers, '3', { value: 'url' }],
  ['of names takes an address', servers, '10.0.0.5', { value: 'other', typed: '10.0.0.5' }],
  [
    'of names leaves the row of a digit',
    servers,
    '34.1.1.2',
    { value: 'other', typed: '34.1.1.2' },
  ],
  ['of names takes a digit without a row as text', servers, '9a', { value: 'other', typed: '9a' }],
  ['of names leaves an empty field by a digit', servers, `${end}1`, { value: 'bundled' }],
  ['of names returns to that field for a text', servers, `${end}1a`, { value: 'url', typed: '1a' }],
  ['of names forgets a digit after a move', servers, `1${end}a`, { value: 'url', typed: 'a' }],
  [
    'of names keeps the row of a digit after Page Down',
    servers,
    '1\u001b[6~',
    { value: 'bundled' },
  ],
  ['of names takes two digits as text', servers, '12', { value: 'other', typed: '12' }],
  ['of names deletes a digit', servers, '1\u0015a', { value: 'other', typed: 'a' }],
])('typing on a list %s', { tags: 'slow' }, async (_, options, keys, expected) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'How much memory?', options, actions: [edit] });
  await untilDrawn('How much memory?');

  stdin.write(`${keys}\r`);

  expect(await reply).toEqual({ kind: 'chosen', ...expected });
});

test.each([
  ['quits where Esc does', 'quit', sizes, { kind: 'back' }],
  ['does not go back', 'back', sizes, { kind: 'chosen' }],
  ['is text beside a field', 'quit', servers, { typed: 'q' }],
])('q %s', async (_, backLabel, options, expected) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'What next?', options, backLabel });
  await untilDrawn('What next?');

  stdin.write('q\r');

  expect(await reply).toMatchObject(expected);
});

test.each(['2fa', '12a'])(
  'a list that opens on a field keeps %s, however slowly it is typed',
  { tags: 'slow' },
  async (typed) => {
    const { ui, stdin, untilDrawn } = openScreens();
    const reply = ui.choose({ title: 'Where?', options: servers, selected: 'other' });
    await untilDrawn('❯ Other');

    for (const key of `${typed}\r`) {
      stdin.write(key);
      await setTimeout(600);
    }

    expect(await reply).toEqual({ kind: 'chosen', value: 'other', typed });
  },
);

test.each([
  { keys: 'jj', later: 'redis://cache', expected: { value: 'url', typed: 'redis://cache' } },
  { keys: 'j', later: 'j', expected: { value: 'url' } },
  { keys: 'j', later: 'kong', expected: { value: 'other', typed: 'kong' } },
  { keys: '2', later: '0.0.0.5', expected: { value: 'other', typed: '20.0.0.5' } },
  { keys: '2', later: '1', expected: { value: 'bundled' } },
  { keys: '2', later: '1.0.0.5', expected: { value: 'other', typed: '21.0.0.5' } },
  { keys: '2', later: 'cache', expected: { value: 'other', typed: 'cache' } },
  { keys: 'j', later: '1', expected: { value: 'bundled' } },
])(
  'after $keys and a pause on a field, a list takes $later',
  { tags: 'slow' },
  async ({ keys, later, expected }) => {
    const { ui, stdin, untilDrawn } = openScreens();
    const reply = ui.choose({ title: 'Where?', options: servers });
    await untilDrawn('Where?');

    stdin.write(keys);
    await untilDrawn(keys === 'jj' ? '❯ URL' : '❯ Other');
    await setTimeout(600);
    stdin.write(`${later}\r`);

    expect(await reply).toEqual({ kind: 'chosen', ...expected });
  },
);

test('a digit chooses a row on a list that opens on a field', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'Where?', options: servers, selected: 'url' });
  await untilDrawn('Where?');

  stdin.write('2\r');

  expect(await reply).toEqual({ kind: 'chosen', value: 'other' });
});

test('a password stays masked if its URL follows the digit of a row', async () => {
  const { ui, stdin, untilDrawn, rowsDrawn } = openScreens();
  void ui.choose({ title: 'Where?', options: servers });
  await untilDrawn('Where?');

  stdin.write('3redis://:hunter2@cache');

  await untilDrawn('•••••••');
  expect(rowsDrawn(/hunter/)).toEqual([]);
});

test('a list masks a password in the field under the cursor, and drops it when the cursor leaves', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'Where?', options: [urlField, field], selected: 'url' });
  await untilDrawn('Where?');

  stdin.write('me:pw');
  await untilDrawn('•••••');
  stdin.write('?');
  await untilDrawn('••••••');
  stdin.write(`${end}\r`);

  expect(await reply).toEqual({ kind: 'chosen', value: 'other' });
});

test('a field keeps its text while the window changes, and takes no paste while it is covered', async () => {
  const { ui, stdin, untilDrawn, resize, settled } = openScreens();
  const reply = ui.type({ title: 'Which namespace?', check: () => undefined });
  await untilDrawn('Which namespace?');
  stdin.write('team');
  await untilDrawn('team');

  resize({ rows: 9 });
  await untilDrawn('Please enlarge');
  await settled();
  stdin.write('\u001b[200~unseen\u001b[201~');
  await settled();
  resize({ rows: 12 });
  await settled();
  stdin.write('-a\r');

  expect(await reply).toEqual({ kind: 'chosen', value: 'team-a' });
});

test('a field takes any letter without a hint', async () => {
  const { ui, stdin, untilDrawn, rowsDrawn } = openScreens();
  void ui.type({ title: 'Which?', check: () => undefined });
  await untilDrawn('Which?');
  stdin.write('нY');
  await untilDrawn('нY');
  expect(rowsDrawn(/You typed/)).toEqual([]);
});

test('Enter on an empty box that the user has moved to says how to tick it', async () => {
  const { ui, stdin, untilDrawn, settled } = openScreens();
  const hint = 'Enter does not tick this box. Space does.';
  const reply = ui.choose({ title: 'Which?', options: sizes, ticked: [] });
  await untilDrawn(hint);

  stdin.write('j');
  expect(await settled()).not.toContain(hint);
  stdin.write('\r');
  expect(await settled()).toContain(hint);
  stdin.write(' \r');

  expect(await reply).toEqual({ kind: 'chosen', value: '4Gi' });
});

test.each([
  ['without a move', [], '\r', ''],
  ['the second time', [], 'j\r\r', ''],
  ['after Space', [], ' j\r', '1Gi'],
  ['on a ticked box', ['4Gi'], 'j\r', '4Gi'],
])('on a list of boxes, Enter continues %s', async (_, ticked, keys, value) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'Which?', options: sizes, ticked });
  await untilDrawn('Which?');
  stdin.write(keys);
  expect(await reply).toEqual({ kind: 'chosen', value });
});

test.each([5, 50])(
  'the bar, a trouble and the unready pods stay in sight beside %i pods',
  { tags: 'slow' },
  async (wanted) => {
    const { ui, stdin, untilDrawn, rowsDrawn } = openScreens();
    const pods = Array.from({ length: wanted }, (_, n) =>
      describePod(makePod(`xerv-${n}`, { ready: n < wanted - 2 }), true, 0),
    );
    const trouble: Diagnosis = {
      cause: 'no-sandbox',
      object: 'Pod xerv-4',
      message: 'xerv-4 cannot start',
      evidence: [`${'rpc error: '.repeat(40)}no-address`],
      next: 'Add nodes.',
    };
    const giveUp = vi.fn();

    async function* change(): AsyncGenerator<ReleaseEvent, Outcome> {
      for (let n = 0; n < 12; n += 1) yield step(`step ${n}`, 'done');
      yield step('watch the pods', 'started');
      yield { type: 'rollout', ready: 0, wanted, pods, claims: [], elapsedSeconds: 30 };
      const count = { updated: 2, ready: wanted - 2, wanted };
      yield progressNews({ count, trouble, wait: { text: '', milliseconds: 299_000, giveUp } });
      await untilDrawn('xerv-4 cannot start. Giving up in 4:');
      const bar = new RegExp(`▰▱+ +2 of ${wanted} updated, ${wanted - 2} ready +0:`);
      expect(rowsDrawn(bar)).toHaveLength(1);
      expect(rowsDrawn(/step 11|starting|no-address|If it stays: Add nodes/)).toHaveLength(5);
      expect(rowsDrawn(/more lines?/)).toEqual([]);
      expect(rowsDrawn(/esc stop waiting/)).toHaveLength(1);

      stdin.write('\u001b');
      await vi.waitFor(() => expect(giveUp).toHaveBeenCalledOnce());

      yield progressNews({ trouble: undefined, wait: undefined, activity: 'testing XERV' });
      await untilDrawn('watch the pods: testing XERV');
      expect(rowsDrawn(/cannot start|esc/)).toEqual([]);
      return yield* concludeDone({ message: '', state: '' });
    }

    await ui.follow('Upgrading', change());
  },
);

const [ctrlK, ctrlW, altB, altF] = ['\u000b', '\u0017', '\u001bb', '\u001bf'];
const keypadEnter = '\u001bOM';
const save = { id: 'save', key: 'w', label: 'save' };
const keep = { id: 'keep', key: 'k', label: 'keep' };
const question = { title: 'Which?', check: () => undefined };
const list = { title: 'Which?', actions: [save, keep] };

/** It leaves `my-new-app`. */
const editing = `my-app-old typo ${ctrlW}${altB}${altB}${altF}${ctrlK}${altB}new-`;
const inField = { value: 'other', typed: 'my-new-app' };
const names = ['my-app', 'my-new-app'].map((label) => ({ value: label, label }));
const typedName = { word: 'my-new-app', reasons: ['It deletes data.'] };

test.each<[string, (ui: Ui) => Promise<unknown>, object]>([
  ['a field', (ui) => ui.type(question), { value: 'my-new-app' }],
  ['a password', (ui) => ui.type({ ...question, isSecret: true }), { value: 'my-new-app' }],
  ['the field of a list', (ui) => ui.choose({ ...list, options: [field] }), inField],
  [
    'a filter',
    (ui) => ui.choose({ ...list, options: names, listsNames: true }),
    { value: 'my-new-app' },
  ],
  ['a typed name', (ui) => ui.review({ ...list, verb: 'go', typed: typedName }), { value: 'y' }],
])('the editing keys of a shell and the keypad work in %s', async (name, ask, expected) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ask(ui);
  await untilDrawn(name === 'a typed name' ? 'Type my-new-app' : 'Which?');

  stdin.write(editing + keypadEnter);

  expect(await reply).toEqual({ kind: 'chosen', ...expected });
});

test.each([keypadEnter, '\n', '2\n'])('%j selects an option', async (keys) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.choose({ title: 'Which?', options: sizes, selected: '4Gi' });
  await untilDrawn('Which?');

  stdin.write(keys);

  expect(await reply).toEqual({ kind: 'chosen', value: '4Gi' });
});

test('a field for a path lists the folder, and Tab completes the path', async () => {
  const folders = await foldersWith('base.yaml', 'home/prod-eu.yaml', 'home/prod-us.yaml');
  const { ui, stdin, untilDrawn } = openScreens(folders);
  const reply = ui.type({ ...question, isPath: true });
  await untilDrawn('base.yaml  home/');

  stdin.write('~\t\t');
  await untilDrawn('prod-eu.yaml  prod-us.yaml');
  stdin.write('u\t\r');

  expect(await reply).toEqual({ kind: 'chosen', value: `${folders.homeDirectory}/prod-us.yaml` });
});

test('Tab completes a path on a list, and a whole name selects its file', async () => {
  const folders = await foldersWith('preprod.yaml', 'prod.yaml', 'home/mine.yaml');
  const { ui, stdin, untilDrawn } = openScreens(folders);
  const files = ['./preprod.yaml', './prod.yaml'].map((label) => ({ value: label, label }));
  const options = [...files, { ...field, isPath: true }];

  const listed = ui.choose({ title: 'First?', options, listsNames: true });
  await untilDrawn('First?');
  stdin.write('pr\t');
  await untilDrawn('preprod.yaml  prod.yaml');
  stdin.write('o\t\r');
  expect(await listed).toEqual({ kind: 'chosen', value: './prod.yaml' });

  const other = ui.choose({ title: 'Second?', options, listsNames: true });
  await untilDrawn('Second?');
  stdin.write('~/\t\r');
  expect(await other).toMatchObject({ typed: `${folders.homeDirectory}/mine.yaml` });
});

test.each([
  {
    what: 'ticks',
    keys: ' ',
    drawn: '[x]',
    value: '1Gi',
    ask: (ui: Ui) => ui.choose({ title: 'Which?', options: sizes, ticked: [] }),
  },
  {
    what: 'text',
    keys: 'mine',
    drawn: 'mine',
    value: 'mine',
    ask: (ui: Ui) => ui.type({ title: 'Which?', check: () => undefined }),
  },
])('Esc keeps the $what for the next visit', async ({ keys, drawn, value, ask }) => {
  const { ui: screens, stdin, untilDrawn } = openScreens();
  const ui = keepingInput(screens);
  const left = ask(ui);
  await untilDrawn('Which?');
  stdin.write(keys);
  await untilDrawn(drawn);
  stdin.write('\u001b');
  await left;

  ui.setPlace({ context: 'second visit' });
  const reply = ask(ui);
  await untilDrawn('second visit');
  stdin.write('\r');
  expect(await reply).toEqual({ kind: 'chosen', value });
});

test.each([
  ['typing replaces a value', false, 'team', 'team'],
  ['a paste replaces a value', false, '\u001b[200~team\u001b[201~', 'team'],
  ['Enter keeps a value', false, '', 'xerv'],
  ['End lets the user add to a value', false, `${end}-2`, 'xerv-2'],
  ['Backspace edits a value', false, '\u007fo', 'xero'],
  ['typing adds to a list', true, '-2', 'xerv-2'],
])('in a field, %s', async (_, isList, keys, value) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const screen = { title: 'Which namespace?', value: 'xerv', isList, check: () => undefined };
  const reply = keepingInput(ui).type(screen);
  await untilDrawn('Which namespace?');

  stdin.write(`${keys}\r`);

  expect(await reply).toEqual({ kind: 'chosen', value });
});

test.each([
  ['takes a valid answer', true, 'ok\t', { kind: 'chosen', value: 'ok', skipsToReview: true }],
  ['skips an empty field', true, '\t', { kind: 'action', id: 'skip', value: '' }],
  ['stays on a wrong answer', true, 'o\tk\r', { kind: 'chosen', value: 'ok' }],
  ['stays on a required field', false, '\tok\r', { kind: 'chosen', value: 'ok' }],
])('in a field, Tab %s', async (_, isOptional, keys, expected) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const check = (text: string) => (text === 'ok' ? undefined : { message: 'Type ok.' });
  const reply = ui.type({ title: 'Ready?', offersReview: true, isOptional, check });
  await untilDrawn('tab review now');

  stdin.write(keys);

  expect(await reply).toEqual(expected);
});

test('a row that is cut at the edge of the screen ends in an ellipsis', async () => {
  const { ui, untilDrawn, rowsDrawn } = openScreens();
  const topics = ['Backend', 'Mesh'].map((label) => ({
    label,
    answer: `${label}${'!'.repeat(99)}`,
  }));
  const options = [
    { value: 'a', label: 'Revision 1', hint: 'word '.repeat(40), onOneLine: true },
  ] as const;
  void ui.choose({ title: 'Which?', options, trail: { topics, current: 1, isFollowUp: true } });
  await untilDrawn('Which?');
  // The ellipsis is the narrow one where the row's mark may take a second column.
  expect(rowsDrawn(/Backend!|Mesh!|Revision 1/).map((row) => row.at(-1))).toEqual(['…', '⋯', '⋯']);
});

test('a long text says how many of its lines follow', async () => {
  const { ui, untilDrawn } = openScreens();
  void ui.read('Details', Array(30).fill('line').join('\n'));
  await untilDrawn('↓ 11 more lines');
});

test('Ctrl+L prints a command that is too wide whole, and Enter returns to the screen', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const url = `https://example.com/${'long/'.repeat(20)}api.yaml`;
  const lines = [{ text: 'Install the API.' }, { text: cmd`kubectl apply -f ${url}` }];
  const reply = ui.choose({ title: 'Missing', lines, options: [{ value: 'ok', label: 'Go' }] });
  await untilDrawn('Install the API.\n Press ctrl+l to see this command');

  stdin.write('\u000c');
  await untilDrawn(`\nkubectl apply -f \\\n  ${url}\n\nPress Enter to return`);
  stdin.write('\n');
  await vi.waitFor(() => expect(stdin.readableLength).toBe(0));
  await setTimeout(100);
  stdin.write('\r');

  expect(await reply).toEqual({ kind: 'chosen', value: 'ok' });
});

const address = `http://${'k8s-workflows-'.repeat(6)}elb.invalid:8080`;
const panelWithAddress = { pods: [], facts: [{ label: 'Outside', text: address }], notes: [] };

test.each<[string, (ui: Ui) => unknown]>([
  [
    'the home screen',
    (ui) => ui.choose({ title: 'Home', options: sizes, panel: panelWithAddress }),
  ],
  ['the details', (ui) => ui.read('Details', `It answers at ${address}.`)],
])('Ctrl+L prints an address that is too wide for %s', async (_, open) => {
  const { ui, stdin, untilDrawn } = openScreens();
  open(ui);
  await untilDrawn('ctrl+l print');
  stdin.write('\f');
  await untilDrawn(`\n${address}\n`);
});

test.runIf(canSuspend)('two quick presses of Ctrl+Z stop the job once', async () => {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  const readSize = vi.fn();
  process.on('SIGWINCH', readSize);
  onTestFinished(() => {
    kill.mockRestore();
    process.off('SIGWINCH', readSize);
  });
  const { ui, stdin, untilDrawn, settled } = openScreens();
  const reply = ui.choose({ title: 'What next?', options: [{ value: 'logs', label: 'Logs' }] });
  await untilDrawn('What next?');

  stdin.write('\u001a\u001a');
  // The window may have been resized before `fg`.
  await vi.waitFor(() => expect(readSize).toHaveBeenCalled(), 20_000);
  await settled();
  stdin.write('\r');
  expect(await reply).toEqual({ kind: 'chosen', value: 'logs' });
  expect(kill.mock.calls).toEqual([[0, 'SIGTSTP']]);
});
