import type { GivenFlags } from '../shell/typed-command.ts';
import type { FlagName } from './flag-table.ts';

/** A name that is written out must be a flag's. One that comes from a table is any text. */
type Read<T> = <Name extends string>(name: Name & (string extends Name ? unknown : FlagName)) => T;

/** The flags of an invocation, from arguments and environment variables. */
export interface FlagValues {
  /** The last value; undefined if there is none. */
  readonly text: Read<string | undefined>;
  /** All values, in order. */
  readonly list: Read<readonly string[]>;
  /** The last value as text, for any kind of flag: a boolean gives `true` or `false`. */
  readonly answer: Read<string | undefined>;
  /** Undefined if neither `--name` nor `--no-name` was given. */
  readonly choice: Read<boolean | undefined>;
  readonly isOn: Read<boolean>;
}

export function readFlagValues(given: GivenFlags): FlagValues {
  const all = (name: string) => given.get(name) ?? [];
  const list = (name: string) => all(name).filter((value) => typeof value === 'string');
  const choice = (name: string) => all(name).findLast((value) => typeof value === 'boolean');
  return {
    list,
    choice,
    text: (name) => list(name).at(-1),
    answer: (name) => all(name).at(-1)?.toString(),
    isOn: (name) => choice(name) === true,
  };
}

/** A copy with some flags replaced; an empty list removes a flag. */
export function withFlags(
  flags: FlagValues,
  others: Readonly<Record<string, readonly (string | boolean)[]>>,
): FlagValues {
  const over = readFlagValues(new Map(Object.entries(others)));
  const pick = (name: string) => (Object.hasOwn(others, name) ? over : flags);
  return {
    list: (name) => pick(name).list(name),
    answer: (name) => pick(name).answer(name),
    choice: (name) => pick(name).choice(name),
    text: (name) => pick(name).text(name),
    isOn: (name) => pick(name).isOn(name),
  };
}
