import { maskRandomKeys } from '../base/random-keys.ts';
import { maskValue } from '../base/suspected-passwords.ts';
import type { Known } from '../values/mask.ts';
import { maskFreeText, maskSet } from '../values/mask-set.ts';
import type { FlagGroup } from './command-table.ts';

/** A flag, for parsing, help, the docs and the environment variables. */
export interface Flag {
  /** Without the dashes. */
  readonly name: string;
  readonly short?: string;
  /** `list` may be given several times. */
  readonly kind: 'boolean' | 'text' | 'list';
  /** Represents the value in help. */
  readonly placeholder?: string;
  readonly choices?: readonly string[];
  readonly help: string;
  readonly group: FlagGroup;
  /** Subheading within a large group. */
  readonly heading?: string;
  /** Whether `--no-NAME` differs from leaving the flag out. */
  readonly hasOpposite?: true;
}

/**
 * A flag as arguments, as the documentation writes it: `-f values.yaml`, `--preset redis`,
 * `--alerts`, `--no-alerts`, `--confirm=xerv`. Secrets are masked.
 * @param hidesText whether all free text is masked, too
 */
export function flagArguments(
  { name, short }: Pick<Flag, 'name' | 'short'>,
  value: string | boolean,
  known: Known,
  hidesText = false,
): readonly string[] {
  if (typeof value === 'boolean') return [value ? `--${name}` : `--no-${name}`];
  // An empty value, or one with a leading dash, must be attached with "=".
  if (value === '' || /^-./.test(value) || name === 'confirm')
    return [`--${name}=${maskValue(value)}`];
  // Its value is a path, whatever the key is called.
  if (name === 'set-file') return ['--set-file', value];
  const isSet = ['set', 'set-string', 'set-json', 'set-literal'].includes(name);
  const flag = short ? `-${short}` : `--${name}`;
  if (isSet) return [flag, maskSet(flag, hidesText ? maskFreeText(flag, value) : value, known)];
  // The name of a context or a folder may be random, too, but only a URL can hold a key.
  const masked = maskValue(value);
  return [flag, value.includes('://') ? maskRandomKeys(name, masked) : masked];
}
