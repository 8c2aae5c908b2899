import { widthOf, withoutColours } from '../base/printable.ts';
import { unpack } from '../shell/command.ts';
import type { Shell } from '../shell/dialects.ts';
import { printCommand, printCommands } from '../shell/print.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of colours begin with one.
const indent = /^(?:\u001b\[\d+m)* */;

/** A label and a command: on a line of its own, the command would look detached from the other rows. */
function isCommandRow(line: string): boolean {
  const { before, calls } = unpack(line);
  return calls.length > 0 && /^ *\S+(?: \S+){0,3} {2,}$/.test(before);
}

/** Continues the command in its column, as a shell reads it. If it cannot be broken, it goes below its label. */
function wrapCommandRow(line: string, columns: number, shell: Shell): string {
  const { before, calls, rest } = unpack(line);
  const whole = printCommand(calls, shell);
  const column = widthOf(before);
  const rows = printCommand(calls, shell, columns - column);
  const isIntact = rows.replace(/ \S\n {2}/g, ' ') === whole;
  const command = isIntact
    ? before + rows.replaceAll('\n', `\n${' '.repeat(column)}`)
    : `${before.trimEnd()}\n    ${whole}`;
  return command + printCommands(rest, shell);
}

/**
 * Breaks lines between words where they are wider than the terminal, which would break them
 * anywhere. Continuation lines align with the first word. A command in a sentence is never
 * broken: a terminal puts it together again when it is copied, which it cannot do with lines of ours.
 * @param text lines, with colours or without
 * @param columns how wide the terminal is; undefined where the output is none, and nothing is wrapped
 */
export function wrap(text: string, columns: number | undefined, shell: Shell = 'posix'): string {
  if (columns === undefined || columns < 20) return printCommands(text, shell);
  return text
    .split('\n')
    .map((line) => {
      const whole = printCommands(line, shell);
      if (widthOf(whole) <= columns) return whole;
      return (isCommandRow(line) ? wrapCommandRow : wrapLine)(line, columns, shell);
    })
    .join('\n');
}

/**
 * As `wrap`, for a screen that is drawn row by row: there, long commands continue on the next row as a
 * shell reads it, so that they can be copied. On Windows, a hint takes their place.
 */
export function wrapRows(text: string, columns: number, shell: Shell): string {
  return wrap(breakCommands(text, columns, shell), columns);
}

/** Writes out commands, long ones on rows of their own. Leaves all other lines alone. */
export function breakCommands(text: string, columns: number, shell: Shell): string {
  const rows = text.split('\n').flatMap((line) => {
    const { before, calls, rest } = unpack(line);
    if (calls.length === 0) return line;
    const command = printCommand(calls, shell, columns);
    const whole = before + command + printCommands(rest, shell);
    if (widthOf(whole) <= columns && !command.includes('\n')) return whole;
    return [before.trimEnd(), command, breakCommands(rest.trim(), columns, shell)].filter(Boolean);
  });
  return rows.join('\n');
}

function wrapLine(text: string, columns: number, shell: Shell): string {
  const [lead = ''] = indent.exec(text) ?? [];
  const hanging = ' '.repeat(widthOf(lead) + hangs(text, withoutColours(lead), columns));
  const lines: string[] = [];
  let line = lead;
  unitsOf(text.slice(lead.length), shell).forEach((unit, index) => {
    if (index > 0 && widthOf(line) + widthOf(unit.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = hanging;
    }
    line += unit;
  });
  return [...lines, line].join('\n');
}

/** Words and commands, each with the spaces that follow it. */
function unitsOf(text: string, shell: Shell): string[] {
  return (text.match(/\S+ */g) ?? []).map((unit) => printCommands(unit, shell));
}

/** The extra indent of continuation lines. */
function hangs(line: string, lead: string, columns: number): number {
  const text = withoutColours(line).trimStart();
  const [label = ''] = /^(?:\d+\. |\S+(?: \S+)? {2,})/.exec(text) ?? [];
  if (label !== '' && widthOf(label) < columns / 3) return widthOf(label);
  return beginsWithSign(text) || lead === '' ? 2 : 0;
}

/** A bullet, a tick, the bar before evidence: one character that is not a word. */
function beginsWithSign(text: string): boolean {
  return /^[^\p{L}\p{N}\s] /u.test(text);
}
