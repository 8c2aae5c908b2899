import { lowerFirst } from '../base/text.ts';
import type { Palette } from './palette.ts';

/** The kind of a line. Its sign carries the meaning, never the colour alone. */
export type Sign = 'done' | 'failed' | 'warning' | 'running' | 'waiting';

/** A paragraph of a screen, or a row with a label. */
export interface Line {
  readonly text: string;
  readonly label?: string;
  readonly sign?: Sign;
  /** `change` emphasises the new value of `old → new`. */
  readonly tone?: 'strong' | 'faint' | 'change';
  /** The key that does what the text says. The text then begins with a verb. */
  readonly key?: string;
  /** Marks the empty line between the choices of a review and its warnings. */
  readonly isDivider?: boolean;
}

/** Width of the column for labels. */
const labelWidth = 15;

/** A label that fills the column pushes its text to the right. */
export const labelColumnWidth = (label: string): number =>
  label.length < labelWidth ? labelWidth : label.length + 2;

/** Rows that share a label: only the first shows it. */
export function labelled(label: string, texts: readonly string[]): readonly Line[] {
  return texts.map((text, index) => ({ label: index === 0 ? label : '', text }));
}

/** For each line, whether it is a detail of the signed line above, such as the evidence of a failed check. */
export function findDetails(lines: readonly Line[]): readonly boolean[] {
  let isBelowSign = false;
  return lines.map(({ text, label, sign }) => {
    if (sign !== undefined) isBelowSign = true;
    else if (text === '' || label !== undefined) isBelowSign = false;
    return isBelowSign && sign === undefined;
  });
}

/**
 * Puts each key before the sentence that it carries out.
 * @param isTyping whether letters are text on this screen, so that the keys need Ctrl
 */
export const spellKeys = (lines: readonly Line[], isTyping = false): readonly Line[] =>
  lines.map(({ key, ...line }) =>
    key ? { ...line, text: `Press ${spellKey(key, isTyping)} to ${lowerFirst(line.text)}` } : line,
  );

export const spellKey = (key: string, isTyping = false): string => (isTyping ? `^${key}` : key);

/** Lines as text: `  Image        ghcr.io/…`, ` ✗ Only 6 of 7 replicas fit`. */
export function formatLines(lines: readonly Line[], palette: Palette): string[] {
  const isDetail = findDetails(lines);
  return spellKeys(lines).flatMap((line, index) =>
    formatLine(line, palette).map((text) => (isDetail[index] ? `   ${text}` : text)),
  );
}

/** Splits `old → new` before the new value. A text without an arrow has none. */
export function splitChange(text: string): readonly [old: string, value: string] {
  const arrow = text.lastIndexOf(' → ');
  const start = arrow === -1 ? text.length : arrow + ' → '.length;
  return [text.slice(0, start), text.slice(start)];
}

function formatLine({ text, label, sign, tone }: Line, palette: Palette): string[] {
  const [first = '', ...others] = text.split('\n');
  const shown = withTone(first, tone, palette);
  if (label !== undefined) {
    const padding = ' '.repeat(labelColumnWidth(label) - label.length);
    return [
      `  ${label && palette.faint(label)}${padding}${shown}`,
      ...others.map((line) => `  ${' '.repeat(labelWidth)}${line}`),
    ];
  }
  const lead = sign === undefined ? '' : ` ${styleOf(sign, palette)(palette.signs[sign])} `;
  const indent = sign === undefined ? '' : '   ';
  return [`${lead}${shown}`, ...others.map((line) => (line === '' ? '' : `${indent}${line}`))];
}

function withTone(text: string, tone: Line['tone'], palette: Palette): string {
  if (tone !== 'change') return tone ? palette[tone](text) : text;
  const [old, value] = splitChange(text);
  return old + (value && palette.strong(palette.accent(value)));
}

function styleOf(sign: Sign, { good, bad, careful, faint }: Palette): (text: string) => string {
  return { done: good, failed: bad, warning: careful, running: careful, waiting: faint }[sign];
}
