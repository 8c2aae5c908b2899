import { stat } from 'node:fs/promises';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { shownPath } from '../../files/shown-path.ts';
import type { ValuesDocument } from '../../values/file/document.ts';
import { type FileTarget, parseHeader } from '../../values/file/header.ts';
import { parseValuesFile } from '../../values/file/values-file.ts';
import { isStream } from './edit-files.ts';
import { choosePath, describeOther, type FileOwner } from './values-path.ts';

/** What is at the path of a values file. */
export interface WrittenFile {
  readonly exists: boolean;
  readonly text: string;
  /** The release that it belongs to. */
  readonly owner: FileTarget | undefined;
  /** Undefined if it is empty, or cannot be edited in place. */
  readonly document: ValuesDocument | undefined;
}

export async function readWritten(context: CommandContext, path: string): Promise<WrittenFile> {
  const found = isStream(path) ? undefined : await stat(path).catch(() => undefined);
  const text = found?.isFile() ? await readTextFile(path, context).catch(() => '') : '';
  const document = parseWritten(context, text);
  return { exists: found !== undefined, text, owner: parseHeader(text), document };
}

/** Undefined for invalid YAML, a template, and a file of which only a part is this chart's values. */
export function parseWritten({ flags }: CommandContext, text: string): ValuesDocument | undefined {
  if (text.trim() === '') return undefined;
  const parsed = parseValuesFile(text, '', flags.text('chart') === undefined);
  return parsed.ok && parsed.document.toString() === text ? parsed.document : undefined;
}

/** The release's values file in this folder, if it has one. */
export async function readOwnFile(
  context: CommandContext,
  target: FileOwner,
): Promise<(WrittenFile & { readonly shown: string }) | undefined> {
  const { path } = await choosePath(context, target);
  const file = await readWritten(context, path);
  if (!file.owner || describeOther(context, path, file.owner, target)) return undefined;
  return { ...file, shown: shownPath(path, context.workingDirectory) };
}
