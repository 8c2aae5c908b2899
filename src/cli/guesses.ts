import { questionFlag } from '../base/question-id.ts';
import type { Flag } from './flag.ts';
import type { Operands } from './helm/operands.ts';

/** An argument that users try, but that the program does not take. */
export interface Guess {
  /** Its place among the arguments. */
  readonly index: number;
  readonly meant: string;
  readonly message: string;
}

export type IsPreset = (name: string) => boolean;

/** Finds presets and versions that lack their flag. A valid release name is never one of them. */
export function findGuesses(
  { release, chart, unexpected }: Operands,
  flags: readonly Flag[],
  isPreset: IsPreset,
): Guess[] {
  if (!flags.some(({ name }) => name === 'preset')) return [];
  return [...(release && !chart ? [release] : []), ...unexpected].flatMap((word) => {
    const { index, value } = word;
    const needs = (flag: string, what: string) => ({
      index,
      meant: `${flag}=${value}`,
      message: `The ${what} ${value} needs ${flag} before it.`,
    });
    if (/^v?\d+(?:\.\d+){1,2}(?:-[\w.-]+)?$/.test(value))
      return needs(questionFlag('xerv-version'), 'version');
    return word !== release && isPreset(value) ? needs('--preset', 'preset') : [];
  });
}
