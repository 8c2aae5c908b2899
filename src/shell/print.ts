import { toTerminal, widthOf } from '../base/printable.ts';
import { type Call, replaceCommands } from './command.ts';
import { type Dialect, dialects, type Shell } from './dialects.ts';

/** Writes out the commands of a text, each on one line. JSON stays valid, and always gets POSIX. */
export function printCommands(text: string, shell: Shell = 'posix'): string {
  return replaceCommands(text, (calls, isInJson) =>
    isInJson
      ? JSON.stringify(printCommand(calls, 'posix')).slice(1, -1)
      : printCommand(calls, shell),
  );
}

/** Stands for a command that a screen cannot show so that it can be pasted. `ui/WideCommands.tsx` has the key. */
export const tooWide = 'Press ctrl+l to see this command, which is too wide to show here.';

/** Stands for commands that run in turn, if a screen cannot show one of them. */
export const tooWideInTurn = 'Press ctrl+l to see these commands, which are too wide to show here.';

/** The indent of a further row, and the continuation at its end. */
const margin = '  '.length + ' \\'.length;

/**
 * Quotes a command for a shell, and wraps it so that it can be pasted with any indent. If that is
 * impossible, nothing of it is shown: zsh would run even a part that is commented out.
 * @param mayOverflow whether the terminal may wrap a word that is wider than a row
 */
export function printCommand(
  calls: readonly Call[],
  shell: Shell,
  columns = Infinity,
  { mayOverflow = false } = {},
): string {
  const dialect = dialects[shell];
  const words = wordsOf(calls, dialect);
  const line = words.join(' ');
  if (columns < Infinity && /[\n\t]/.test(line)) return tooWide;
  if (widthOf(line) <= columns) return line;
  if (dialect.continuation === undefined) return tooWide;
  const room = columns - margin;
  if (!mayOverflow && words.some((word) => widthOf(word) > room)) return tooWide;
  const rows: string[] = [];
  for (const word of pairFlags(words, room)) {
    const longer = `${rows.at(-1)} ${word}`;
    if (rows.length === 0) rows.push(word);
    else if (widthOf(`${longer} \\`) > columns) rows.push(`  ${word}`);
    else rows[rows.length - 1] = longer;
  }
  return rows.join(` ${dialect.continuation}\n`);
}

/** How far a command can be indented before one more word overflows, or a flag loses its value to the next row. */
export function widestIndent(calls: readonly Call[], shell: Shell, columns: number): number {
  const dialect = dialects[shell];
  const words = wordsOf(calls, dialect);
  const room = columns - margin;
  const ifWhole = columns - widthOf(words.join(' '));
  const widths = pairFlags(words, room).map((part) => widthOf(part));
  const ifWrapped = room - Math.max(0, ...widths.filter((width) => width <= room));
  return Math.max(0, ifWhole, dialect.continuation === undefined ? 0 : ifWrapped);
}

function wordsOf(calls: readonly Call[], dialect: Dialect): readonly string[] {
  const quote = (word: string) => {
    const text = toTerminal(word);
    return dialect.bare.test(text) ? text : dialect.quote(text);
  };
  return calls.reduce<readonly string[]>((line, call) => {
    const { program, args, variables = {}, after, input, output, header } = call;
    let words: readonly string[] = [
      ...(program === '' ? [] : [dialect.programs?.[program] ?? program]),
      ...args.map((argument) => quote(dialect.pass(argument))),
      ...(output === undefined ? [] : ['>', quote(output)]),
    ];
    if (input !== undefined) words = dialect.withInput(quote(input), words);
    for (const [name, value] of Object.entries(variables).reverse())
      words = dialect.withVariable(name, quote(value), words);
    if (header !== undefined) words = [...words, '|', ...dialect.toHeader(header)];
    return after ? dialect.join(line, after, words) : words;
  }, []);
}

/** Keeps a flag and its value on one row, where they fit. */
function pairFlags(words: readonly string[], room: number): readonly string[] {
  const paired: string[] = [];
  for (const word of words) {
    const last = paired.at(-1) ?? '';
    const isValue = /^--?[\w-]+$/.test(last) && !/^-./.test(word);
    paired.push(isValue && widthOf(`${last} ${word}`) <= room ? `${paired.pop()} ${word}` : word);
  }
  return paired;
}
