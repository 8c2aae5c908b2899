import type { Problem } from '../base/errors.ts';
import { suggest } from '../base/suggest.ts';
import type { Command } from '../shell/command.ts';
import { type CommandName, commandNames, type GivenFlags } from '../shell/typed-command.ts';
import { findPasswordsInArguments } from '../values/credentials.ts';
import { commandTable } from './command-table.ts';
import { readEnvironment } from './environment-flags.ts';
import { resolveFlagConflicts } from './exclusive-flags.ts';
import type { Flag } from './flag.ts';
import { flagsOf, flagTable } from './flag-table.ts';
import { type FlagValues, readFlagValues } from './flag-values.ts';
import { foreignCommands, translateForeign } from './foreign-flags.ts';
import { findFlagsTakenByNpm } from './npm-flags.ts';
import { commandTarget, startedAs, typedCommand } from './own-command.ts';
import { positionalsOf, readTokens } from './tokens.ts';

/** The parsed command line. */
export interface Invocation {
  readonly command: CommandName;
  /** Whether the user typed the command, or it is the default. */
  readonly commandGiven: boolean;
  readonly operands: readonly string[];
  readonly flags: FlagValues;
  /** How to start the program again, if not by its plain name. */
  readonly program: Command | undefined;
  /** Flags set by an environment variable, not by an argument. */
  readonly fromEnvironment: ReadonlySet<string>;
  /** Flags given as arguments. */
  readonly typed: GivenFlags;
  /** Variables that are not used, because a typed flag excludes them. */
  readonly notices: readonly string[];
  readonly problems: readonly Problem[];
}

export const defaultCommand = 'install';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Parses the arguments (without node and script) and the XERV_DEPLOY_* variables. Arguments
 * override variables. Never throws: errors are in `problems`.
 */
export function parseInvocation(
  given: readonly string[],
  environment: Environment,
  program?: Command,
): Invocation {
  const { args, changes, problems: foreign } = translateForeign(given);
  const { isCutByNpm, ...typed } = parseOwn(given, environment, program);
  if (isCutByNpm || args === given) return typed;
  const { isCutByNpm: _, ...invocation } = parseOwn(args, environment, program);
  const [first] = changes;
  const others = [...foreign, ...invocation.problems];
  if (first === undefined) return { ...invocation, problems: others };
  const translated = {
    ...(changes.length === 1
      ? { message: first }
      : { message: 'This is written for helm or kubectl.', why: changes.join('\n') }),
    // Only if it can run.
    ...(others.length === 0 && {
      next: `Run this instead: ${typedCommand(commandTarget(invocation))}`,
    }),
  };
  return { ...invocation, problems: [translated, ...others] };
}

/** @returns also whether npm kept some of the flags for itself */
function parseOwn(
  given: readonly string[],
  environment: Environment,
  program: Command | undefined,
): Invocation & { readonly isCutByNpm: boolean } {
  const problems: Problem[] = [...findPasswordsInArguments(given)];
  const args = given.map((argument) => withPlainDashes(argument, problems));
  const tokens = readTokens(args);
  const positionals = positionalsOf(tokens);
  const word = positionals[0]?.value;
  const command = readCommand(word, problems);
  const flags = flagsOf(commandTable[command].groups);
  const seeHelp = `All flags: ${startedAs(program, command, '--help')}`;

  const values = new Map<string, (string | boolean)[]>();
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    const value = readToken(token, { flags, command, seeHelp }, problems);
    if (value) values.set(value.name, [...(values.get(value.name) ?? []), value.value]);
  }
  problems.push(...findRewrittenPaths(values, environment));
  const typed = new Map(values);
  const fromEnvironment = new Set<string>();
  for (const flag of flags) {
    if (values.has(flag.name)) continue;
    const fromVariable = readEnvironment(flag, environment, problems);
    if (fromVariable === undefined) continue;
    values.set(flag.name, fromVariable);
    fromEnvironment.add(flag.name);
  }
  const notices = resolveFlagConflicts(values, fromEnvironment, problems);
  const operands = positionals.slice(1).map((token) => token.value);
  const allowed = commandTable[command].operand ? 1 : 0;
  const unexpected = operands.slice(allowed);
  const kept = findFlagsTakenByNpm({ args, flags, given: typed, unexpected }, environment);
  for (const operand of unexpected)
    problems.push({
      message: `${command} takes no argument "${operand}"`,
      next: explainOperand(operand, { flags, seeHelp }),
    });
  return {
    command,
    commandGiven: word !== undefined,
    operands,
    flags: readFlagValues(values),
    program,
    fromEnvironment,
    typed,
    notices,
    // The other problems are consequences of this one.
    problems: kept ? [kept] : problems,
    isCutByNpm: kept !== undefined,
  };
}

/** Chats and word processors turn the two dashes of a flag into one long dash. */
function withPlainDashes(argument: string, problems: Problem[]): string {
  const [, name = ''] = /^-?[\u2010-\u2015\u2212]-*([a-zA-Z][\w-]*)/.exec(argument) ?? [];
  if (name === '') return argument;
  const meant = `${name.length === 1 ? '-' : '--'}${name}`;
  const end = argument.indexOf(name) + name.length;
  problems.push({
    message: `${argument.slice(0, end)} begins with a long dash. Did you mean ${meant}?`,
    where: meant,
  });
  return meant + argument.slice(end);
}

/** Git Bash rewrites a path in an argument, such as /api, to one on the disk. */
function findRewrittenPaths(
  given: ReadonlyMap<string, readonly (string | boolean)[]>,
  { MSYSTEM }: Readonly<Record<string, string | undefined>>,
): Problem[] {
  if (!MSYSTEM) return [];
  return ['set', 'set-string'].flatMap((name) =>
    (given.get(name) ?? []).flatMap((text): Problem[] => {
      const [, path, rewritten, meant] =
        /^([^=]*)=([A-Z]:\/(?:.*\/)?(?:Git|msys64)(\/.*))$/.exec(String(text)) ?? [];
      if (path === undefined) return [];
      return [
        {
          message: `Git Bash changed ${path}=${meant} to ${path}=${rewritten}`,
          next: 'Put MSYS_NO_PATHCONV=1 before the command.',
          where: `--${name}`,
        },
      ];
    }),
  );
}

function readCommand(word: string | undefined, problems: Problem[]): CommandName {
  if (word === undefined) return defaultCommand;
  const command = commandNames.find((name) => name === word);
  if (command) return command;
  const near = foreignCommands[word] ?? suggest(word, commandNames);
  problems.push({
    message: `There is no command "${word}"${near ? `. Did you mean ${near}?` : ''}`,
    next: `The commands: ${commandNames.join(', ')}`,
  });
  return defaultCommand;
}

type OptionToken = {
  readonly rawName: string;
  readonly name: string;
  readonly value?: string | undefined;
};

/** The command, for the problems of its arguments. */
interface Known {
  readonly command: CommandName;
  readonly flags: readonly Flag[];
  /** Where all its flags are listed. */
  readonly seeHelp: string;
}

function readToken(
  token: OptionToken,
  known: Known,
  problems: Problem[],
): { name: string; value: string | boolean } | undefined {
  const { flags } = known;
  const flag = flags.find((candidate) => candidate.name === token.name);
  const negated = flags.find(
    (candidate) => candidate.kind === 'boolean' && `no-${candidate.name}` === token.name,
  );
  if (!flag && negated && token.value === undefined) return { name: negated.name, value: false };
  if (!flag) {
    problems.push(describeUnknown(token, known));
    return undefined;
  }
  if (flag.kind === 'boolean') {
    if (token.value === undefined) return { name: flag.name, value: true };
    if (token.value === 'true' || token.value === 'false')
      return { name: flag.name, value: token.value === 'true' };
    problems.push({
      message: `--${flag.name} takes no value`,
      next: `Write --${flag.name} alone.`,
    });
    return undefined;
  }
  if (token.value === undefined) {
    problems.push({ message: `--${flag.name} needs a value: --${flag.name} ${flag.placeholder}` });
    return undefined;
  }
  const problem = checkChoice(flag, token.value, `--${flag.name}`);
  if (problem) problems.push(problem);
  return problem ? undefined : { name: flag.name, value: token.value };
}

/** Checks the value of a flag with fixed choices. */
function checkChoice(flag: Flag, value: string, where: string): Problem | undefined {
  if (!flag.choices || flag.choices.includes(value)) return undefined;
  const near = suggest(value, flag.choices);
  return {
    message: `${where} cannot be "${value}"${near ? `. Did you mean ${near}?` : ''}`,
    next: `One of: ${flag.choices.join(', ')}`,
  };
}

function describeUnknown(token: OptionToken, { flags, command, seeHelp }: Known): Problem {
  const elsewhere = flagTable.filter((flag) => flag.name === token.name);
  if (elsewhere.length > 0) {
    const commands = commandNames.filter((name) =>
      elsewhere.some(({ group }) => commandTable[name].groups.includes(group)),
    );
    return { message: `${command} has no ${token.rawName}; it belongs to ${commands.join(', ')}` };
  }
  const near = suggest(
    token.name,
    flags.map((flag) => flag.name),
  );
  return {
    message: `There is no flag ${token.rawName}${near ? `. Did you mean --${near}?` : ''}`,
    next: seeHelp,
  };
}

/** What a user may have meant with an argument that the command does not take. */
function explainOperand(operand: string, { flags, seeHelp }: Omit<Known, 'command'>): string {
  if (operand.includes('=')) return 'To set a value, put --set before it.';
  if (/^(?:svc|service|pods?|deploy(?:ment)?|sts|statefulset)\//.test(operand))
    return 'Leave it out: the command finds the pods of the release.';
  // helm expects the release's name there.
  if (flags.some(({ name }) => name === 'release'))
    return `Name the release with --release ${operand}, and the namespace with -n NAMESPACE.`;
  return seeHelp;
}
