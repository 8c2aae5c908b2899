import { environmentVariable } from '../base/environment-variable.ts';
import { flagsOf } from './flag-table.ts';
import { type FlagValues, withFlags } from './flag-values.ts';
import { givingValues } from './helm/values.ts';
import type { Invocation } from './parse.ts';
import { pipeAdvice, type Terminal } from './terminal.ts';

/** Flags that make the wizard's questions unnecessary. */
const answering = ['yes', 'dry-run', 'output', 'plan'];
/** Flags that answer the questions of an uninstall. */
const answeringUninstall = ['keep-data', 'delete-data', 'confirm', 'ignore-not-found'];
/** The wizard supports only the bundled chart. */
const foreignChart = ['chart', 'chart-version'];
const wizardOnly = ['resume', 'fresh'];

/**
 * Whether to open the wizard: on a terminal, without a command, or for an uninstall without flags
 * that answer its questions.
 */
export function opensWizard(
  { command, commandGiven, flags }: Pick<Invocation, 'command' | 'commandGiven' | 'flags'>,
  { interactive }: Pick<Terminal, 'interactive'>,
): boolean {
  if (!interactive || (commandGiven && command !== 'uninstall')) return false;
  // Values on standard input would take the keyboard.
  if (flags.list('values').includes('-')) return false;
  return ![...answering, ...answeringUninstall, ...foreignChart].some(
    (name) => flags.answer(name) !== undefined,
  );
}

/**
 * Prepares an invocation that does not open the wizard, and refuses the wizard's flags. Without a
 * command and without values it is `upgrade --install`, so that an installed release keeps its values.
 */
export function withoutWizard(
  invocation: Invocation,
  terminal: Pick<Terminal, 'redirected'> = {},
): Invocation {
  const { commandGiven, flags, typed } = invocation;
  const why = opensWizard(invocation, { interactive: true }) && pipeAdvice(terminal);
  const refused = wizardOnly
    .filter((name) => flags.isOn(name))
    .map((name) => ({
      message: `--${name} is for the wizard, which opens on a terminal, without a command or for uninstall.`,
      ...(why && { why }),
      where: `--${name}`,
    }));
  const checked = { ...invocation, problems: [...invocation.problems, ...refused] };
  if (commandGiven || choosesValues(flags)) return checked;
  return {
    ...checked,
    command: 'upgrade',
    flags: withFlags(flags, { install: [true] }),
    typed: new Map([['install', [true]], ...typed]),
  };
}

const choosesValues = (flags: FlagValues): boolean =>
  flagsOf(['questions']).some(({ name }) => flags.answer(name) !== undefined) ||
  [...givingValues, 'pipeline', 'plan'].some((name) => flags.list(name).length > 0) ||
  ['no-pipeline', 'reset-values'].some((name) => flags.isOn(name));

/** The wizard asks what to do after a failure. It refuses the flag, and says that it ignores the variable. */
export function withWizard(invocation: Invocation): Invocation {
  const { flags, fromEnvironment, notices, problems } = invocation;
  const name = 'rollback-on-failure';
  if (!flags.isOn(name)) return invocation;
  const why = 'the wizard asks what to do after a failure.';
  if (fromEnvironment.has(name))
    return {
      ...invocation,
      notices: [...notices, `${environmentVariable({ name })} is not used: ${why}`],
    };
  const problem = {
    message: `--${name} needs a command: ${why}`,
    next: 'Add install or upgrade, or leave the flag out.',
    where: `--${name}`,
  };
  return { ...invocation, problems: [...problems, problem] };
}
