import { CST, isCollection, isNode, isPair, Lexer } from 'yaml';
import { maskUrl } from '../../base/url-credentials.ts';

/** Replaces the characters from `start` up to `end`. */
export type Splice = readonly [start: number, end: number, text: string];

export const replace = (start: number, end: number, text: string): Splice => [start, end, text];
export const insert = (offset: number, text: string): Splice => [offset, offset, text];
export const remove = (start: number, end: number): Splice => [start, end, ''];

/** Applies the splices from left to right, and skips any splice that overlaps an earlier one. */
export function applySplices(text: string, splices: readonly Splice[]): string {
  let result = '';
  let position = 0;
  for (const [start, end, part] of splices.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    if (start < position) continue;
    result += text.slice(position, start) + part;
    position = end;
  }
  return result + text.slice(position);
}

/** Returns the offset at which a parsed node or pair starts. */
export function startOf(node: unknown): number {
  if (isPair(node)) return startOf(node.key);
  return (isNode(node) && node.range?.[0]) || 0;
}

/** Returns the offset at which the last value of a node or pair ends, before any comment. */
export function endOf(node: unknown): number {
  if (isPair(node)) return endOf(node.value ?? node.key);
  if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
  return (isNode(node) && node.range?.[1]) || 0;
}

export function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

/** Returns the start of the line below the text that ends at this offset. */
export function nextLine(text: string, end: number): number {
  return text.indexOf('\n', end - 1) + 1 || text.length;
}

/** Whether only indentation precedes the offset. */
export function startsLine(text: string, offset: number): boolean {
  return text.slice(lineStart(text, offset), offset).trim() === '';
}

export function findComments(text: string): readonly Splice[] {
  const comments: Splice[] = [];
  // The lexer emits these tokens as signals. They are not characters of the text.
  const signals: readonly string[] = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];
  let offset = 0;
  let previous = '';
  for (const token of new Lexer().lex(text)) {
    if (token.startsWith('#') && previous !== CST.SCALAR)
      comments.push([offset, offset + token.length, token]);
    if (!signals.includes(token)) offset += token.length;
    previous = token;
  }
  return comments;
}

/** Masks the passwords of URLs in comments. */
export function maskComments(text: string): string {
  return applySplices(
    text,
    findComments(text).map(([start, end, comment]) => [start, end, maskUrl(comment)]),
  );
}

/** Returns the start of a line, or of the equally indented comments right above it. */
export function withCommentsAbove(text: string, offset: number): number {
  const comments = findComments(text).map(([start]) => start);
  let start = lineStart(text, offset);
  const column = offset - start;
  while (start > 0) {
    const above = lineStart(text, start - 1);
    if (!comments.includes(above + column) || !startsLine(text, above + column)) break;
    start = above;
  }
  return start;
}
