import type { Path } from './tree.ts';

/**
 * Formats a path for `--set`: `a.b[0].c`. Dots, commas, brackets, equals signs and backslashes in
 * keys are escaped (`nodeSelector.kubernetes\.io/os`).
 */
export function printPath(path: Path): string {
  let text = '';
  for (const step of path) {
    if (typeof step === 'number') text += `[${step}]`;
    else text += `${text === '' ? '' : '.'}${step.replace(/[\\.,=[\]]/g, '\\$&')}`;
  }
  return text;
}

/**
 * Parses a path in the format of `printPath`.
 *
 * @returns undefined if the text is not a path: an empty key, or an index that is not a number
 */
export function parsePath(text: string): Path | undefined {
  const path: (string | number)[] = [];
  const step = /(?:^|(?<!^)\.)((?:[^\\.[\]]|\\[\s\S])+)|\[(\d{1,5})\]/y;
  while (step.lastIndex < text.length) {
    const match = step.exec(text);
    if (match === null) return undefined;
    if (match[2] !== undefined) path.push(Number(match[2]));
    else path.push((match[1] ?? '').replace(/\\([\s\S])/g, '$1'));
  }
  return path.length === 0 || typeof path[0] === 'number' ? undefined : path;
}

/** Whether two paths are equal, or one is the beginning of the other. */
export function overlap(a: Path, b: Path): boolean {
  const length = Math.min(a.length, b.length);
  return a.slice(0, length).every((part, index) => part === b[index]);
}

/** Cuts a path before its first index. helm can replace a list only as a whole. */
export function upToList(path: Path): Path {
  const index = path.findIndex((step) => typeof step === 'number');
  return index === -1 ? path : path.slice(0, index);
}

const maxPaths = 5;

/** Shortens a long list to one path for each top-level value. */
export function summarisePaths(paths: readonly Path[]): Path[] {
  if (paths.length <= maxPaths) return [...paths];
  return [...new Set(paths.map(([key]) => key))].map((key) =>
    paths.filter((path) => path[0] === key).reduce(commonStart),
  );
}

function commonStart(one: Path, other: Path): Path {
  const end = one.findIndex((step, index) => step !== other[index]);
  return end === -1 ? one : one.slice(0, end);
}
