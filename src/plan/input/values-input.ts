import type { Problem } from '../../base/errors.ts';
import type { Answers } from '../../base/question-id.ts';
import { collect } from '../../base/refuse.ts';
import { maskUrl } from '../../base/url-credentials.ts';
import { contradictions } from '../../cli/exclusive-flags.ts';
import { commandTarget, typedCommand } from '../../cli/own-command.ts';
import { isOnPath } from '../../cluster/process/find-program.ts';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { questions } from '../../questions/catalogue.ts';
import { flagOf, yesNo } from '../../questions/question.ts';
import { onCluster } from '../../shell/cluster-commands.ts';
import { chain, mapCalls } from '../../shell/command.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import type { ValuesDocument } from '../../values/file/document.ts';
import { parseHeader } from '../../values/file/header.ts';
import { parseValuesFile, type ShellContext } from '../../values/file/values-file.ts';
import { type Layers, userValues } from '../../values/layers.ts';
import { coalesce } from '../../values/merge.ts';
import { describeOtherFile, recognizeAddress } from '../../values/other-file.ts';
import type { PresetFile } from '../../values/presets.ts';
import type { Values } from '../../values/schema/index.ts';
import { readPipelineFlags } from './pipeline-input.ts';
import { readPreset, readPresets, unknownPreset } from './preset-files.ts';
import { readSets } from './sets.ts';
import { stackLayers, type ValueChoices } from './stack-layers.ts';

/** The values that the user gives, by flags or in the wizard. */
export interface ValuesInput {
  readonly chosen: ValueChoices;
  /** The layers of `chosen`, without the values of a live release. */
  readonly layers: Layers;
  /** The strongest file, on which a new values file is based. */
  readonly topmostFile: { readonly path: string; readonly document: ValuesDocument } | undefined;
  readonly warnings: readonly Problem[];
}

/**
 * Reads presets, values files, question flags, the pipeline and `--set`.
 * @param problems receives all problems, except the `setProblems`, which a caller may be able to correct
 * @param conflicts receives the flags that contradict another choice.
 */
export async function readValuesInput(
  context: CommandContext,
  problems: Problem[],
  conflicts: Problem[] = problems,
) {
  const [presets, files] = await Promise.all([
    readNamedPresets(context, problems),
    readFiles(context, problems),
  ]);
  const answers = readAnswers(context, conflicts);
  const start = {
    presets,
    files: files.map(({ path, document, isBlank }) => ({
      path,
      values: document.toTree(),
      isBlank,
    })),
  };
  const answered = stackLayers({ ...start, answers });
  problems.push(...answered.problems);
  conflicts.push(...findConflicts(answers, answered.layers));
  const pipeline = await readPipelineFlags(context, problems);
  const chosen = { ...start, answers, pipeline, ...(await readSets(context, problems)) };
  const { layers, problems: all, warnings: ofSets } = stackLayers(chosen);
  const warnings = [...files.flatMap((file) => file.warnings), ...ofSets];
  const input = { chosen, layers, topmostFile: files.at(-1), warnings } satisfies ValuesInput;
  return { input, files, setProblems: all.slice(answered.problems.length) };
}

/** Prints the warnings about the given values, for commands without a review. */
export function printWarnings({ showOnStderr }: CommandContext, { warnings }: ValuesInput): void {
  for (const { message } of warnings) showOnStderr(`Warning: ${message}\n`);
}

async function readNamedPresets(
  { flags, packageRoot }: CommandContext,
  problems: Problem[],
): Promise<readonly PresetFile[]> {
  const names = flags.list('preset');
  const presets = await Promise.all(names.map((name) => readPreset(packageRoot, name)));
  const missing = names.filter((_, index) => presets[index] === undefined);
  if (missing.length > 0) {
    const known = (await readPresets(packageRoot)).map(({ name }) => name);
    problems.push(...missing.map((name) => unknownPreset(name, known)));
  }
  return presets.filter((preset) => preset !== undefined);
}

async function readFiles(context: CommandContext, problems: Problem[]) {
  const paths = context.flags.list('values');
  if (paths.filter((path) => path === '-').length > 1)
    problems.push({ message: 'Standard input can be read only once.', where: '--values -' });
  if (paths.length === 0) return [];

  const bundled = context.flags.text('chart') === undefined;
  const read = await Promise.all(
    paths.map(async (path) => {
      const address = recognizeAddress(path);
      if (address) {
        problems.push(describeOtherFile(maskUrl(path), address, shellFor(context, path).through));
        return undefined;
      }
      const text = await collect(() => readTextFile(path, { stdin: context.stdin }), problems);
      if (text === undefined) return undefined;

      const name = path === '-' ? 'standard input' : path;
      const parsed = parseValuesFile(text, name, bundled, shellFor(context, path));
      if (parsed.ok)
        return {
          path,
          isBlank: text.trim() === '',
          header: parseHeader(text),
          document: parsed.document,
          warnings: parsed.warnings,
        };
      problems.push(...parsed.problems);
      return undefined;
    }),
  );
  return read.filter((file) => file !== undefined);
}

/** Describes how the user's command could read a values file through another program. */
function shellFor({ invocation, env }: CommandContext, path: string): ShellContext {
  const given = invocation.flags.list('values');
  const values = given.map((file) => (file === path ? '-' : file));
  const target = commandTarget(invocation);
  const command = typedCommand(target, { values });
  // Standard input can be read only once.
  const isStdinFree = path === '-' || !given.includes('-');
  return {
    file: path === '-' ? 'FILE' : path,
    through: (line) =>
      isStdinFree
        ? chain(onCluster(target, line), '|', command)
        : mapCalls(onCluster(target, line), (call) => ({ ...call, output: 'FILE' })),
    environment: env,
    hasEnvsubst: isOnPath('envsubst', env),
  };
}

/**
 * Decides between flags that contradict each other: an argument wins over a variable.
 * @returns the flags to ignore
 */
function findOverruled({ flags, invocation }: CommandContext, problems: Problem[]): string[] {
  return contradictions.flatMap(({ flag, answer, other, why }) => {
    if (flags.answer(flag) !== answer || !flags.answer(other)) return [];
    const variables = [flag, other].filter((name) => invocation.fromEnvironment.has(name));
    const where = flagOf({ flag, choices: yesNo }, answer);
    if (variables.length === 1) return variables;
    problems.push({ message: `${where} ${why}.`, next: 'Leave out one of them.', where });
    return flag;
  });
}

function readAnswers(context: CommandContext, conflicts: Problem[]): Answers {
  const overruled = findOverruled(context, conflicts);
  return Object.fromEntries(
    questions.flatMap(({ id, flag }) => {
      const text = context.flags.answer(flag);
      return text === undefined || overruled.includes(flag) ? [] : [[id, text]];
    }),
  );
}

/** Finds the question flags that other given values would override. */
function findConflicts(answers: Answers, layers: Layers): readonly Problem[] {
  const given = questions.flatMap(({ id, flag, conflict }) => {
    const answer = answers[id];
    return conflict && answer !== undefined ? [{ flag, answer, conflict }] : [];
  });
  if (given.length === 0) return [];
  // Conflicts depend on the values that the templates see, which include the defaults.
  const values: unknown = coalesce(chartDefaults, userValues(layers));
  return given.flatMap(({ flag, answer, conflict }) => {
    const problem = conflict(answer, values as Values);
    return problem ? [{ ...problem, where: `--${flag}` }] : [];
  });
}
