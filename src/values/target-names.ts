import { hash } from 'node:crypto';

export type NameKind = 'namespace' | 'release';

/** helm limits release names, because object names are longer. */
const limits: Readonly<Record<NameKind, number>> = { namespace: 63, release: 53 };

/**
 * Why a name is invalid. A release may begin with a digit if fullnameOverride names its Services, so
 * XV-102 decides about that.
 */
export function explainBadName(kind: NameKind, name: string): string | undefined {
  if (name.length > limits[kind])
    return `It has ${name.length} characters; the maximum is ${limits[kind]}.`;
  if (/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(name)) return undefined;
  return `Use lower-case letters, digits and -. Begin with a letter${kind === 'namespace' ? ' or digit' : ''}, and end with a letter or digit.`;
}

/** The closest name that works on every cluster; empty if there is none. */
export function correctName(kind: NameKind, name: string): string {
  const words = (name.toLowerCase().match(/[a-z0-9]+/g) ?? []).join('-');
  const corrected = kind === 'release' ? words.replace(/^\d/, 'xerv-$&') : words;
  if (corrected.length <= limits[kind]) return corrected;
  // Two long names that differ only at the end must not become one release.
  const suffix = `-${hash('sha256', name).slice(0, 6)}`;
  return corrected.slice(0, limits[kind] - suffix.length).replace(/-$/, '') + suffix;
}
