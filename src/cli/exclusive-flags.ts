import { serverNames, servers } from '../base/backends.ts';
import { environmentVariable } from '../base/environment-variable.ts';
import type { Problem } from '../base/errors.ts';
import type { QuestionId } from '../base/question-id.ts';
import { namesVersion } from '../questions/image.ts';

/** Two flags that exclude each other: with both, one would have no effect. */
interface Exclusion {
  readonly flag: QuestionId | 'reset-values' | 'no-pipeline' | 'resume' | 'delete-data';
  /** The only value that excludes the other flag; by default any but an empty one. */
  readonly value?: string;
  /** The kind of value that excludes it, such as `with a version`. */
  readonly only?: { readonly text: string; readonly holds: (value: string) => boolean };
  readonly other: QuestionId | 'reuse-values' | 'pipeline' | 'fresh' | 'keep-data';
  /** Refused even if one is a variable. Otherwise the typed flag wins. */
  readonly always?: true;
}

export const exclusions: readonly Exclusion[] = [
  ...serverNames.map((name): Exclusion => ({ flag: `${name}-secret`, other: `${name}-url` })),
  { flag: 'expose', value: 'none', other: 'ingress-host' },
  { flag: 'expose', value: 'none', other: 'gateway' },
  { flag: 'image', only: { text: 'with a version', holds: namesVersion }, other: 'xerv-version' },
  { flag: 'reset-values', other: 'reuse-values' },
  { flag: 'no-pipeline', other: 'pipeline' },
  { flag: 'resume', other: 'fresh' },
  // Deleting data cannot be undone.
  { flag: 'delete-data', other: 'keep-data', always: true },
];

interface Contradiction {
  readonly flag: QuestionId;
  readonly answer: string;
  readonly other: QuestionId;
  readonly why: string;
}

/** Answers that rule out another flag, with the reason. */
export const contradictions: readonly Contradiction[] = [
  ...serverNames.flatMap((server) =>
    ([`${server}-url`, `${server}-secret`] as const).map(
      (other): Contradiction => ({
        flag: `${server}-bundled`,
        answer: 'true',
        other,
        why: `runs a new ${servers[server].product}, but --${other} names yours`,
      }),
    ),
  ),
  {
    flag: 'require-api-key',
    answer: 'false',
    other: 'api-key-secret',
    why: 'turns the key off, but --api-key-secret requires one',
  },
];

/**
 * Refuses flags that cannot be used together. A variable that a typed flag excludes is removed instead.
 * @param given all flags, with those from variables
 * @param problems receives the refused pairs
 * @returns a notice for each removed variable
 */
export function resolveFlagConflicts(
  given: Map<string, readonly (string | boolean)[]>,
  fromEnvironment: Set<string>,
  problems: Problem[],
): string[] {
  return exclusions.flatMap(({ flag, value, only, other, always }) => {
    const [one, two] = [flag, other].map((name) => given.get(name)?.at(-1));
    const isGiven = value === undefined ? Boolean(one) : one === value;
    if (!isGiven || two === undefined || two === false || only?.holds(String(one)) === false)
      return [];

    const named = (name: string) => {
      const exact = name === flag && value !== undefined ? value : '';
      return fromEnvironment.has(name)
        ? `${environmentVariable({ name })}${exact && `=${exact}`}`
        : `--${name}${exact && ` ${exact}`}`;
    };
    const [variable, another] = [flag, other].filter((name) => fromEnvironment.has(name));
    if (always || variable === undefined || another !== undefined) {
      problems.push({
        message: `${named(flag)}${only ? ` ${only.text}` : ''} and ${named(other)} cannot be used together.`,
        next: 'Leave one of them out.',
      });
      return [];
    }

    const typed = variable === flag ? other : flag;
    const notice = `${named(variable)} is not used: ${named(typed)} excludes it.`;
    given.delete(variable);
    fromEnvironment.delete(variable);
    return [notice];
  });
}
