import { isTree } from '../../values/tree.ts';

/**
 * JSON merge patch: maps are merged, `null` removes, everything else replaces. Changes neither
 * argument. Source: RFC 7386, section 2.
 */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isTree(patch)) return patch;
  const result: Record<string, unknown> = isTree(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else result[key] = mergePatch(result[key], value);
  }
  return result;
}
