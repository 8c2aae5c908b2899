import { stripVTControlCharacters } from 'node:util';
import { printed } from './printed.ts';

/**
 * Fails if a reader of this text, object or error could learn one of the secrets. Also fails if
 * there is nothing to search, or nothing to search for.
 */
export function expectNoSecret(shown: unknown, ...secrets: readonly string[]): void {
  if (secrets.length === 0 || !secrets.every(Boolean)) throw new Error('no secret to search for');
  if (textsOf(shown).join('').trim() === '') throw new Error('no text to search for a secret');
  const text = textsOf(shown, { withKeys: true }).join('\n');
  const found = secrets.find((secret) => showsSecret(text, secret));
  if (found) throw new Error(`the secret ${found} is in:\n${printed(text)}`);
}

/** Also finds a secret that is sealed in a command, wrapped, colored or encoded. */
export function showsSecret(text: string, ...secrets: readonly string[]): boolean {
  const written = printed(text);
  // An escape sequence can hold text, too: a link or the clipboard.
  const views = [written, unwrap(stripVTControlCharacters(written))];
  return secrets.flatMap(formsOf).some((form) => views.some((view) => view.includes(unwrap(form))));
}

/** Drops white space, the continuation marks of shells and the bar of the wizard's trail. */
const unwrap = (text: string) => text.replace(/[\\`]\r?\n|[\s│]/g, '');

function formsOf(secret: string): string[] {
  const encoded = [0, 1, 2].flatMap((offset) => {
    // Base64 depends on where the secret starts, and its first and last letters on the neighbors.
    const bytes = Buffer.from(' '.repeat(offset) + secret);
    const [start, end] = [Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3)];
    return [bytes.toString('base64'), bytes.toString('base64url')].map((all) =>
      all.slice(start, end),
    );
  });
  return [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1), ...encoded];
}

function textsOf(value: unknown, { withKeys = false } = {}): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  const inner = (item: unknown) => textsOf(item, { withKeys });
  if (value instanceof URL || Buffer.isBuffer(value)) return [String(value)];
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)].flatMap(inner);
  // Unlike Object.keys, this includes the message and the cause of an error.
  return Object.getOwnPropertyNames(value).flatMap((key) => [
    ...(withKeys ? [key] : []),
    ...inner(Reflect.get(value, key)),
  ]);
}
