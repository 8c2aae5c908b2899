import { printCommands } from '../../shell/print.ts';
import { lineBreakOf } from './format.ts';

/** The release that a values file belongs to, from the file's first lines. */
export interface FileTarget {
  readonly context: string;
  /** Identifies the cluster, whatever the context is called: see `readIdentity`. */
  readonly cluster: string;
  readonly namespace: string;
  readonly release: string;
}

/** What the header knows of the values that last ran. Releases up to 0.4.0 wrote none. */
export interface Stamp {
  /** The last revision whose changes are all in the file, unless later ones changed no value. */
  readonly revision?: number | undefined;
  /** See `drift.ts`. */
  readonly checksums: readonly string[];
}

const stampLine = /^# {3}applied: (?:revision (\d+), )?checksum ([\w-]+)\s*$/;
const checksumPattern = /[\w-]{6}/g;

const marker = 'create-xerv-deploy:';
const fields = ['context', 'cluster', 'namespace', 'release'] as const;

/**
 * The header of the values files that this program writes.
 * @param command installs the release with this file
 */
export function formatHeader(target: FileTarget, command: string, stamp?: Stamp): string {
  const revision = stamp?.revision === undefined ? '' : `revision ${stamp.revision}, `;
  return [
    `# ${marker} values of this release. To use them: ${printCommands(command)}`,
    ...fields.map((field) => `#   ${field}: ${target[field]}`),
    ...(stamp ? [`#   applied: ${revision}checksum ${stamp.checksums.join('') || 'none'}`] : []),
  ].join('\n');
}

interface Header {
  readonly target: FileTarget | undefined;
  /** The indexes of its lines. The user's comments may appear between them. */
  readonly lines: readonly number[];
}

const splitLines = (text: string): string[] => text.split(/(?<=\n)/);

/** Releases up to 0.3.0 could write several headers. The first is the newest. */
function findHeaders(text: string): Header[] {
  const lines = splitLines(text).map((line) => line.trimEnd());
  const isFirst = (line: string) => line.startsWith('#') && line.includes(marker);
  return lines.flatMap((first, start) => {
    if (!isFirst(first)) return [];
    const found = new Map<string, { value: string; index: number; isIndented: boolean }>();
    const stamps: number[] = [];
    for (let index = start + 1; index < lines.length; index += 1) {
      const line = lines[index] ?? '';
      if (isFirst(line) || /^\s*[^\s#]/.test(line)) break;
      if (stampLine.test(line)) stamps.push(index);
      const [, gap = '', field = '', value = ''] = /^#(\s+)(\w+):(.*)$/.exec(line) ?? [];
      // Our indented line wins over a note such as "# release: on Fridays".
      const isIndented = gap.length > 1;
      if (!found.has(field) || (isIndented && !found.get(field)?.isIndented))
        found.set(field, { value: value.replace(/\s# .*/, '').trim(), index, isIndented });
    }
    const [context, cluster, namespace, release] = fields.map((field) => found.get(field)?.value);
    const isWhole = context !== undefined && cluster !== undefined && namespace && release;
    if (!isWhole && !first.includes('values of this release')) return [];
    return {
      target: isWhole ? { context, cluster, namespace, release } : undefined,
      lines: [start, ...fields.flatMap((field) => found.get(field)?.index ?? []), ...stamps],
    };
  });
}

/** Reads the header; undefined if the file has none and so belongs to no release. */
export function parseHeader(text: string): FileTarget | undefined {
  return findHeaders(text)[0]?.target;
}

export function parseStamp(text: string): Stamp | undefined {
  const lines = splitLines(text);
  const [found] = (findHeaders(text)[0]?.lines ?? []).flatMap((index) => {
    const match = stampLine.exec(lines[index] ?? '');
    return match ? [match] : [];
  });
  if (!found) return undefined;
  const [, revision, checksums = ''] = found;
  return {
    revision: revision === undefined ? undefined : Number(revision),
    checksums: checksums.match(checksumPattern) ?? [],
  };
}

/** Updates the command and the stamp in place. A text without a header gets this one. */
export function updateHeader(text: string, header: string): string {
  const single = withoutHeaders(text, 1);
  const [old] = findHeaders(single);
  if (!old?.target) return withHeader(text, header);
  const [first = '', ...rest] = header.split('\n');
  const stamp = rest.filter((line) => stampLine.test(line));
  const last = Math.max(...old.lines);
  const lineBreak = lineBreakOf(text);
  return splitLines(single)
    .flatMap((line, index) => {
      if (!old.lines.includes(index)) return [line];
      const kept = index === old.lines[0] ? [first] : stampLine.test(line) ? [] : [line.trimEnd()];
      return [...kept, ...(index === last ? stamp : [])].map((one) => one + lineBreak);
    })
    .join('');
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

/** Replaces the header of a text; without a new one, the file belongs to no release. */
export function withHeader(text: string, header: string | undefined): string {
  const rest = withoutHeaders(text).replace(/^\r?\n/, '');
  return header === undefined ? rest : `${header}\n\n`.replaceAll('\n', lineBreakOf(text)) + rest;
}
