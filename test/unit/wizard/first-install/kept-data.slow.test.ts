// @module-tag slow
import { expect, test } from 'vitest';
import { openLab, raft } from '../../../support/memory/lab.ts';
import { dropVersionNotes } from '../../../support/memory/others.ts';

const here = '--context lab';
const question = 'Which version of XERV last ran on this data?';
const version = 'The version that last ran on the kept data is unknown';
const members = 'The number of Raft members that last ran is unknown';

const shrunk = [
  'install --backend raft --replicas 5 --xerv-version 0.1.1',
  'upgrade --replicas 3',
  'uninstall --keep-data',
];

test.each([
  { line: here, image: 'xerv:0.1.1' },
  { line: `${here} --image registry.example/xerv:0.1.2`, image: 'xerv:0.1.2' },
])(
  'Reinstall with `$line` on volumes that name their version runs $image',
  async ({ line, image }) => {
    const { wizard } = await openLab(...shrunk);
    const { screens, last } = await wizard(['Reinstall', 'tab'], line);
    expect(screens.map(({ title }) => title)).not.toContain(question);
    expect(last?.text).toContain(image);
  },
);

test('Reinstall without a file or a note asks for the version, and says that it has guessed the members', async () => {
  const { api, wizard } = await openLab(...shrunk);
  dropVersionNotes(api);
  const { screens, last } = await wizard(['Reinstall', '0.1.1', 'tab'], here);
  expect(screens[1]).toMatchObject({ title: question, value: '' });
  expect(last?.text).toContain('xerv:0.1.1');
  expect(last?.text).not.toContain(version);
  expect(last?.text).toContain(`${members}. 5 volumes are kept`);
});

test.each([
  { name: 'an empty answer', keys: ['Reinstall', 'enter', 'tab'], line: here },
  { name: 'Tab', keys: ['tab'], line: here },
])('after $name, the review warns of the version and names no flag', async ({ keys, line }) => {
  const { api, wizard } = await openLab(...shrunk);
  dropVersionNotes(api);
  const { last, screens } = await wizard(keys, line);
  expect(screens.some(({ title }) => title === question)).toBe(keys.includes('enter'));
  expect(last?.text).toContain(version);
  expect(last?.text).not.toMatch(/--\w/);
});

test('flags leave nothing to ask or to guess', async () => {
  const { wizard, run } = await openLab(...shrunk);
  const { last } = await wizard(['Reinstall', 'tab'], `${here} --xerv-version 0.1.1 --replicas 3`);
  expect(last?.text).toContain('with data');
  expect(last?.text).not.toContain('is unknown');
  expect((await run(`${raft} --dry-run`)).text).not.toContain(members);
});

test('the saved file leaves nothing to ask or to guess', async () => {
  const { wizard, run } = await openLab(raft);
  await run('uninstall --keep-data --yes');
  const { last } = await wizard(['Reinstall'], here);
  expect(last?.text).toContain('with data');
  expect(last?.text).not.toContain('is unknown');
});

test('one volume means one member', async () => {
  const { wizard } = await openLab('install --backend raft --replicas 1', 'uninstall --keep-data');
  const { last } = await wizard(['tab'], here);
  expect(last?.text).toContain('with data');
  expect(last?.text).not.toContain(members);
});
