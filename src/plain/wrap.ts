import { widthOf, withoutColours } from '../base/printable.ts';
import { type Call, unpack } from '../shell/command.ts';
import type { Shell } from '../shell/dialects.ts';
import {
  printCommand,
  printCommands,
  tooWide,
  tooWideInTurn,
  widestIndent,
} from '../shell/print.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of colours begin with one.
const indent = /^(?:\u001b\[\d+m)* */;

/**
 * Wraps printed text between words. A long command continues as a shell reads it, so that it can be
 * copied. A pipe or a file has no `columns`, so its lines stay whole.
 * @param hangs whether a paragraph without an indent continues two columns further right
 */
export function wrap(
  text: string,
  columns: number | undefined,
  shell: Shell = 'posix',
  { hangs = true } = {},
): string {
  if (columns === undefined || columns < 20) return printCommands(text, shell);
  return text
    .split('\n')
    .map((line) => {
      const whole = printCommands(line, shell);
      if (widthOf(whole) <= columns) return whole;
      if (isLabelledCommand(line)) return alignCommand(line, columns, shell);
      return breakBetweenWords(line, columns, shell, hangs);
    })
    .join('\n');
}

/**
 * Wraps text for a screen on which no row may overflow. Long commands continue on the next row as
 * a shell reads it, so that they can be copied. On Windows, a hint takes their place.
 */
export function wrapForScreen(text: string, columns: number, shell: Shell): string {
  return wrap(breakCommands(text, columns, shell), columns);
}

/**
 * Writes out commands, long ones on rows of their own. Leaves all other lines alone. Commands that run in
 * turn are shown together or not at all, so that nobody pastes only some of them.
 */
export function breakCommands(text: string, columns: number, shell: Shell): string {
  const blocks: string[][] = [];
  for (const line of text.split('\n')) {
    const block = blocks.at(-1);
    if (isBareCommand(line) && block?.every(isBareCommand)) block.push(line);
    else blocks.push([line]);
  }

  const rows = blocks.flatMap((lines) => {
    const broken = lines.flatMap((line) => breakLine(line, columns, shell));
    const isWithheld = lines.length > 1 && broken.some((row) => row.includes(tooWide));
    return isWithheld ? tooWideInTurn : broken;
  });
  return rows.join('\n');
}

function isBareCommand(line: string): boolean {
  const { before, calls, rest } = unpack(line);
  return calls.length > 0 && (before + rest).trim() === '';
}

function breakLine(line: string, columns: number, shell: Shell): string[] {
  const { before, calls, rest } = unpack(line);
  if (calls.length === 0) return [line];
  const command = printCommand(calls, shell, columns);
  const whole = before + command + printCommands(rest, shell);
  if (widthOf(whole) <= columns && !command.includes('\n')) return [whole];
  return [before.trimEnd(), command, ...breakLine(rest.trim(), columns, shell)].filter(Boolean);
}

/** A label and a command: on a line of its own, the command would look detached from the other rows. */
function isLabelledCommand(line: string): boolean {
  const { before, calls } = unpack(line);
  return calls.length > 0 && /^ *\S+(?: \S+){0,3} {2,}$/.test(before);
}

const belowLabel = 4;

/** Continues the command in its column, or further left if it needs the room. A long first row goes below the label. */
function alignCommand(line: string, columns: number, shell: Shell): string {
  const { before, calls, rest } = unpack(line);
  const fitsColumn =
    widthOf(before) <= widestIndent(calls, shell, columns) &&
    printCommand(calls, shell, columns) !== tooWide;
  const rows = commandRows(calls, fitsColumn ? widthOf(before) : belowLabel, columns, shell);
  const beside = before + rows.trimStart();
  const [firstRow = ''] = beside.split('\n');
  const command = widthOf(firstRow) <= columns ? beside : `${before.trimEnd()}\n${rows}`;
  return command + printCommands(rest, shell);
}

/**
 * Gives a command rows of its own. The indent gives way to a long word, or to a flag with its value.
 * The terminal wraps a word that no row holds, and a command that the shell cannot continue.
 */
function commandRows(
  calls: readonly Call[],
  indent: number,
  columns: number,
  shell: Shell,
): string {
  const spaces = Math.min(indent, widestIndent(calls, shell, columns));
  const rows = printCommand(calls, shell, columns - spaces, { mayOverflow: true });
  if (rows === tooWide) return ' '.repeat(indent) + printCommand(calls, shell);
  return rows.replace(/^/gm, ' '.repeat(spaces));
}

function breakBetweenWords(text: string, columns: number, shell: Shell, hangs: boolean): string {
  const [lead = ''] = indent.exec(text) ?? [];
  const start = widthOf(lead);
  const hanging = ' '.repeat(start + extraIndent(text, columns, hangs && start === 0));
  const lines: string[] = [];
  let line = lead;
  // A packed command has no spaces, so it counts as one word.
  (text.slice(lead.length).match(/\S+ */g) ?? []).forEach((word, index) => {
    const unit = printCommands(word, shell);
    if (index > 0 && widthOf(line) + widthOf(unit.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = hanging;
    }
    const { before, calls, rest } = unpack(word);
    const isWideCommand = calls.length > 0 && widthOf(line + unit.trimEnd()) > columns;
    // Such a command overfills `line`, so the next word begins a row.
    line = isWideCommand
      ? line.trimEnd() +
        before +
        commandRows(calls, widthOf(line), columns, shell) +
        printCommands(rest, shell)
      : line + unit;
  });
  return [...lines, line].join('\n');
}

/** Continuation lines start below the text that follows a number, a label or a sign. */
function extraIndent(line: string, columns: number, hangs: boolean): number {
  const text = withoutColours(line).trimStart();
  const [label = ''] = /^(?:\d+\. |\S+(?: \S+)? {2,})/.exec(text) ?? [];
  if (label !== '' && widthOf(label) < columns / 3) return widthOf(label);
  const beginsWithSign = /^[^\p{L}\p{N}\s] /u.test(text);
  return beginsWithSign || hangs ? 2 : 0;
}
