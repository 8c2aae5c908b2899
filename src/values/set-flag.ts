import { takesPassword } from './mask.ts';
import type { setKinds } from './set.ts';

/**
 * Whether a value is text without the syntax characters of `--set`, and without a leading slash,
 * which Git Bash rewrites.
 */
const isSimple = (value: unknown): value is string =>
  typeof value === 'string' && /^(?!\/)[^\\,{}"\n]*$/.test(value);

const looksTyped = (text: string) => /^(?:true|false|null|[-+\d.]*)$/i.test(text);

/** The simplest flag that sets a value. JSON comes last: shells disagree about its quotes. */
export function setFlag(
  path: string,
  value: unknown,
): { readonly kind: (typeof setKinds)[number]; readonly expression: string } {
  if (typeof value === 'boolean' || Number.isSafeInteger(value))
    return { kind: 'set', expression: `${path}=${value}` };
  if (isSimple(value))
    return { kind: looksTyped(value) ? 'set-string' : 'set', expression: `${path}=${value}` };
  const items: readonly unknown[] = Array.isArray(value) ? value : [];
  const hasSimpleItems = items.every((item) => isSimple(item) && !looksTyped(item));
  if (items.length > 0 && hasSimpleItems && !takesPassword(path, []))
    return { kind: 'set', expression: `${path}={${items.join(',')}}` };
  return { kind: 'set-json', expression: `${path}=${JSON.stringify(value)}` };
}
