import { printPath } from '../values/path.ts';
import type { Remedy } from './types.ts';

/** A fix as lines: what to do, and indented below it the commands and flags for it. */
export function describeRemedy(
  { text, command, flags, changes = [] }: Remedy,
  emphasise = (line: string) => line,
): string[] {
  const sets = changes.map(({ path, value }) =>
    value === undefined
      ? `take ${printPath(path)} out of the values`
      : `--set-json '${printPath(path)}=${JSON.stringify(value)}'`,
  );
  const below = [...(command?.split('\n') ?? []), ...(flags ? [flags] : sets)];
  return [...text.split('\n'), ...below.map((line) => `  ${emphasise(line)}`)];
}
