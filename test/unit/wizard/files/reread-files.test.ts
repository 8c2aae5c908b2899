import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Tree } from '../../../../src/values/tree.ts';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { recover } from '../../../../src/wizard/failure/failure-menu.ts';
import { editablePlaces, openOption } from '../../../../src/wizard/failure/open-file.ts';
import {
  afterFailure,
  describeReplacedAnswers,
  withCurrentFiles,
} from '../../../../src/wizard/files/reread-files.ts';
import { readTopmostFile } from '../../../../src/wizard/review/plan-request.ts';
import { currentValues, type WizardState, withChoices } from '../../../../src/wizard/state.ts';
import type { Ui } from '../../../../src/wizard/ui.ts';
import { runCommand } from '../../../support/run-command.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

async function startWith(values: Tree, ui: Ui = followScript([]).ui) {
  const empty = await stateWith(ui);
  const path = join(empty.context.workingDirectory, 'team.yaml');
  const state: WizardState = {
    ...withChoices(empty, { files: [path] }),
    files: { layers: { [path]: values } },
  };
  return { state, path };
}

const withLive = (state: WizardState, values: Tree): WizardState => ({
  ...withChoices(state, { intent: 'change' }),
  cluster: {
    session: {},
    history: { newest: { revision: 1, status: 'deployed', values, manifest: { objects: [] } } },
  } as never,
});

interface Row {
  readonly title: string;
  readonly choices: Partial<Choices>;
  /** What the failed change has planned to write into the file. */
  readonly planned?: Tree;
  readonly isWritten?: boolean;
  readonly edited: Tree;
  readonly expected: Tree;
  readonly replaced?: string;
}

const first = { podLabels: { team: 'a' } };
const answer = { edits: { 'podLabels.team': '"b"' } };
const answered = { podLabels: { team: 'b' } };

test.each<Row>([
  {
    title: 'an answer stays beside an edit of another value',
    choices: answer,
    edited: { podLabels: { team: 'a', tier: 'gold' } },
    expected: { podLabels: { team: 'b', tier: 'gold' } },
  },
  {
    title: 'an edit replaces only its part of an answer',
    choices: { answers: { image: 'own/xerv:1' } },
    edited: { image: { tag: '2' } },
    expected: { image: { repository: 'own/xerv', tag: '2' } },
    replaced: 'image.tag',
  },
  {
    title: 'undoing what the wizard wrote is an edit',
    choices: answer,
    planned: answered,
    edited: first,
    expected: first,
    replaced: 'podLabels.team',
  },
  {
    title: 'a file that was never written replaces no answer',
    choices: { ...answer, intent: 'change' },
    planned: answered,
    isWritten: false,
    edited: first,
    expected: answered,
  },
  {
    title: 'the saved file counts if the change began without one',
    choices: { ...answer, files: [] },
    planned: answered,
    edited: first,
    expected: first,
    replaced: 'podLabels.team',
  },
  {
    title: 'the saved file counts beside a pipe',
    choices: { files: ['/dev/fd/63'] },
    planned: first,
    edited: answered,
    expected: answered,
  },
])('after a failure, $title', async ({ choices, planned, isWritten = true, ...row }) => {
  const { state: start, path } = await startWith(first);
  const file = planned && { path, shown: path, text: stringify(planned), before: stringify(first) };
  const failed = await afterFailure(withChoices(start, choices), file, isWritten);
  await writeFile(path, stringify(row.edited));

  // The menu reads the files, and then the review does.
  const { state } = await withCurrentFiles((await withCurrentFiles(failed)).state);
  expect(currentValues(state).given).toMatchObject(row.expected);
  expect(describeReplacedAnswers(state).map(({ text }) => text)).toEqual(
    row.replaced ? [`Your file replaces your answer for ${row.replaced}.`] : [],
  );
});

test('a merge does not get a deleted value back from the failed revision', async () => {
  const slip = { args: ['--prot'], ...answered };
  const { state: start, path } = await startWith(slip);
  const failed = await afterFailure(withLive(start, first), undefined, false);
  await writeFile(path, '{}');
  const { state } = await withCurrentFiles(withLive(failed, slip));
  expect(currentValues(state).effective).toMatchObject({ args: [], ...first });
});

test('an edit of the saved file brings none of its outdated lines into a change', async () => {
  const [outdated, live] = [{ ...first, args: ['--prot'] }, answered];
  const { state: start, path } = await startWith(outdated);
  const change = withLive(withChoices(start, { files: [] }), live);
  const failed = await afterFailure(change, { path, shown: path, text: stringify(outdated) }, true);
  await writeFile(path, stringify({ ...first, args: ['--port'] }));
  const { state } = await withCurrentFiles(failed);
  expect(currentValues(state).given).toEqual({ ...live, args: ['--port'] });
});

const naming = (file: string) =>
  [
    {
      evidence: [],
      next: '',
      values: [{ path: 'args', sources: [{ name: 'preset raft' }, { file, line: 3 }] }],
    },
  ] as never;
const withEditor: Ui = { ...followScript([]).ui, openEditor: async () => ({}) };

test.skipIf(process.platform === 'win32')('a named pipe is never opened again', async () => {
  const { state, path } = await startWith(first, withEditor);
  await runCommand('mkfifo', [path]);
  expect((await withCurrentFiles(state)).state.files.layers[path]).toEqual(first);
  expect(await readTopmostFile(state)).toBeUndefined();
  expect(await editablePlaces(state, naming(path))).toEqual([]);
});

test('the editor needs a terminal and a writable file', async () => {
  const { state, path } = await startWith(first, withEditor);
  await writeFile(path, '{}');
  expect(await editablePlaces(state, naming(path))).toEqual([{ path, line: 3 }]);
  expect(await editablePlaces({ ...state, ui: followScript([]).ui }, naming(path))).toEqual([]);
  await chmod(path, 0o444);
  const isRoot = process.getuid?.() === 0;
  expect(await editablePlaces(state, naming(path))).toHaveLength(isRoot ? 1 : 0);
});

test('an editor that does not start returns to the menu with the cause', async () => {
  const menus: string[] = [];
  const { state, path } = await startWith(first, {
    ...withEditor,
    openEditor: async () => (menus.length === 1 ? { problem: 'No editor.' } : {}),
    choose: async ({ lines, options }) => {
      menus.push(JSON.stringify(lines));
      return {
        kind: 'chosen',
        value: options.find(({ label }) => /^Open/.test(label))?.value ?? '',
      };
    },
  });
  await writeFile(path, '{}');
  const failure = {
    outcome: { exitCode: 4 },
    event: { message: '', state: '', diagnoses: naming(path), problems: [] },
  };
  expect(await recover(state, failure as never)).toMatchObject({ kind: 'edited' });
  expect(menus.map((menu) => menu.includes('No editor.'))).toEqual([false, true]);
});

test.each([
  { path: './xerv-values.yaml', shown: './xerv-values.yaml' },
  { path: '/srv/platform/clusters/prod/values.yaml', shown: '…/clusters/prod/values.yaml' },
  { path: '/srv/platform/playground/xerv-values.yaml', shown: '…/xerv-values.yaml' },
])('the menu shows $path as $shown', ({ path, shown }) => {
  expect(openOption({ path }).label).toBe(`Open ${shown} in your editor`);
});
