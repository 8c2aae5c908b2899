import { joinWithAnd } from '../base/text.ts';
import { commandOf } from '../shell/command.ts';
import { printPath } from '../values/path.ts';
import { setFlag } from '../values/set-flag.ts';
import type { Finding, Remedy, ValueChange } from './types.ts';

/**
 * A fix as lines: what to do, and indented below it the commands and flags for it.
 *
 * Two marks fit the flags to a running release. With `dropsByNull`, a removal prints as
 * `--set KEY=null`, because the value is in no file to take it out of. With `needsReuse`, a fix that
 * sets a value also prints `--reuse-values`. A removal alone does not.
 */
export function describeRemedy(
  {
    text,
    command,
    flags,
    changes = [],
    needsReuse: reuses,
    dropsByNull: byNull,
    idleFlags: idle = [],
  }: Remedy,
  emphasise = (line: string) => line,
): string[] {
  const sets = changes.map(({ path, value }) => {
    if (value === undefined && byNull) return commandOf('', '--set', `${printPath(path)}=null`);
    if (value === undefined) return `take ${printPath(path)} out of the values`;
    return commandOf('', ...setFlagsOf({ path, value }));
  });
  const below = [...(command?.split('\n') ?? []), ...(flags ? [flags] : sets)];
  const addsSet = flags
    ? flags.includes('--set')
    : changes.some(({ value }) => value !== undefined);
  if (reuses && addsSet) below.push('--reuse-values');
  if (!flags && idle.length > 0) below.push(`leave out ${joinWithAnd(idle)}`);
  return [...text.split('\n'), ...below.map((line) => `  ${emphasise(line)}`)];
}

/** Makes the fixes keep the live values: see `needsReuse`. */
export function withReuse(finding: Finding): Finding {
  const remedies = finding.remedies?.map((one): Remedy => ({ ...one, needsReuse: true }));
  return { ...finding, ...(remedies && { remedies }) };
}

/** The flag that sets a value, and its argument. */
export function setFlagsOf({ path, value }: ValueChange): string[] {
  const { kind, expression } = setFlag(printPath(path), value);
  return [`--${kind}`, expression];
}
