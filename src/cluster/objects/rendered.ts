import { getNode, isTree, type Tree } from '../../values/tree.ts';

/** Readers for rendered objects. A missing field, or one of another type, reads as empty. */

export const mapAt = (value: unknown, ...path: readonly string[]): Tree => {
  const found = getNode(value, path);
  return isTree(found) ? found : {};
};

export const listAt = (value: unknown, ...path: readonly string[]): readonly unknown[] => {
  const found = getNode(value, path);
  return Array.isArray(found) ? found : [];
};

export const textAt = (value: unknown, ...path: readonly string[]): string => {
  const found = getNode(value, path);
  return typeof found === 'string' ? found : '';
};

/** The string entries of a map, such as labels. */
export const textsAt = (value: unknown, ...path: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    Object.entries(mapAt(value, ...path)).flatMap(([key, text]) =>
      typeof text === 'string' ? [[key, text]] : [],
    ),
  );
