import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { DeployError, type Problem } from '../base/errors.ts';
import { limitsNote } from '../base/xerv-features.ts';
import type { CommandContext } from '../command-context.ts';
import { type ReadOptions, readTextFile } from '../files/read-text.ts';
import { defaultName } from '../plan/values-file/values-path.ts';
import { chartDefaults } from '../values/chart-values.ts';
import type { Tree } from '../values/tree.ts';
import { parseValuesFile } from '../values/values-file.ts';
import type { Choices } from './choices.ts';
import { chooseRelease } from './choose-release.ts';
import { findKeptData } from './kept-data.ts';
import { currentValues, forgetAnswers, type WizardState, withChoices } from './state.ts';
import { summarise, topics } from './topics.ts';

const custom = '(custom)';
const file = '(file)';
const reinstall = '(reinstall)';
const other = '(other)';

/** Evaluation and values files leave nothing to decide, so they lead straight to the review. */
export function isComplete({ presets, files }: Choices): boolean {
  return files.length > 0 || presets.join() === 'evaluation';
}

/**
 * Asks how to run XERV: a preset, each setting, or a values file.
 * @returns undefined if the user quits
 */
export async function askStart(state: WizardState): Promise<WizardState | undefined> {
  const chosen = await chooseStart(state);
  return chosen && withFittingAnswers(state, chosen);
}

function withPreset(state: WizardState, name: string): WizardState {
  const isCustom = name === custom;
  return { ...withChoices(state, { presets: isCustom ? [] : [name], files: [] }), isCustom };
}

/** Forgets the answers that were given for another preset or file. */
function withFittingAnswers(state: WizardState, chosen: WizardState): WizardState {
  const nameOf = ({ choices: { presets, files } }: WizardState) => [...presets, ...files].join();
  if (nameOf(chosen) === nameOf(state)) return chosen;
  return forgetAnswers(chosen, Object.keys({ ...chosen.choices.answers, ...chosen.secrets }));
}

async function chooseStart(state: WizardState): Promise<WizardState | undefined> {
  const kept = await findKeptData(state);
  const again = kept?.path === undefined ? undefined : await startFromKept(state, kept.path);
  const chosenFile = again?.choices.files[0] === state.choices.files[0] ? reinstall : file;
  const startWith = (value: string) => (value === reinstall && again) || withPreset(state, value);
  for (;;) {
    const { choices, ui, presets } = state;
    const limits = limitsNote();
    const reply = await ui.choose({
      title: 'How do you want to run XERV?',
      ...(kept && { lines: [kept.line] }),
      backLabel: 'quit',
      offersReview: true,
      preview: (value) =>
        value === file
          ? topics.map(({ label }) => ({ label, answer: 'from your file' }))
          : summarise(currentValues(withFittingAnswers(state, startWith(value)))),
      footer: limits ? [{ text: limits, sign: 'warning' }] : [],
      options: [
        ...(again
          ? [{ value: reinstall, label: 'Reinstall', hint: `On that data, with ${kept?.path}.` }]
          : []),
        ...presets
          .filter(({ isAddition }) => !isAddition)
          .map(({ name, title, summary }) => ({ value: name, label: title, hint: summary })),
        {
          value: custom,
          label: 'Custom',
          hint: 'Walk through every choice, from the defaults.',
        },
        { value: file, label: 'Values file', hint: 'Start from an existing one.' },
      ],
      selected: state.isCustom
        ? custom
        : choices.files.length > 0
          ? chosenFile
          : choices.presets[0],
    });
    if (reply.kind !== 'chosen') return undefined;
    if (reply.value !== file)
      return { ...startWith(reply.value), skipsToReview: reply.skipsToReview === true };
    const read = await askFile(state);
    const meant = read && (await chooseRelease(read, 'back'));
    if (meant) return meant;
  }
}

async function startFromKept(state: WizardState, path: string): Promise<WizardState | undefined> {
  const values = await readValues(state.context, resolve(state.context.workingDirectory, path));
  return typeof values === 'string' ? undefined : startFrom(state, path, values);
}

/** Offers the values files of the folder; the path of another one is typed. */
async function askFile(state: WizardState): Promise<WizardState | undefined> {
  const found = await findValuesFiles(state.context);
  const paths = Object.keys(found);
  if (paths.length === 0) return typeFile(state);
  const [last = ''] = state.choices.files.slice(-1);
  let selected = last === '' || last in found ? last : other;
  for (;;) {
    const reply = await state.ui.choose({
      title: 'Which values file?',
      listsNames: true,
      options: [
        ...paths.map((path) => ({ value: path, label: path })),
        { value: other, label: 'Other…', hint: last in found ? undefined : last, stays: true },
      ],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;
    const values = found[reply.value];
    const next = values ? startFrom(state, reply.value, values) : await typeFile(state);
    if (next) return next;
    selected = reply.value;
  }
}

/** The YAML files of the folder that hold values of the chart and nothing else; the usual one first. */
async function findValuesFiles(context: CommandContext): Promise<Readonly<Record<string, Tree>>> {
  const names = await readdir(context.workingDirectory).catch(() => []);
  const read = names
    .filter((name) => /\.ya?ml$/.test(name))
    .sort()
    .sort((one, next) => Number(next === defaultName) - Number(one === defaultName))
    .map(async (name) => {
      const options = { ...context, maximumBytes: 256 * 1024 };
      const values = await readValues(options, join(context.workingDirectory, name));
      const keys = typeof values === 'string' ? [] : Object.keys(values);
      const isOurs = keys.length > 0 && keys.every((key) => key in chartDefaults);
      return isOurs ? [[`./${name}`, values as Tree]] : [];
    });
  return Object.fromEntries((await Promise.all(read)).flat());
}

async function typeFile(state: WizardState): Promise<WizardState | undefined> {
  let problem: string | undefined;
  let path = state.choices.files.at(-1) ?? '';
  for (;;) {
    const reply = await state.ui.type({
      title: 'Which values file?',
      lines: problem ? [{ text: problem, sign: 'failed' }] : [],
      value: path,
      placeholder: './values.yaml',
      check: (text) => (text.trim() === '' ? { message: 'Give the path of a file.' } : undefined),
    });
    if (reply.kind !== 'chosen') return undefined;
    path = reply.value.trim();
    const values = await readValues(state.context, path);
    if (typeof values !== 'string') return startFrom(state, path, values);
    problem = values;
  }
}

function startFrom(state: WizardState, path: string, values: Tree): WizardState {
  return {
    ...withChoices(state, { presets: [], files: [path] }),
    files: { ...state.files, [path]: values },
    isCustom: false,
  };
}

/** The values of a file, or what is wrong with it. */
export async function readValues(options: ReadOptions, path: string): Promise<Tree | string> {
  try {
    const parsed = parseValuesFile(await readTextFile(path, options), path, true);
    if (parsed.ok) return parsed.document.toTree();
    return parsed.problems.map(({ message, next = '' }) => `${message} ${next}`.trim()).join('\n');
  } catch (error) {
    if (error instanceof DeployError) return error.message;
    throw error;
  }
}

/** The values of files by path, and the problems of unreadable ones. */
export async function readFiles(context: CommandContext, paths: readonly string[]) {
  const files: Record<string, Tree> = {};
  const problems: Problem[] = [];
  for (const path of paths) {
    const values = await readValues(context, path);
    if (typeof values === 'string') problems.push({ message: values, where: path });
    else files[path] = values;
  }
  return { files, problems };
}
