// A few aliases can turn a small text into gigabytes of values, so they count by their bytes.

import { type Document, isAlias, isNode, isPair, isScalar, parseAllDocuments } from 'yaml';
import type { Problem } from '../base/errors.ts';
import { maximumInputBytes } from '../base/size-limit.ts';

export const aliasesTooLarge: Problem = {
  message: `The aliases expand to more than ${maximumInputBytes / 1024} KiB.`,
  why: 'Each alias counts as a copy of the value that it refers to.',
  next: 'Use fewer aliases of large values.',
};

/**
 * Whether the text would exceed the size limit with its aliases written out. It expands none of them.
 * @param parsed the text's documents, if the caller has them
 */
export function expandsTooFar(text: string, parsed?: readonly Document[]): boolean {
  if (!text.includes('&') || !text.includes('*')) return false;
  const anchors = new Map<string, number>();
  const bytesOf = (node: unknown): number => {
    if (isPair(node)) return bytesOf(node.key) + bytesOf(node.value);
    if (!isNode(node)) return 0;
    if (isAlias(node)) return anchors.get(node.source) ?? 0;

    // Even an empty value takes a byte, for its separator.
    let bytes = 1;
    if (isScalar(node)) bytes += Buffer.byteLength(node.source ?? '');
    else for (const item of node.items) bytes += bytesOf(item);
    if (node.anchor) anchors.set(node.anchor, bytes);
    return bytes;
  };
  const documents = parsed ?? parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false });
  return documents.reduce((sum, { contents }) => sum + bytesOf(contents), 0) > maximumInputBytes;
}
