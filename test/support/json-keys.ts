/**
 * The paths in one kind of JSON document with their types, such as `"findings[].message":
 * "string"`. A `?` marks an optional key.
 */
export type JsonKeys = Readonly<Record<string, string>>;

/** What lies below these keys comes from the user or from Kubernetes. */
const freeForm = ['values', 'before', 'after', 'value'];

/** The keys of several documents of one kind. */
export function keysOf(documents: readonly unknown[]): JsonKeys {
  const types = new Map<string, string[]>();
  const objects = new Map<string, number>();
  const visit = (node: unknown, path: string): void => {
    if (Array.isArray(node)) {
      for (const item of node) note(item, `${path}[]`);
    } else if (node !== null && typeof node === 'object') {
      objects.set(path, (objects.get(path) ?? 0) + 1);
      for (const [key, value] of Object.entries(node))
        note(value, path === '' ? key : `${path}.${key}`);
    }
  };
  const note = (node: unknown, path: string): void => {
    const isFree = freeForm.includes(path.split('.').at(-1) ?? '');
    types.set(path, [...(types.get(path) ?? []), isFree ? 'any' : typeOf(node)]);
    if (!isFree) visit(node, path);
  };
  for (const document of documents) visit(document, '');
  const entries = [...types].map(([path, found]) => {
    const above = path.slice(0, Math.max(path.lastIndexOf('.'), 0));
    const isOptional = !path.endsWith('[]') && found.length < (objects.get(above) ?? 0);
    return [path, [...new Set(found)].sort().join('|') + (isOptional ? '?' : '')];
  });
  return Object.fromEntries(entries);
}

function typeOf(node: unknown): string {
  if (node === null) return 'null';
  return Array.isArray(node) ? 'array' : typeof node;
}

/** The known keys that a script would no longer find. */
export function lostKeys(known: JsonKeys, now: JsonKeys): string[] {
  return Object.entries(known).flatMap(([path, was]) => {
    const is = now[path];
    if (is === undefined) return [`${path} is gone`];
    const expected = was.replace('?', '').split('|');
    const found = is.replace('?', '').split('|');
    const fits =
      found.every((type) => expected.includes(type)) && (was.endsWith('?') || !is.endsWith('?'));
    return fits ? [] : [`${path} was ${was}, now it is ${is}`];
  });
}

export const addedKeys = (known: JsonKeys, now: JsonKeys): string[] =>
  Object.keys(now).filter((path) => !(path in known));
