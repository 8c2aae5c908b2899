import { commandOf } from '../shell/command.ts';
import { printPath } from '../values/path.ts';
import { setFlag } from '../values/set-flag.ts';
import type { Remedy } from './types.ts';

/** A fix as lines: what to do, and indented below it the commands and flags for it. */
export function describeRemedy(
  { text, command, flags, changes = [] }: Remedy,
  emphasise = (line: string) => line,
): string[] {
  const sets = changes.map(({ path, value }) => {
    if (value === undefined) return `take ${printPath(path)} out of the values`;
    const { kind, expression } = setFlag(printPath(path), value);
    return commandOf('', `--${kind}`, expression);
  });
  const below = [...(command?.split('\n') ?? []), ...(flags ? [flags] : sets)];
  return [...text.split('\n'), ...below.map((line) => `  ${emphasise(line)}`)];
}
