import { existsSync } from 'node:fs';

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
