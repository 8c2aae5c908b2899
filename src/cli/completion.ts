import { dangers } from '../base/dangers.ts';
import { type CommandName, commandNames } from '../shell/typed-command.ts';
import { commandTable, defaultCommand, findCommand } from './command-table.ts';
import type { Flag } from './flag.ts';
import { flagsOf } from './flag-table.ts';

export interface Candidate {
  readonly name: string;
  readonly help?: string;
}

/** What each command takes as its operand. */
export type OperandCandidates = Readonly<Partial<Record<CommandName, readonly Candidate[]>>>;

/**
 * What can replace the last word of a typed line. The shell chooses those that begin like that word.
 * Undefined if it is a file.
 */
export function candidatesFor(
  line: string,
  operands: OperandCandidates,
): readonly Candidate[] | undefined {
  const words = line.split(/\s/);
  const last = words.pop() ?? '';
  const command = findCommand(words);
  const flags = flagsOf(commandTable[command ?? defaultCommand].groups);
  // A value follows its flag after a space or "=".
  const [start = '', attached] = /^(--[^=]+)=/.exec(last) ?? [];
  const before = attached ?? words.at(-1);
  const flag = flags.find((one) => namesOf(one).some(({ name }) => name === before));
  if (flag && flag.kind !== 'boolean')
    return valuesOf(flag, last.slice(start.length), operands)?.map((value) => ({
      ...value,
      name: start + value.name,
    }));
  if (last.startsWith('-')) return flags.flatMap(namesOf);
  if (command) return operands[command] ?? [];
  return commandNames.map((name) => ({ name, help: commandTable[name].summary }));
}

function valuesOf(
  { name, choices, placeholder }: Flag,
  typed: string,
  operands: OperandCandidates,
) {
  if (choices) return choices.map((choice): Candidate => ({ name: choice }));
  if (name === 'confirm') return dangersAfter(typed);
  if (name === 'preset') return operands.presets;
  // A chart may be a directory or an archive.
  return placeholder === 'FILE' || placeholder === 'CHART' ? undefined : [];
}

/** Continues `RELEASE:` or `RELEASE:DANGER,`. Users type the release's name themselves, because it is their consent. */
function dangersAfter(typed: string): Candidate[] {
  const [start] = /^[^:]+:(?:.*,)?/.exec(typed) ?? [];
  if (!start) return [];
  return Object.entries(dangers).map(([name, help]) => ({ name: start + name, help }));
}

function namesOf({ name, short, hasOpposite, help }: Flag): readonly Candidate[] {
  const names = [
    ...(short ? [`-${short}`] : []),
    `--${name}`,
    ...(hasOpposite ? [`--no-${name}`] : []),
  ];
  return names.map((name) => ({ name, help }));
}
