// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of colours begin with one.
const colour = /\u001b\[\d+m/g;

// biome-ignore lint/suspicious/noControlCharactersInRegex: as above.
const indent = /^(?:\u001b\[\d+m)* */;

/** How the commands begin that we print. */
const beginnings = [
  /kubectl (?:-|(?:annotate|apply|auth|config|create|delete|describe|edit|get|label|logs|patch|port-forward|rollout|scale|taint|uncordon) )/,
  /helm (?:--kube|(?:get|history|repo|rollback|test|uninstall|upgrade) )/,
  /(?:istioctl|linkerd|flux) (?:--|(?:install|install-cni|upgrade|suspend|waypoint) )/,
  /(?:npx )?create-xerv-deploy [a-z]/,
  /curl (?:-|http)|read -r|printf ['%]/,
];

/** What people paste; it ends where the line ends. */
const command = new RegExp(`(?:${beginnings.map(({ source }) => source).join('|')}).*`);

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
const words = /(?:--?[\w-]+ (?!-))?(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+/g;

/**
 * As `fold`, for a screen that is drawn row by row: there, long commands continue on the next row as a
 * shell reads it, so that they can be copied.
 */
export function foldRows(text: string, columns: number): string {
  return fold(breakCommands(text, columns), columns);
}

/** A sentence or a numbered step may name a command, but nobody pastes it. */
const prose = /^\d+\. |(?:\w\.|\(XV-\d+\))$/;

/** Continues long commands on the next row as a shell reads them, and leaves all other lines alone. */
export function breakCommands(text: string, columns: number): string {
  const rows = text.split('\n').flatMap((line) => {
    const found = line.length > columns && !prose.test(line) && wholeCommand.exec(line);
    if (!found) return [line];
    const before = line.slice(0, found.index);
    return [
      ...(before.trim() === '' ? [] : [before.trimEnd()]),
      ...breakCommand(found[0], columns),
    ];
  });
  return rows.join('\n');
}

/** The indent of a further row, and the backslash at its end. */
const margin = '  '.length + ' \\'.length;

function breakCommand(text: string, columns: number): readonly string[] {
  const rows = [''];
  const fitting = (text.match(words) ?? []).flatMap((word) =>
    word.length + margin > columns ? word.split(/(?<=^--?[\w-]+) /) : [word],
  );
  const variables: string[] = [];
  for (const whole of fitting) {
    const word = whole.length + margin > columns ? shorten(whole, columns, variables) : whole;
    const row = rows.at(-1) ?? '';
    if (row !== '' && row.length + word.length + ' \\ '.length > columns) rows.push(`  ${word}`);
    else rows[rows.length - 1] = row === '' ? word : `${row} ${word}`;
  }
  const continued = rows.map((row, index) => (index < rows.length - 1 ? `${row} \\` : row));
  return continued.every((row) => row.length <= columns)
    ? [...variables, ...continued]
    : commentOut(text, columns);
}

/**
 * Puts a word that is wider than a row, such as a URL, together from shell variables. A backslash cannot
 * continue it: the indent of the next row would split it.
 * @param variables receives their assignments
 */
function shorten(word: string, columns: number, variables: string[]): string {
  const isLiteral = /^(?:'[^']*'|[\w@%+=:,./-])+$/.test(word);
  if (!isLiteral) return word;
  const most = Math.max(2, columns - "part99=''".length);
  const part = new RegExp(`.{1,${most}}$|.{${most >> 1},${most}}(?=/)|.{1,${most}}`, 'gu');
  const names = (word.replaceAll("'", '').match(part) ?? []).map((text) => {
    const name = `part${variables.length + 1}`;
    variables.push(`${name}='${text}'`);
    return `$${name}`;
  });
  return `"${names.join('')}"`;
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
