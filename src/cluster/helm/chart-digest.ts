import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { withUnixLineEnds } from '../../base/line-ends.ts';
import { readChartFile } from './chart.ts';
import type { ChartSource } from './types.ts';

/** The paths that have a meaning to helm, and the usual place of a chart's other files. */
const standardPaths =
  /^(?:(?:Chart|values|requirements)\.yaml$|values\.schema\.json$|(?:templates|charts|crds|files)\/)/;

/**
 * Hashes a chart on this machine: an archive, or the chart's own files in a folder.
 * @returns undefined if there is no such chart, or if it cannot be read
 */
export async function localChartDigest({ reference }: ChartSource): Promise<string | undefined> {
  try {
    if (!(await stat(reference)).isFile())
      return await filesDigest(reference, await listOwnFiles(reference));
    const archive = await readFile(reference);
    return `sha256:${createHash('sha256').update(archive).digest('hex')}`;
  } catch {
    return undefined;
  }
}

/** Ignores line ends, so that every checkout of a commit has the same digest. */
export async function filesDigest(folder: string, names: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  for (const name of names.toSorted()) {
    // latin1 keeps every byte, also of a file that is not text.
    const content = withUnixLineEnds(await readFile(join(folder, name), 'latin1'));
    hash.update(`${name}\0${content.length}\0`).update(content, 'latin1');
  }
  return `sha256:${hash.digest('hex')}`;
}

/** Leaves out the files that only share the folder, such as a log or a saved plan. */
async function listOwnFiles(folder: string): Promise<string[]> {
  // Without this test, a mistyped path could make us search the whole disk.
  await stat(join(folder, 'Chart.yaml'));

  const helmignore = (await readChartFile({ reference: folder }, '.helmignore')) ?? '';
  // Unlike git, helm trims each line, and `[!a]` is no negation.
  const patterns = helmignore.split('\n').map((line) => line.trim().replaceAll('[!', '[\\!'));
  // helm always skips the hidden files in templates/.
  const names = await listFiles(folder, matcher(['.git', '/templates/.*', ...patterns]));

  const templates = names.filter((name) => name.startsWith('templates/'));
  const texts = await Promise.all(templates.map((name) => readFile(join(folder, name), 'utf8')));
  const named = matcher(texts.flatMap(findNamedFiles));
  return names.filter((name) => standardPaths.test(name) || named.ignores(name));
}

/** Follows symbolic links, as helm does. */
async function listFiles(folder: string, skipped: Ignore, prefix = ''): Promise<string[]> {
  const names: string[] = [];
  for (const entry of await readdir(join(folder, prefix))) {
    const name = prefix + entry;
    // Another program's temporary file may be gone by now.
    const found = await stat(join(folder, name)).catch(() => undefined);
    if (found?.isFile() && !skipped.ignores(name)) names.push(name);
    if (found?.isDirectory() && !skipped.ignores(`${name}/`))
      names.push(...(await listFiles(folder, skipped, `${name}/`)));
  }
  return names;
}

/**
 * Turns the path of each call such as `.Files.Get (printf "config/%s" $name)` into a pattern.
 * It skips a path that starts with a placeholder, which could match any file.
 */
function findNamedFiles(template: string): string[] {
  const calls = template.matchAll(/files\.\w+\s+(?:\(\s*printf\s+)?["`]([^"`%][^"`]*)/gi);
  return [...calls].map(
    ([, path = '']) => `/${path.replace(/\*\*(?!\/)/g, '**/*').replace(/(?:%\w|\{.*?\})+/g, '*')}`,
  );
}

/** @param patterns in the syntax of `.gitignore` */
const matcher = (patterns: readonly string[]): Ignore =>
  ignore({ ignorecase: false, allowRelativePaths: true }).add(patterns);
