import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageRoot } from './terminal.ts';

/** A file to write, or a command to run. */
export interface Step {
  readonly file: string | undefined;
  readonly content: string;
  readonly command: string;
}

export const readPage = (name: string): Promise<string> =>
  readFile(join(packageRoot, 'docs', name), 'utf8');

/** A heading and its text, up to the next heading. @throws if the page lacks it */
export function sectionOf(page: string, heading: string): string {
  const section = page.split(/^#{2,} /m).find((one) => one.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`The page has no heading "${heading}".`);
  return section;
}

/** The files and commands of a text, in its order. */
export const stepsOf = (text: string): Step[] =>
  [...text.replaceAll('\\\n', '').matchAll(/^```yaml\n# (\S+)\n([^`]*)```|^\$ (.*)/gm)].map(
    ([, file, content = '', command = '']) => ({ file, content, command }),
  );

/** A command for the playground, and the output that a page shows below it. */
interface Example {
  readonly args: readonly string[];
  /** The runs of lines between the page's "…" lines. */
  readonly excerpts: readonly string[];
}

export const examplesOf = (page: string): Example[] =>
  [...page.matchAll(/^\$ npm start -s -- (.*)\n([^`]*)```/gm)].map(([, line = '', shown = '']) => ({
    args: line.split(' '),
    excerpts: shown.split(/^…\n/m).filter(Boolean),
  }));
