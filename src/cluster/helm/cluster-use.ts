// `helm template` always renders revision 1, and its `lookup` finds nothing. This finds the releases for which that matters.

import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { ChartSource } from './types.ts';

/** @param source templates, or values as JSON */
export const mentionsLookup = (source: string): boolean =>
  /(?:\b|\\[nt])lookup(?:\s|\\[nrt])+\\*["`$.(]/.test(source);

export const mentionsRevision = (source: string): boolean =>
  /\.Revision\b|"Revision\\*"/.test(source);

const maxArchiveBytes = 64 * 1024 * 1024;

/**
 * Reads all files of a chart as one text, because `tpl` can make a template of any of them.
 * @returns undefined if helm downloads the chart, or if a file cannot be read
 */
export function readChartText({ reference }: ChartSource): Promise<string | undefined> {
  return readText(reference).catch(() => undefined);
}

async function readText(path: string): Promise<string> {
  if ((await stat(path)).isDirectory()) {
    const names = (await readdir(path)).filter((name) => !['.git', 'README.md'].includes(name));
    return (await Promise.all(names.map((name) => readText(join(path, name))))).join('\n');
  }
  const content = await readFile(path);
  const isArchive = content[0] === 0x1f && content[1] === 0x8b;
  return String(isArchive ? gunzipSync(content, { maxOutputLength: maxArchiveBytes }) : content);
}
