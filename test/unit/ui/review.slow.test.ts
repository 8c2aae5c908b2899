// @module-tag slow
import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { withoutColours } from '../../../src/base/printable.ts';
import { openScreens } from '../../support/screens.ts';

const edit = { id: 'edit', key: 'e', label: 'edit' };
const save = { id: 'save', key: 'w', label: 'save' };
const keep = { id: 'keep', key: 'k', label: 'keep' };
const [end, ctrlK, ctrlW] = ['\u001b[F', '\u000b', '\u0017'];
const typedName = { word: 'my-new-app', reasons: ['It deletes data.'] };

test.each([
  ['End scrolls', end],
  ['Page Down keys that arrive together scroll', '\u001b[6~'.repeat(5)],
  ['Down keys that arrive together scroll', '\u001b[B'.repeat(60)],
])('%s to the end of a review', async (_, keys) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const lines = Array.from({ length: 60 }, (_, row) => ({ text: `row ${row}` }));
  void ui.review({ title: 'Upgrade?', verb: 'upgrade', lines });
  await untilDrawn('Scroll to the end');

  stdin.write(keys);

  await untilDrawn('row 59');
  await untilDrawn('y upgrade');
});

const rowsOf = (name: string, length: number) =>
  Array.from({ length }, (_, row) => ({ text: `${name} ${row}` }));
const installWith = (warnings: number) => ({
  title: 'Install?',
  verb: 'install',
  listsChoices: true,
  lines: [...rowsOf('row', 30), { text: '', isDivider: true }, ...rowsOf('warning', warnings)],
});
const consents = [
  { offer: 'y install', typed: undefined, room: 10 },
  { offer: 'Type prod', typed: { word: 'prod', reasons: ['Production.'] }, room: 6 },
];

test.each(consents)(
  'beside $offer, warnings that fit stay in sight below a long table',
  async ({ offer, typed, room }) => {
    const { ui, stdin, untilDrawn, rowsDrawn } = openScreens();
    void ui.review({ ...installWith(room), typed });
    for (const text of ['row 7', '22 more lines', offer]) await untilDrawn(text);
    expect(rowsDrawn(/warning \d/)).toHaveLength(room);

    stdin.write(end);

    await untilDrawn('row 29');
    expect(rowsDrawn(/warning \d/)).toHaveLength(room);
  },
);

test.each(consents)(
  'with more warnings, a review is one text, and Enter pages to $offer without consenting',
  async ({ offer, typed, room }) => {
    const { ui, stdin, untilDrawn, rowsDrawn, settled } = openScreens();
    const reply = ui.review({ ...installWith(room + 1), typed, actions: [edit] });
    await untilDrawn('Scroll to the end');
    expect(await settled()).not.toContain(offer);
    expect(rowsDrawn(/more lines|warning \d/)).toHaveLength(1);

    stdin.write(typed ? 'prod' : 'y');
    stdin.write('\r'.repeat(5));
    await untilDrawn(offer);
    expect(rowsDrawn(/warning \d/)).toHaveLength(room + 1);

    stdin.write(typed ? '\r\u0005' : '\re');
    expect(await reply).toMatchObject({ kind: 'action', id: 'edit' });
  },
);

test.each(consents)(
  'beside $offer, warnings lose their advice only if that keeps them in sight',
  async ({ offer, typed, room }) => {
    const { ui, untilDrawn, settled } = openScreens();
    const show = async (count: number, advice: number) => {
      const { lines: briefLines, ...screen } = installWith(count);
      const title = `${count} and ${advice}?`;
      const lines = [...briefLines, ...rowsOf('advice', advice)];
      void ui.review({ ...screen, title, lines, briefLines, typed });
      await untilDrawn(title);
      return settled();
    };

    expect(await show(2, room - 2)).toMatch(new RegExp(`advice 0.*${offer}`, 's'));
    const brief = await show(2, room - 1);
    expect(brief).toContain(offer);
    expect(brief).not.toContain('advice');
  },
);

test('a long review that is no list of choices waits for its end', async () => {
  const { ui, untilDrawn, settled } = openScreens();
  void ui.review({ title: 'Uninstall?', verb: 'uninstall', lines: rowsOf('row', 30) });
  await untilDrawn('Scroll to the end');
  expect(await settled()).not.toContain('y uninstall');
});

test('behind the request to enlarge the terminal, only Ctrl+C works', async () => {
  const { ui, stdin, interrupt, untilDrawn, resize, settled } = openScreens();
  const reply = ui.review({ title: 'Install?', verb: 'install', actions: [edit] });
  await untilDrawn('y install');

  resize({ rows: 9 });
  await untilDrawn('Please enlarge the terminal to 60 columns and 10 rows.');
  await settled();
  stdin.write('y?\u0003');
  await vi.waitFor(() => expect(interrupt).toHaveBeenCalledOnce());

  resize({ rows: 10 });
  expect(await settled()).toContain('y install');
  stdin.write('e');
  expect(await reply).toMatchObject({ kind: 'action', id: 'edit' });
});

test.each([
  ['н', 'You typed н. Switch to a Latin keyboard.'],
  ['Y', 'You typed Y. Turn Caps Lock off.'],
])('%s does not agree, and the review says why', async (letter, hint) => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.review({ title: 'Install?', verb: 'install', actions: [edit] });
  await untilDrawn('y install');

  stdin.write(letter);
  await untilDrawn(hint);

  stdin.write('e');
  expect(await reply).toMatchObject({ kind: 'action', id: 'edit' });
});

test('the row below a cut review says how much follows', async () => {
  const { ui, untilDrawn } = openScreens();
  const lines = Array.from({ length: 30 }, (_, row) => ({ text: `row ${row}` }));
  void ui.review({ title: 'Upgrade?', verb: 'upgrade', lines, refusal: 'Not yet.' });
  await untilDrawn('row 18\n ↓ 11 more lines');
});

test('a review that would fit only without the key y asks the user to scroll', async () => {
  const { ui, stdin, stdout, untilDrawn } = openScreens();
  let drawn = '';
  stdout.on('data', (chunk) => {
    drawn += chunk;
  });
  const lines = Array.from({ length: 19 }, (_, row) => ({ text: `row ${row}` }));
  const actions = [{ ...edit, label: 'e'.repeat(49) }];
  void ui.review({ title: 'Upgrade?', verb: 'upgrade', lines, actions });
  await untilDrawn('↓ 1 more line   Scroll to the end');
  expect(drawn).not.toContain('y upgrade');

  stdin.write(end);

  await untilDrawn('y upgrade');
});

test('the warning that demands a typed name stands above the field, with its key', async () => {
  const { ui, untilDrawn } = openScreens();
  const lines = [
    { text: 'The API is open. (XV-701)', sign: 'warning' },
    { text: 'Require an API key.', key: 'f' },
    { text: 'Another risk.', sign: 'warning' },
  ] as const;
  const typed = { word: 'xerv', reasons: ['The API is open.'] };
  void ui.review({ title: 'Install?', verb: 'install', lines, typed });
  await untilDrawn('! The API is open. (XV-701)\n   Press ^f to require an API key.\n Type xerv');
});

test('reasons that do not fit above the field must be read before the name', async () => {
  const { ui, stdin, untilDrawn, settled } = openScreens();
  const reasons = Array.from({ length: 30 }, (_, row) => `Reason ${row}.`);
  void ui.review({ title: 'Install?', verb: 'install', typed: { word: 'xerv', reasons } });
  await untilDrawn('Scroll to the end');
  expect(await settled()).toContain('! 23 more dangers, starting with: Reason 7.\n Scroll to');

  stdin.write(end);

  for (const text of ['Reason 29.', 'Type xerv']) await untilDrawn(text);
  expect(await settled()).not.toContain('more dangers');
});

test('a danger whose details do not fit above the field is named there', async () => {
  const { ui, untilDrawn, settled } = openScreens();
  const text = 'This undoes a hotfix. It has many values.';
  const lines = [{ text, sign: 'warning' } as const, ...rowsOf('value', 20)];
  const typed = { word: 'prod', reasons: ['Production.', text] };
  void ui.review({ title: 'Upgrade?', verb: 'upgrade', lines, typed });
  await untilDrawn('Scroll to the end');
  expect(await settled()).toContain('! Production.\n ! 1 more danger: This undoes a hotfix.\n');
});

test('keys move closer together where that saves a row', async () => {
  const { ui, untilDrawn } = openScreens();
  const lines = Array.from({ length: 30 }, (_, row) => ({ text: `row ${row}` }));
  const actions = [
    edit,
    { id: 'check', key: 'r', label: 'check again' },
    { id: 'save', key: 'w', label: 'save' },
    { id: 'details', key: 'd', label: 'details' },
  ];
  void ui.review({ title: 'Install?', verb: 'install', lines, actions, listsChoices: true });

  await untilDrawn('y install  e edit  r check again  w save  d details  ↓ more  esc back  ? help');
});

test('a name that does not fit beside its label stays whole below it', async () => {
  const { ui, untilDrawn } = openScreens();
  const image = `registry.example.com/${'x'.repeat(44)}:0.1.0`;
  void ui.review({ title: 'Install?', verb: 'install', lines: [{ label: 'Image', text: image }] });
  await untilDrawn(`Image\n   ${image}`);

  void ui.choose({ title: 'Change?', options: [{ value: '', label: 'Which one?', hint: image }] });
  await untilDrawn(`Which one?\n     ${image}`);
});

test('a review takes neither an early y nor Alt+Y as consent', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.review({ title: 'Install?', verb: 'install', actions: [edit] });
  stdin.write('y');
  await untilDrawn('y install');

  stdin.write('\u001by');
  await setImmediate();
  stdin.write('e');

  expect(await reply).toMatchObject({ kind: 'action', id: 'edit' });
});

test('Ctrl+W saves only while the field of a review is empty', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.review({ title: 'Go?', verb: 'go', typed: typedName, actions: [save, keep] });
  await untilDrawn('Type my-new-app');

  stdin.write('my');
  await untilDrawn('\n esc back');
  stdin.write(`${ctrlK}${ctrlW}${ctrlW}`);

  expect(await reply).toMatchObject({ kind: 'action', id: 'save' });
});

test('a review takes the name from the moment that it asks for it, and no earlier key', async () => {
  const { ui, stdin, stdout } = openScreens();
  stdout.on('data', function type(chunk) {
    const text = withoutColours(String(chunk));
    // A slow machine: Ink then draws each frame at once, before React runs its effects.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    if (!text.includes('Type my-new-app')) return;
    stdout.off('data', type);
    stdin.write(`my-new-app${end}\r`);
  });
  const replied = vi.fn();
  void ui.review({ title: 'Go?', verb: 'go', typed: typedName }).then(replied);
  stdin.write('early');

  await vi.waitFor(() => expect(replied).toBeCalledWith({ kind: 'chosen', value: 'y' }), 20_000);
});

test('a name that is typed before the review is visible is not consent', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.review({ title: 'Go?', verb: 'go', typed: typedName, actions: [save] });
  stdin.write('my-new-app\r');
  await untilDrawn('Type my-new-app');

  stdin.write(`\r${ctrlW}`);

  expect(await reply).toMatchObject({ kind: 'action', id: 'save' });
});

test('Enter on a review names the key that agrees', async () => {
  const { ui, stdin, untilDrawn } = openScreens();
  const reply = ui.review({ title: 'Install?', verb: 'install' });
  await untilDrawn('y install');
  stdin.write('\r');
  await untilDrawn('Press y to install.');
  stdin.write('\u001b');
  expect(await reply).toEqual({ kind: 'back' });
});
