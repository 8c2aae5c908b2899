// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of colours begin with one.
const colour = /\u001b\[\d+m/g;

// biome-ignore lint/suspicious/noControlCharactersInRegex: as above.
const indent = /^(?:\u001b\[\d+m)* */;

/** What people paste; it ends where the line ends. */
const command =
  /(?:kubectl (?:-|(?:annotate|apply|auth|create|delete|describe|edit|get|label|logs|patch|port-forward|rollout|scale|uncordon) )|helm (?:-|get|history|rollback|test|uninstall|upgrade) |create-xerv-deploy [a-z]).*/;

/** A label and a command: on a line of its own, the command would stand apart from the other rows. */
const commandRow = new RegExp(`^ *\\S+(?: \\S+){0,3} {2,}${command.source}`);

/**
 * Breaks lines between words where they are wider than the terminal, which would break them
 * anywhere. What follows stands below the first word. Commands are never broken: a terminal puts
 * them together again when they are copied, which it cannot do with lines of ours.
 * @param text lines, with colours or without
 * @param columns how wide the terminal is; undefined where the output is none, and nothing is done
 */
export function fold(text: string, columns: number | undefined): string {
  if (columns === undefined || columns < 20) return text;
  return text
    .split('\n')
    .map((line) =>
      widthOf(line) > columns && !commandRow.test(line) ? foldLine(line, columns) : line,
    )
    .join('\n');
}

/** A command with its variables. */
const wholeCommand = new RegExp(`(?:\\w+=\\S+ )*${command.source}`);
/** Words as a shell reads them; a flag and its value stay together. */
const words = /(?:--?[\w-]+ (?!-))?(?:'[^']*'|\\.|[^\s'\\])+/g;

/**
 * As `fold`, for a screen that is drawn row by row: there, long commands continue on the next row as a
 * shell reads it, so that they can be copied.
 */
export function foldRows(text: string, columns: number): string {
  const rows = text.split('\n').flatMap((line) => {
    const found = line.length > columns && wholeCommand.exec(line);
    if (!found) return [line];
    const before = line.slice(0, found.index);
    return [
      ...(before.trim() === '' ? [] : [before.trimEnd()]),
      ...breakCommand(found[0], columns),
    ];
  });
  return fold(rows.join('\n'), columns);
}

/** The indent of a further row, and the backslash at its end. */
const margin = '  '.length + ' \\'.length;

function breakCommand(text: string, columns: number): readonly string[] {
  const rows = [''];
  const fitting = (text.match(words) ?? []).flatMap((word) =>
    word.length + margin > columns ? word.split(/(?<=^--?[\w-]+) /) : [word],
  );
  for (const word of fitting) {
    const row = rows.at(-1) ?? '';
    if (row !== '' && row.length + word.length + ' \\ '.length > columns) rows.push(`  ${word}`);
    else rows[rows.length - 1] = row === '' ? word : `${row} ${word}`;
  }
  const continued = rows.map((row, index) => (index < rows.length - 1 ? `${row} \\` : row));
  return continued.every((row) => row.length <= columns) ? continued : commentOut(text, columns);
}

/** Cut within a word, a pasted command would run as several, such as a bare `> file`. */
function commentOut(text: string, columns: number): readonly string[] {
  const rows = text.match(new RegExp(`.{1,${Math.max(1, columns - '# '.length)}}`, 'gu')) ?? [];
  return ['Widen the terminal to copy this:', ...rows].map((row) => `# ${row}`);
}

function foldLine(text: string, columns: number): string {
  const [lead = ''] = indent.exec(text) ?? [];
  const hanging = ' '.repeat(widthOf(lead) + hangs(text, withoutColours(lead), columns));
  const lines: string[] = [];
  let line = lead;
  unitsOf(text.slice(lead.length)).forEach((unit, index) => {
    if (index > 0 && widthOf(line) + widthOf(unit.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = hanging;
    }
    line += unit;
  });
  return [...lines, line].join('\n');
}

/** Words and commands, each with the spaces that follow it. */
function unitsOf(text: string): string[] {
  const found = command.exec(text);
  const words = (part: string) => part.match(/\S+ */g) ?? [];
  return found ? [...words(text.slice(0, found.index)), found[0]] : words(text);
}

/** By how much what follows stands further in than the line began. */
function hangs(line: string, lead: string, columns: number): number {
  const text = withoutColours(line).trimStart();
  const [label = ''] = /^(?:\d+\. |\S+(?: \S+)? {2,})/.exec(text) ?? [];
  if (label !== '' && label.length < columns / 3) return label.length;
  return beginsWithSign(text) || lead === '' ? 2 : 0;
}

/** A bullet, a tick, the bar before evidence: one character that is no word. */
function beginsWithSign(text: string): boolean {
  return /^[^\p{L}\p{N}\s] /u.test(text);
}

function widthOf(text: string): number {
  return withoutColours(text).length;
}

function withoutColours(text: string): string {
  return text.replace(colour, '');
}
