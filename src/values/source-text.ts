import { CST, isCollection, isNode, isPair, Lexer } from 'yaml';
import { maskUrl } from '../base/url-credentials.ts';

/** Replaces the characters from `start` up to `end`. */
export type Splice = readonly [start: number, end: number, text: string];

/** Leaves out a splice that overlaps an earlier one. */
export function applySplices(text: string, splices: readonly Splice[]): string {
  let result = '';
  let position = 0;
  for (const [start, end, part] of [...splices].sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
    if (start < position) continue;
    result += text.slice(position, start) + part;
    position = end;
  }
  return result + text.slice(position);
}

/** Where a parsed node or pair starts. */
export function startOf(node: unknown): number {
  if (isPair(node)) return startOf(node.key);
  return (isNode(node) && node.range?.[0]) || 0;
}

/** Where its last value ends, before any comment. */
export function endOf(node: unknown): number {
  if (isPair(node)) return endOf(node.value ?? node.key);
  if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
  return (isNode(node) && node.range?.[1]) || 0;
}

export function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

/** The start of the line below something that ends at this offset. */
export function nextLine(text: string, end: number): number {
  return text.indexOf('\n', end - 1) + 1 || text.length;
}

/** Whether only indentation stands before the offset. */
export function startsLine(text: string, offset: number): boolean {
  return text.slice(lineStart(text, offset), offset).trim() === '';
}

/** The comments of a YAML text, with passwords masked. */
export function findComments(text: string): readonly Splice[] {
  const comments: Splice[] = [];
  const marks: readonly string[] = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];
  let offset = 0;
  let previous = '';
  for (const token of new Lexer().lex(text)) {
    if (token.startsWith('#') && previous !== CST.SCALAR)
      comments.push([offset, offset + token.length, maskUrl(token)]);
    if (!marks.includes(token)) offset += token.length;
    previous = token;
  }
  return comments;
}
