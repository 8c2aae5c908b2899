import { printCommands } from '../../shell/print.ts';
import { lineBreakOf } from './format.ts';

/** The first lines of a values file, which name the release that it belongs to. */
export interface FileHeader {
  readonly context: string;
  /** Identifies the cluster, whatever the context is called: see `readIdentity`. */
  readonly cluster: string;
  readonly namespace: string;
  readonly release: string;
}

/**
 * The header's record of the values that last ran, which outlives helm's revisions. It is stored in
 * the line `applied:`. Versions up to 0.4.0 wrote no checksums.
 */
export interface Checksums {
  /** The last revision whose changes are all in the file, unless later revisions changed no value. */
  readonly revision?: number | undefined;
  /** One checksum for each value: the hash of its path, followed by the hash of the value. `withDoubts` may add a second. */
  readonly entries: readonly string[];
}

/** The checksums of a file in which no value has run, so that every value counts as an edit. */
export const noChecksums: Checksums = { entries: [] };

const checksumsLine = /^# {3}applied: (?:revision (\d+), )?checksum ([\w-]+)\s*$/;
const entryPattern = /[\w-]{6}/g;

const marker = 'create-xerv-deploy:';
const fields = ['context', 'cluster', 'namespace', 'release'] as const;

/**
 * Formats the header of the values files that this program writes.
 * @param command installs the release with this file
 */
export function formatHeader(header: FileHeader, command: string, checksums?: Checksums): string {
  const lines = [
    `# ${marker} values of this release. To use them: ${printCommands(command)}`,
    ...fields.map((field) => `#   ${field}: ${header[field]}`),
  ];
  if (checksums) lines.push(formatChecksums(checksums));
  return lines.join('\n');
}

function formatChecksums({ revision, entries }: Checksums): string {
  const prefix = revision === undefined ? '' : `revision ${revision}, `;
  return `#   applied: ${prefix}checksum ${entries.join('') || 'none'}`;
}

interface FoundHeader {
  /** Undefined if a field is missing. */
  readonly names: FileHeader | undefined;
  /** The indexes of the header's lines. The user's comments may appear between them. */
  readonly lines: readonly number[];
}

const splitLines = (text: string): string[] => text.split(/(?<=\n)/);
const startsHeader = (line: string): boolean => line.startsWith('#') && line.includes(marker);

/** Versions up to 0.3.0 could write several headers into one file. The first is the newest. */
function findHeaders(text: string): FoundHeader[] {
  const lines = splitLines(text).map((line) => line.trimEnd());
  return lines.flatMap((line, start) => {
    if (!startsHeader(line)) return [];
    const { found, checksumsIndexes } = readFields(lines, start);
    const [context, cluster, namespace, release] = fields.map((field) => found.get(field)?.value);
    const isComplete = context !== undefined && cluster !== undefined && namespace && release;
    if (!isComplete && !line.includes('values of this release')) return [];
    const fieldIndexes = fields.flatMap((field) => found.get(field)?.index ?? []);
    return {
      names: isComplete ? { context, cluster, namespace, release } : undefined,
      lines: [start, ...fieldIndexes, ...checksumsIndexes],
    };
  });
}

/** Reads the comments below a header's first line, up to the next header or the first value. */
function readFields(lines: readonly string[], start: number) {
  const found = new Map<string, { value: string; index: number; isIndented: boolean }>();
  const checksumsIndexes: number[] = [];
  for (let index = start + 1; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    if (startsHeader(line) || /^\s*[^\s#]/.test(line)) break;
    if (checksumsLine.test(line)) checksumsIndexes.push(index);
    const [, gap = '', field = '', value = ''] = /^#(\s+)(\w+):(.*)$/.exec(line) ?? [];
    // The header's indented line wins over a user's comment such as "# release: on Fridays".
    const isIndented = gap.length > 1;
    if (!found.has(field) || (isIndented && !found.get(field)?.isIndented))
      found.set(field, { value: value.replace(/\s# .*/, '').trim(), index, isIndented });
  }
  return { found, checksumsIndexes };
}

/** Returns undefined if the file has no complete header, and so belongs to no release. */
export function parseHeader(text: string): FileHeader | undefined {
  return findHeaders(text)[0]?.names;
}

/** Returns the lines of the newest header, without the user's comments between them. */
export function headerLines(text: string): string[] {
  const lines = splitLines(text);
  return findHeaders(text)[0]?.lines.map((index) => lines[index] ?? '') ?? [];
}

/** Returns the values of a flag in the header's command, which is quoted for a POSIX shell. */
export function headerArguments(text: string, flag: string): string[] {
  const [line = ''] = headerLines(text);
  const words = (line.match(/(?:'[^']*'|\\.|[^\s'\\])+/g) ?? []).map((word) =>
    word.replace(/'([^']*)'|\\(.)/g, '$1$2'),
  );
  return words.filter((_, index) => words[index - 1] === flag);
}

export function parseChecksums(text: string): Checksums | undefined {
  const match = headerLines(text)
    .map((line) => checksumsLine.exec(line))
    .find((result) => result !== null);
  if (!match) return undefined;
  const [, revision, entries = ''] = match;
  return {
    revision: revision === undefined ? undefined : Number(revision),
    entries: entries.match(entryPattern) ?? [],
  };
}

export const withoutChecksums = (text: string): string =>
  splitLines(text)
    .filter((line) => !checksumsLine.test(line))
    .join('');

/** Updates the command and the checksums in place. A text without a header gets the whole header. */
export function updateHeader(text: string, header: string): string {
  const withOneHeader = withoutHeaders(text, 1);
  const [old] = findHeaders(withOneHeader);
  if (!old?.names) return withHeader(text, header);
  const [commandLine = '', ...fieldLines] = header.split('\n');
  const newChecksums = fieldLines.filter((line) => checksumsLine.test(line));
  const lastIndex = Math.max(...old.lines);
  const lineBreak = lineBreakOf(text);
  const updateLine = (line: string, index: number): string[] => {
    if (index === old.lines[0]) return [commandLine];
    if (checksumsLine.test(line)) return [];
    return [line.trimEnd()];
  };
  return splitLines(withOneHeader)
    .flatMap((line, index) => {
      if (!old.lines.includes(index)) return [line];
      const updated = updateLine(line, index);
      if (index === lastIndex) updated.push(...newChecksums);
      return updated.map((headerLine) => headerLine + lineBreak);
    })
    .join('');
}

/** Makes the header name another cluster, and leaves every other line as it is. */
export function withCluster(text: string, cluster: string): string {
  const [header] = findHeaders(text);
  const index = header?.names && header.lines[1 + fields.indexOf('cluster')];
  const line = `#   cluster: ${cluster}${lineBreakOf(text)}`;
  return index === undefined ? text : splitLines(text).with(index, line).join('');
}

/** @param kept how many of this program's headers stay, from the top */
export function withoutHeaders(text: string, kept = 0): string {
  const removed = new Set(
    findHeaders(text)
      .slice(kept)
      .flatMap(({ lines }) => lines),
  );
  return splitLines(text)
    .filter((_, index) => !removed.has(index))
    .join('');
}

/** Replaces the header of a text. Without a new header, the file belongs to no release. */
export function withHeader(text: string, header: string | undefined): string {
  const body = withoutHeaders(text).replace(/^\r?\n/, '');
  return header === undefined ? body : `${header}\n\n`.replaceAll('\n', lineBreakOf(text)) + body;
}
