import { type Dirent, readdirSync, type Stats, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { describeFileProblem } from '../../files/file-problem.ts';
import { completed, describeCompletions } from '../ui.ts';

/** The folders from which a typed path starts. */
export interface Folders {
  readonly workingDirectory: string;
  readonly homeDirectory: string;
}

/** The result of Tab. */
export interface Completion {
  readonly text: string;
  /** The matches if there are several, or why there is none. */
  readonly note: string;
}

/** Replaces a leading `~`, as a shell would have done. */
export function expandHome(path: string, { homeDirectory }: Folders): string {
  return path.replace(/^\s*~(?=[/\\]|$)/, () => homeDirectory);
}

/**
 * Completes the last name of a path. It is synchronous on purpose: the next key may be Enter, which
 * must get the completed text.
 */
export function completeFilePath(typed: string, folders: Folders): Completion {
  const text = typed.trimStart();
  // A field may take several files, with spaces between them.
  const [, first = '', rest = ''] = /^([^\s,]+)[\s,]+(.*)$/.exec(text) ?? [];
  if (first && isFile(resolve(folders.workingDirectory, expandHome(first, folders)))) {
    const last = completeFilePath(rest, folders);
    return { ...last, text: text.slice(0, text.length - rest.length) + last.text };
  }
  if (text === '~' || /(?:^|\/)\.\.$/.test(text)) return { text: `${text}/`, note: '' };
  const folder = text.slice(0, Math.max(text.lastIndexOf('/'), text.lastIndexOf(sep)) + 1);
  const start = text.slice(folder.length);
  try {
    const names = listNames(resolve(folders.workingDirectory, expandHome(folder, folders)), start);
    if (names.length === 0) return { text, note: 'No file matches.' };
    const note = names.length > 1 ? describeCompletions(names) : '';
    return { text: folder + completed(start, names), note };
  } catch (error) {
    const { message, why } = describeFileProblem('list', folder || 'this folder', error);
    return { text, note: `${message} ${why}` };
  }
}

/** Names the first files of the working directory. */
export function describeFolder({ workingDirectory }: Folders): string {
  try {
    return describeCompletions(listNames(workingDirectory, ''));
  } catch {
    return '';
  }
}

/** Lists the names that begin with `start`. Those of folders end with a slash. */
function listNames(folder: string, start: string): readonly string[] {
  const matches = ({ name }: Dirent) =>
    name.startsWith(start) &&
    (start !== '' || !name.startsWith('.')) &&
    // A field holds no control characters.
    !/\p{Cc}/u.test(name);
  return readdirSync(folder, { withFileTypes: true })
    .filter(matches)
    .map((entry) => (isFolder(folder, entry) ? `${entry.name}/` : entry.name))
    .sort();
}

function isFolder(parent: string, entry: Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  return statOf(join(parent, entry.name))?.isDirectory() ?? false;
}

const isFile = (path: string): boolean => statOf(path)?.isFile() ?? false;

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
