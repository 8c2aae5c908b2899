// CI jobs often give a secret's text where the path of a file belongs. We replace that text with a
// placeholder as it arrives, so no message can print it. Only the use of the file fails.

import { existsSync } from 'node:fs';
import type { Problem } from '../base/errors.ts';

/** Several lines, JSON, or one line of YAML. A name such as `{a}.yaml` is none of them. */
const text = /[\r\n]|^\s*['"]?(?:\{(?![\w./,-]+\}[\w./-]*$)|[\w.-]+: (?!.*\.(?:ya?ml|json)$))/;

/** Whether a value is a file's content, as text or in base64, and names no file. */
export function isContent(value: string): boolean {
  // A list of files can have content as one of its items.
  const items = [value, ...value.split(','), ...value.split(/[:;]/)];
  return (
    !existsSync(value) &&
    items.some((item) => (text.test(item) || text.test(fromBase64(item))) && !existsSync(item))
  );
}

function fromBase64(value: string): string {
  // Short words, such as "e2e", decode to text by chance.
  if (!/^\s*['"]?[\w+/ -]{14,}={0,2}['"]?\s*$/.test(value)) return '';
  const bytes = Buffer.from(value, 'base64');
  // PowerShell encodes text as UTF-16.
  const decoded = new TextDecoder(bytes[3] === 0 ? 'utf-16le' : 'utf-8').decode(bytes);
  return /\ufffd|[^\P{Cc}\t\r\n]/u.test(decoded) ? '' : decoded;
}

/** @param source the flag or variable that held the content */
export const placeholderFor = (source: string): string => `<content in ${source}>`;

/** The problem of a path that is a placeholder, or was resolved from one. */
export function findHiddenContent(path: string): Problem | undefined {
  const source = /<content in ([\w -]+)>/.exec(path)?.[1];
  return source === undefined ? undefined : describeContent(source);
}

export function describeContent(source: string): Problem {
  return {
    message: `A path is expected, but ${source} holds the content of a file.`,
    why: 'The value names no file. It is not shown, because it may hold a secret.',
    next: 'Write the content to a file, decoded if it is in base64, and give the path of that file.\nIn CI, use a variable or credential of the type "file", or write the secret to a file in an earlier step.',
    where: source,
  };
}

export function contentWarning(source: string): string {
  return `Warning: the content in ${source} is not used: a path is expected. In CI, write the secret to a file, and give its path.`;
}
