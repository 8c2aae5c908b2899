import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { privateFolder } from './private-folder.ts';

/**
 * Shortens a path for display: relative, such as `./xerv-values.yaml`, if it is below the working
 * directory.
 * @param path absolute, or `-` for standard output
 */
export function shownPath(path: string, workingDirectory: string): string {
  if (!isAbsolute(path)) return path;
  const below = relative(workingDirectory, path);
  const isBelow = below !== '' && below !== '..' && !below.startsWith(`..${sep}`);
  return isBelow && !isAbsolute(below) ? `.${sep}${below}` : path;
}

/** Shows a backup's path as its file's path is shown. A link's backup keeps its full path. */
export function shownBackup(
  { path, shown }: { readonly path: string; readonly shown: string },
  backup: string,
): string {
  if (dirname(backup) === join(dirname(path), privateFolder))
    return shown.slice(0, -basename(shown).length) + relative(dirname(path), backup);
  return backup.startsWith(`${path}.`) ? shown + backup.slice(path.length) : backup;
}
