// A template's `lookup` can copy a Secret into any field. These functions hide what `redact.ts` knows of such fields.

import { secretMask } from '../base/url-credentials.ts';
import { hasLookedUp, isLookedUp, redactLookedUp } from './redact.ts';
import { isList, isTree, type TreeNode } from './tree.ts';

/**
 * Masks the fields that `lookup` has filled, in a Kubernetes object or a part of one.
 * @param key the node's own key. An item of a list has the key of that list.
 */
export function maskLookedUpFields(node: TreeNode, key = ''): TreeNode {
  if (!hasLookedUp()) return node;
  if (isList(node)) return node.map((item) => maskLookedUpFields(item, key));
  if (!isTree(node)) return isLookedUp(key, String(node)) ? secretMask : node;
  return Object.fromEntries(
    Object.entries(node).map(([name, child]) => [name, maskLookedUpFields(child, name)]),
  );
}

/** Programs decide by these keys, and no template fills them. */
const ownKeys = new Set([
  'action',
  'cause',
  'containerValues',
  'deadNode',
  'event',
  'fate',
  'health',
  'kind',
  'level',
  'outcome',
  'readyFix',
  'state',
  'status',
  'target',
  'type',
]);
const maxOwnKeyLength = 15;

/** Masks what `lookup` has read in all texts of a report. A part without such a text stays the same object. */
export function withoutLookedUp<T>(report: T): T {
  if (!hasLookedUp()) return report;
  if (typeof report === 'string') return redactLookedUp(report) as T;
  if (typeof report !== 'object' || report === null) return report;

  const before = Object.entries(report);
  const after = before.map(([key, part]): [string, unknown] => [
    // A key may be the name of an object. A plain word is more likely a key of ours.
    /^[a-z]+$/i.test(key) && key.length <= maxOwnKeyLength ? key : redactLookedUp(key),
    ownKeys.has(key) ? part : withoutLookedUp(part),
  ]);
  if (after.every(([key, part]) => key in report && Object.is(part, Reflect.get(report, key))))
    return report;
  if (Array.isArray(report)) return after.map(([, part]) => part) as T;
  return Object.fromEntries(after) as T;
}
