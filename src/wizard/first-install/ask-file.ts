import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Problem } from '../../base/errors.ts';
import { placeholderFor } from '../../base/hidden-content.ts';
import type { CommandContext } from '../../command-context.ts';
import { isContent } from '../../files/is-content.ts';
import { type ReadOptions, readTextFile } from '../../files/read-text.ts';
import { defaultName } from '../../plan/values-file/values-path.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { parseValuesFile } from '../../values/file/values-file.ts';
import type { Tree } from '../../values/tree.ts';
import { problemsOf } from '../connect.ts';
import { type WizardState, withChoices } from '../state.ts';
import { takeOrAsk } from '../ui.ts';

const otherFile = '(other)';

/** Offers the values files in the working directory, and a field for any other path. */
export async function askFile(state: WizardState): Promise<WizardState | undefined> {
  const found = await findValuesFiles(state.context);
  const paths = Object.keys(found);
  if (paths.length === 0) return typeFile(state);
  const [lastFile = ''] = state.choices.files.slice(-1);
  let selected = lastFile === '' || lastFile in found ? lastFile : otherFile;
  for (;;) {
    const reply = await state.ui.choose({
      title: 'Which values file?',
      listsNames: true,
      options: [
        ...paths.map((path) => ({ value: path, label: path })),
        {
          value: otherFile,
          label: 'Other…',
          hint: lastFile in found ? undefined : lastFile,
          isField: true,
          isPath: true,
        },
      ],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;
    const values = found[reply.value];
    const withFile = values
      ? startFrom(state, reply.value, values)
      : await typeFile(state, reply.typed);
    if (withFile) return withFile;
    selected = reply.value;
  }
}

/** Finds the folder's YAML files that hold only values of the chart. The default name comes first. */
async function findValuesFiles(context: CommandContext): Promise<Readonly<Record<string, Tree>>> {
  const names = await readdir(context.workingDirectory).catch(() => []);
  const read = names
    .filter((name) => /\.ya?ml$/.test(name))
    .sort()
    .sort((a, b) => Number(b === defaultName) - Number(a === defaultName))
    .map(async (name) => {
      const options = { ...context, maximumBytes: 256 * 1024 };
      const values = await readValues(options, join(context.workingDirectory, name));
      const keys = typeof values === 'string' ? [] : Object.keys(values);
      const isValuesFile = keys.length > 0 && keys.every((key) => key in chartDefaults);
      return isValuesFile ? [[`./${name}`, values as Tree]] : [];
    });
  return Object.fromEntries((await Promise.all(read)).flat());
}

async function typeFile(state: WizardState, typed?: string): Promise<WizardState | undefined> {
  let problem: string | undefined;
  let path = state.choices.files.at(-1) ?? '';
  for (;;) {
    const reply = await takeOrAsk(state.ui, problem ? undefined : typed, {
      title: 'Which values file?',
      lines: problem ? [{ text: problem, sign: 'failed' }] : [],
      value: path,
      placeholder: './values.yaml',
      isPath: true,
      check: (text) => (text.trim() === '' ? { message: 'Enter a file path.' } : undefined),
    });
    if (reply.kind !== 'chosen') return undefined;
    const answer = reply.value.trim();
    path = isContent(answer) ? '' : answer;
    const values = await readValues(
      state.context,
      path === answer ? path : placeholderFor('your answer'),
    );
    if (typeof values !== 'string') return startFrom(state, path, values);
    problem = values;
  }
}

export function startFrom(state: WizardState, path: string, values: Tree): WizardState {
  return {
    ...withChoices(state, { presets: [], files: [path] }),
    files: { ...state.files, [path]: values },
    isCustom: false,
    isReinstall: false,
  };
}

/** Returns the values of a file, or a text that says what is wrong with the file. */
export async function readValues(options: ReadOptions, path: string): Promise<Tree | string> {
  try {
    const parsed = parseValuesFile(await readTextFile(path, options), path, true);
    if (parsed.ok) return parsed.document.toTree();
    return parsed.problems.map(({ message, next = '' }) => `${message} ${next}`.trim()).join('\n');
  } catch (error) {
    return problemsOf(error)
      .map(({ message, why = '' }) => `${message} ${why}`.trim())
      .join('\n');
  }
}

/** Returns the values of each readable file by its path, and a problem for each unreadable file. */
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
