import { escapeSequence } from './line-reader.ts';

/**
 * Whether input that has arrived in one piece holds more than one character of text. A terminal that
 * does not mark pastes gives no other sign of them. A quick `y` and Enter still count as keys.
 */
export function looksPasted(piece: string): boolean {
  return [...piece.replace(escapeSequence, '').replace(/\p{Cc}/gu, '')].length > 1;
}

/**
 * The same for a question that takes a name. A script or a slow connection sends the name together with
 * Enter, and no stray paste holds exactly that name.
 */
export const hasSeveralLines = (piece: string): boolean =>
  /[\r\n]./s.test(piece.replaceAll('\r\n', '\r'));
