import type { Palette } from './palette.ts';

/** The kind of a line. Its sign carries the meaning, never the colour alone. */
export type Sign = 'done' | 'failed' | 'warning' | 'running' | 'waiting';

/** A paragraph of a screen, or a row with a label. */
export interface Line {
  readonly text: string;
  readonly label?: string;
  readonly sign?: Sign;
  readonly tone?: 'strong' | 'faint';
  /** Marks the empty line of a review below which the lines stay in sight while the rest scrolls. */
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

/** Lines as text: `  Image        ghcr.io/…`, ` ✗ Only 6 of 7 replicas fit`. */
export function formatLines(lines: readonly Line[], palette: Palette): string[] {
  const isDetail = findDetails(lines);
  return lines.flatMap((line, index) =>
    formatLine(line, palette).map((text) => (isDetail[index] ? `   ${text}` : text)),
  );
}

function formatLine({ text, label, sign, tone }: Line, palette: Palette): string[] {
  const [first = '', ...others] = text.split('\n');
  if (label !== undefined)
    return [
      `  ${label.padEnd(labelColumnWidth(label))}${first}`,
      ...others.map((line) => `  ${' '.repeat(labelWidth)}${line}`),
    ];
  const style = sign === undefined ? (shown: string) => shown : styleOf(sign, palette);
  const lead = sign === undefined ? '' : ` ${style(palette.signs[sign])} `;
  const tones = { strong: palette.strong, faint: palette.faint };
  const shown = tone ? tones[tone](first) : first;
  const indent = sign === undefined ? '' : '   ';
  return [`${lead}${shown}`, ...others.map((line) => (line === '' ? '' : `${indent}${line}`))];
}

function styleOf(sign: Sign, { good, bad, careful, faint }: Palette): (text: string) => string {
  return { done: good, failed: bad, warning: careful, running: careful, waiting: faint }[sign];
}
