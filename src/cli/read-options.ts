import type { Problem } from '../base/errors.ts';
import { suggest } from '../base/suggest.ts';
import { type CommandName, commandNames } from '../shell/typed-command.ts';
import { commandTable } from './command-table.ts';
import type { Flag } from './flag.ts';
import { flagTable } from './flag-table.ts';
import { helmFlagsOf } from './helm/flags.ts';
import type { FlagToken } from './tokens.ts';

/** The command, for the problems of its arguments. */
export interface CommandScope {
  readonly command: CommandName;
  readonly flags: readonly Flag[];
  /** Where all its flags are listed. */
  readonly seeHelp: string;
}

/**
 * The typed flags under our names, with their values.
 * @param problems receives all problems
 * @param notices receives a warning for each of helm's flags that is not followed
 */
export function readOptions(
  options: readonly FlagToken[],
  known: CommandScope,
  problems: Problem[],
  notices: string[],
): Map<string, readonly (string | boolean)[]> {
  const values = new Map<string, (string | boolean)[]>();
  const warnings: FlagWarning[] = [];
  for (const typed of options) {
    const option = translate(typed, known, problems, warnings);
    const read = option && readOption(option, known, problems);
    if (read) values.getOrInsert(read.name, []).push(read.value);
  }
  for (const { text, coveredBy = '' } of warnings)
    if (values.get(coveredBy)?.at(-1) !== true) notices.push(text);
  return values;
}

/** Finds the flag with which plain helm would wait for the pods, even if this command ignores it. */
export function findWaitFlag(options: readonly FlagToken[]): string | undefined {
  return ['wait', 'atomic', 'rollback-on-failure']
    .flatMap((flag) => options.findLast(({ name }) => name === flag) ?? [])
    .find(({ value }) => readBoolean(value) ?? value?.toLowerCase() !== 'hookonly')?.rawName;
}

interface FlagWarning {
  readonly text: string;
  readonly coveredBy: string | undefined;
}

/** @returns undefined for a flag of helm that none of ours replaces */
function translate(
  option: FlagToken,
  known: CommandScope,
  problems: Problem[],
  warnings: FlagWarning[],
): FlagToken | undefined {
  const { name, rawName, value } = option;
  const isOurs = known.flags.some((flag) => flag.name === name);
  const entry = helmFlagsOf(known.command).find(
    ({ names, values }) => names.includes(name) && (values?.test(value ?? '') ?? !isOurs),
  );
  if (!entry) return option;
  const { hasValue, values, ours, convert, warning, coveredBy, instead } = entry;
  const isOff = !hasValue && !values && readBoolean(value) === false;
  if (isOff && (convert || !ours)) return undefined;
  if (ours) {
    const isMissing = hasValue && value === undefined;
    const converted = convert && !isMissing ? convert(value ?? '') : value;
    return translate({ rawName, name: ours, value: converted }, known, problems, warnings);
  }
  if (warning)
    warnings.push({
      text: `Warning: ${rawName}${values ? `=${value}` : ''} has no effect: ${warning}`,
      coveredBy,
    });
  // Without the value, which may be a password.
  if (instead) problems.push({ message: `${known.command} cannot use ${rawName}.`, next: instead });
  return undefined;
}

function readOption(
  option: FlagToken,
  known: CommandScope,
  problems: Problem[],
): { name: string; value: string | boolean } | undefined {
  const { flags } = known;
  const flag = flags.find((candidate) => candidate.name === option.name);
  const negated = flags.find(
    (candidate) => candidate.kind === 'boolean' && `no-${candidate.name}` === option.name,
  );
  if (!flag && negated && option.value === undefined) return { name: negated.name, value: false };
  if (!flag) {
    problems.push(describeUnknown(option, known));
    return undefined;
  }

  if (flag.kind === 'boolean') {
    const value = readBoolean(option.value);
    if (value !== undefined) return { name: flag.name, value };
    problems.push({
      message: `--${flag.name} takes no value`,
      next: `Write --${flag.name} alone.`,
    });
    return undefined;
  }

  if (option.value === undefined) {
    problems.push({ message: `--${flag.name} needs a value: --${flag.name} ${flag.placeholder}` });
    return undefined;
  }
  const problem = checkChoice(flag, option.value, `--${flag.name}`);
  if (problem) problems.push(problem);
  return problem ? undefined : { name: flag.name, value: option.value };
}

/** The spellings that helm takes. A flag without a value is on. */
function readBoolean(text = 'true'): boolean | undefined {
  if (/^(?:true|t|1)$/i.test(text)) return true;
  return /^(?:false|f|0)$/i.test(text) ? false : undefined;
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

function describeUnknown(option: FlagToken, { flags, command, seeHelp }: CommandScope): Problem {
  const elsewhere = flagTable.filter((flag) => flag.name === option.name);
  if (elsewhere.length > 0) {
    const commands = commandNames.filter((name) =>
      elsewhere.some(({ group }) => commandTable[name].groups.includes(group)),
    );
    return { message: `${command} has no ${option.rawName}; it belongs to ${commands.join(', ')}` };
  }
  const near = suggest(
    option.name,
    flags.map((flag) => flag.name),
  );
  return {
    message: `There is no flag ${option.rawName}${near ? `. Did you mean --${near}?` : ''}`,
    next: seeHelp,
  };
}
