import type { Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { idsIn } from '../base/question-id.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { hasPassword } from '../base/url-credentials.ts';
import { withFlags } from '../cli/flag-values.ts';
import type { CommandContext } from '../command-context.ts';
import { readPresets } from '../plan/input/preset-files.ts';
import { readSkips } from '../plan/input/skips.ts';
import { readTargetFlags } from '../plan/input/target-flags.ts';
import { readValuesInput } from '../plan/input/values-input.ts';
import { SecretMaterial } from '../values/secret-material.ts';
import { answeredBy } from './choices/choices.ts';
import { editsIn } from './choices/edits.ts';
import type { Start } from './state.ts';

/**
 * Reads the invocation as a command does. Flags of questions become answers, and `--set` becomes edits.
 * @throws DeployError (2) if the invocation is wrong
 */
export async function readStart(context: CommandContext): Promise<Start> {
  const { flags, invocation, packageRoot } = context;
  const { namespace, release, problems: targetProblems } = readTargetFlags(flags, invocation);
  const problems: Problem[] = [...invocation.problems, ...targetProblems];
  const conflicts: Problem[] = [];
  const { input, setProblems } = await readValuesInput(
    keepingKeyboard(context, problems),
    problems,
    conflicts,
  );
  const skips = readSkips(context, problems);
  throwIfProblems(exitCodes.usage, [...problems, ...setProblems]);

  const { answers, files, pipeline, setFiles } = input.chosen;
  const presets = flags.list('preset');
  const edits = editsIn(input.layers);
  const typed = { presets, answers: idsIn(answers), edits: Object.keys(edits) };
  const secrets = Object.entries(answers).filter(([, text]) => hasPassword(text));

  return {
    context,
    given: {
      start: presets.length > 0 || files.length > 0,
      answers: answeredBy(answers),
      setFiles,
      warnings: conflicts.map(({ where, message }) => ({
        message: `${where} is not used. ${message}`,
      })),
    },
    presets: await readPresets(packageRoot),
    cluster: undefined,
    choices: {
      intent: invocation.command === 'uninstall' ? 'uninstall' : 'install',
      context: flags.text('context'),
      namespace,
      release,
      presets,
      files: flags.list('values'),
      pipeline: flags.isOn('no-pipeline') ? false : flags.text('pipeline'),
      resetValues: flags.isOn('reset-values'),
      answers: Object.fromEntries(Object.entries(answers).filter(([, text]) => !hasPassword(text))),
      edits,
      typed,
      skips: Object.fromEntries(skips),
    },
    secrets: Object.fromEntries(secrets.map(([id, text]) => [id, new SecretMaterial(text)])),
    pipeline,
    files: { layers: Object.fromEntries(files.map(({ path, values }) => [path, values])) },
    ended: [],
    fileNews: [],
  };
}

/** Refuses `--pipeline -`, and returns a context without it, so that nothing waits for that input. */
function keepingKeyboard(context: CommandContext, problems: Problem[]): CommandContext {
  if (context.flags.text('pipeline') !== '-') return context;
  problems.push({
    message: 'The wizard needs standard input for the keyboard.',
    next: 'Name the file of the pipeline.',
    where: '--pipeline',
  });
  return { ...context, flags: withFlags(context.flags, { pipeline: [] }) };
}
