import { createReadStream, readFileSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { findHiddenContent } from '../base/hidden-content.ts';
import { describeFileProblem } from './file-problem.ts';

export interface ReadOptions {
  /** Source for the path `-`. */
  readonly stdin: AsyncIterable<Uint8Array | string>;
  /** Default 4 MiB. helm cannot store a release of more than about 1 MiB. */
  readonly maximumBytes?: number;
  /** Explains `maximumBytes` to the user. */
  readonly whyLimited?: string;
}

const defaultMaximumBytes = 4 * 1024 * 1024;

/**
 * Reads a text file, a pipe such as `<(…)`, or standard input for `-`. Drops a byte order mark.
 *
 * @throws DeployError (usage) if the file is missing, unreadable, too large or not text, or if
 *   standard input is empty
 */
export async function readTextFile(path: string, options: ReadOptions): Promise<string> {
  if (path === '-') {
    const given = await collect(options.stdin, options, 'standard input');
    if (given.length > 0) return decode(given, path);
    // The command before us in the pipe has failed, or standard input is closed.
    throw new DeployError(exitCodes.usage, {
      message: 'Standard input is empty.',
      next: 'Check the command before this one, or leave "-" out.',
      where: 'standard input',
    });
  }
  const content = findHiddenContent(path);
  if (content) throw new DeployError(exitCodes.usage, content);
  let bytes: Uint8Array;
  try {
    if ((await stat(path)).isDirectory()) throw Object.assign(new Error(), { code: 'EISDIR' });
    bytes = await collect(createReadStream(path), options, path);
  } catch (error) {
    if (error instanceof DeployError) throw error;
    throw new DeployError(exitCodes.usage, describeFileProblem('read', path, error));
  }
  return decode(bytes, path);
}

/** Reads a file as it is now. Undefined if it is gone, or if it is a pipe, which can be read only once. */
export function readAgain(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? decodeText(readFileSync(path)) : undefined;
  } catch {
    return undefined;
  }
}

async function collect(
  chunks: AsyncIterable<Uint8Array | string>,
  { maximumBytes: maximum = defaultMaximumBytes, whyLimited }: ReadOptions,
  name: string,
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    length += bytes.length;
    if (length > maximum) {
      throw new DeployError(exitCodes.usage, {
        message: `${name} is larger than ${Math.floor(maximum / 1024)} KiB.`,
        why: whyLimited ?? 'It is not a values file: helm could not store a release with it.',
        next: 'Check that you named the right file.',
        where: name,
      });
    }
    parts.push(bytes);
  }
  return Buffer.concat(parts);
}

function decode(bytes: Uint8Array, path: string): string {
  const name = path === '-' ? 'standard input' : path;
  try {
    return decodeText(bytes);
  } catch {
    const readable = new TextDecoder().decode(bytes).split('\ufffd')[0] ?? '';
    throw new DeployError(exitCodes.usage, {
      message: `${name} is not UTF-8 text.`,
      why: `Line ${readable.split('\n').length} holds a character of another encoding.`,
      next: 'Save it as UTF-8, or check that you named the right file.',
      where: name,
    });
  }
}

/**
 * Decodes UTF-8 or UTF-16, as editors, shells and spreadsheets save text.
 * @throws TypeError for other encodings and for binary data
 */
export function decodeText(bytes: Uint8Array): string {
  const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  // Some programs still end lines with CR, like old Macs.
  return text.includes('\n') ? text : text.replaceAll('\r', '\n');
}

/** Encodes a text like the bytes that it replaces, with their byte order mark. */
export function encodeLike(before: Uint8Array, text: string): Buffer {
  const encoding = encodingOf(before);
  const old = new TextDecoder(encoding, { ignoreBOM: true }).decode(before);
  const lines = old.includes('\r') && !old.includes('\n') ? text.replace(/\r?\n/g, '\r') : text;
  const marked = old.startsWith('\ufeff') ? `\ufeff${lines}` : lines;
  const bytes = Buffer.from(marked, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  return encoding === 'utf-16be' ? bytes.swap16() : bytes;
}

/**
 * PowerShell's `>` writes UTF-16. Without a byte order mark, the NUL in every letter reveals it.
 */
function encodingOf([first, second, third, fourth]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (second === 0 && fourth === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && third === 0)) return 'utf-16be';
  return 'utf-8';
}
