import { toTerminal } from '../base/printable.ts';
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

/** The indent of a further row, and the continuation at its end. */
const margin = '  '.length + ' \\'.length;

/**
 * Quotes a command for a shell, and wraps it so that it can be pasted with any indent. If that is
 * impossible, nothing of it is shown: zsh would run even a part that is commented out.
 */
export function printCommand(calls: readonly Call[], shell: Shell, columns = Infinity): string {
  const dialect = dialects[shell];
  const line = wordsOf(calls, dialect, Infinity).join(' ');
  if (columns < Infinity && /[\n\t]/.test(line)) return 'Add --plain to see this command.';
  if (widthOf(line) <= columns) return line;
  const room = columns - margin;
  const words = wordsOf(calls, dialect, room);
  if (words.some((word) => widthOf(word) > room)) return 'Widen the terminal to see this command.';
  const rows: string[] = [];
  for (const word of pairFlags(words, room)) {
    const longer = `${rows.at(-1)} ${word}`;
    if (rows.length === 0) rows.push(word);
    else if (widthOf(`${longer} \\`) > columns) rows.push(`  ${word}`);
    else rows[rows.length - 1] = longer;
  }
  return rows.join(` ${dialect.continuation}\n`);
}

function wordsOf(calls: readonly Call[], dialect: Dialect, room: number): readonly string[] {
  return calls.reduce<readonly string[]>((line, call) => {
    const { program, args, variables = {}, after, input, output } = call;
    let words: readonly string[] = [
      ...(program === '' ? [] : [program]),
      ...args.flatMap((argument) => quoteWord(dialect.pass(argument), dialect, room)),
      ...(output === undefined ? [] : ['>', ...quoteWord(output, dialect, room)]),
    ];
    if (input !== undefined) words = dialect.withInput(quoteWord(input, dialect, room), words);
    for (const [name, value] of Object.entries(variables).reverse())
      words = dialect.withVariable(
        name,
        quoteWord(value, dialect, room - `${name}=`.length),
        words,
      );
    return after ? dialect.join(line, after, words) : words;
  }, []);
}

/** Quotes a word. One that is too wide comes in pieces: the indent of the next row would split it. */
function quoteWord(
  word: string,
  { bare, quote, concatenate }: Dialect,
  room: number,
): readonly string[] {
  const text = toTerminal(word);
  const whole = bare.test(text) ? text : quote(text);
  // A semicolon may follow.
  const fits = (written: string) => widthOf(written) < room;
  if (fits(whole)) return [whole];
  const pieces = [''];
  for (const character of text) {
    const longer = `${pieces.at(-1)}${character}`;
    if (concatenate(['', longer]).every(fits)) pieces[pieces.length - 1] = longer;
    else pieces.push(character);
  }
  return concatenate(pieces);
}

/** Keeps a flag and its value on one row, where they fit. */
function pairFlags(words: readonly string[], room: number): readonly string[] {
  const paired: string[] = [];
  for (const word of words) {
    const last = paired.at(-1) ?? '';
    const isValue = /^--?[\w-]+$/.test(last) && !word.startsWith('-');
    paired.push(isValue && widthOf(`${last} ${word}`) <= room ? `${paired.pop()} ${word}` : word);
  }
  return paired;
}

/** An upper bound: Asian scripts take two columns for a character. */
function widthOf(text: string): number {
  return text.length + (text.match(/[\u1100-\uffff]/g)?.length ?? 0);
}
