import { environmentVariable } from '../base/environment-variable.ts';
import { typedCommand } from '../cli/own-command.ts';
import { yesNo } from '../questions/question.ts';
import { withVariables } from '../shell/command.ts';
import type { TypedCommand } from '../shell/typed-command.ts';
import { setKinds } from '../values/set.ts';
import { setFlag } from '../values/set-flag.ts';
import { currentValues, replacesApiKey, targetOf, type WizardState } from './state.ts';

/**
 * The command that does the same without the wizard. A URL with a password is passed in a
 * variable, whose value the user adds.
 * @param needsName whether consent needs the release's name
 */
export function equivalentCommand(state: WizardState, needsName: boolean): string {
  const variables = currentValues(state)
    .answers.filter(({ isSecret }) => isSecret)
    .map(({ question }) => [environmentVariable({ name: question.flag }), '...']);
  const target = { ...targetOf(state), typed: () => chosenCommand(state) };
  const command = typedCommand(target, needsName ? { confirm: [state.choices.release] } : {});
  return withVariables(Object.fromEntries(variables), command);
}

/** No screen asks about these flags, so the command repeats them as they were given. */
const repeatedFlags = ['timeout', 'history-max'];

/** Returns the choices as a typed command. URLs with a password are left out. */
export function chosenCommand(state: WizardState): TypedCommand {
  const { choices, context } = state;
  const isChange = choices.intent === 'change';
  const answers = currentValues(state).answers.filter(({ isSecret }) => !isSecret);
  const pairs = (record: Readonly<Record<string, string>>) =>
    Object.entries(record).map(([name, text]) => `${name}=${text}`);
  return {
    command: isChange ? 'upgrade' : 'install',
    operands: [],
    flags: new Map<string, readonly (string | boolean)[]>([
      ['preset', choices.presets],
      ['values', choices.files],
      ['reset-values', isChange && choices.resetValues ? [true] : []],
      ...answers.map(
        ({ question, text }) =>
          [question.flag, [question.choices === yesNo ? text !== 'false' : text]] as const,
      ),
      ...editFlags(choices.edits),
      ['skip-check', pairs(choices.skips)],
      ['manual-changes', state.manualChanges ? [state.manualChanges] : []],
      ['new-api-key', replacesApiKey(state) ? [true] : []],
      ['pipeline', choices.pipeline ? [choices.pipeline] : []],
      ['no-pipeline', choices.pipeline === false ? [true] : []],
      ...repeatedFlags.map((name) => [name, context.flags.list(name)] as const),
    ]),
  };
}

/** Turns the edits, which are JSON texts by path, into `--set` flags. */
function editFlags(edits: Readonly<Record<string, string>>): [string, string[]][] {
  const paths = Object.keys(edits);
  const overlap = (a: string, b: string) => a !== b && (a.startsWith(b) || b.startsWith(a));
  const flags = Object.entries(edits).map(([path, json]) =>
    // Overlapping paths must apply in their order, and only flags of the same kind do that.
    paths.some((otherPath) => overlap(path, otherPath))
      ? { kind: 'set-json', expression: `${path}=${json}` }
      : setFlag(path, JSON.parse(json)),
  );
  return setKinds.map((name) => [
    name,
    flags.flatMap(({ kind, expression }) => (kind === name ? expression : [])),
  ]);
}
