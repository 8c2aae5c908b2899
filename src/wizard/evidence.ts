import { truncate } from '../base/text.ts';
import { briefEvidence } from '../plain/brief-evidence.ts';
import type { Line } from '../plain/line.ts';
import { formatLogText } from '../plain/log-lines.ts';
import { createPalette } from '../plain/palette.ts';
import { containerLog, type Diagnosis } from '../release/events.ts';

/** The palette for texts on a screen, which adds the colours itself. */
export const noColors = createPalette({ colors: false, unicode: true });

/** The space that the cause and the options leave for evidence on an 80x24 screen. */
const room = { rows: 7, columns: 74 };
const maxStatusLines = 2;
/** The first pattern finds the errors of Rust, Redis and NATS. The second is for other programs. */
const errorPatterns = [
  /\b(?:ERROR|FATAL)\b|\[(?:ERR|FTL)]|panicked at|^Error\b/,
  /\b(?:error|fatal|failed|denied|cannot)\b/i,
];

function readLog(diagnosis: Diagnosis) {
  const log = (diagnosis[containerLog]?.lines ?? [])
    .map((line) => formatLogText(line, noColors))
    // Timestamps are removed: the crash is recent, and they would take a third of the row.
    .map((line) => line.replace(/^\d{4}-\d\d-\d\dT\S+ +/, '').replaceAll(/\s+/g, ' '));
  const errorAt = errorPatterns
    .map((pattern) => log.findLastIndex((line) => pattern.test(line)))
    .find((index) => index !== -1);
  return { log, errorAt };
}

/** The last line of the log that reports an error. */
export function errorLineOf(diagnosis: Diagnosis): string | undefined {
  const { log, errorAt } = readLog(diagnosis);
  return errorAt === undefined ? undefined : log[errorAt];
}

/**
 * The evidence that fits on a small screen: what the cluster says, then the log around its last error.
 * @param rows the free rows. The status and the error are shown even if they need more.
 */
export function evidenceLines(diagnosis: Diagnosis, rows = room.rows): readonly Line[] {
  const { log, errorAt } = readLog(diagnosis);
  const logStart = diagnosis[containerLog]?.start ?? 0;
  const statusLines = briefEvidence(diagnosis).toSpliced(logStart, log.length);
  if (log.length === 0) return statusLines.slice(0, 3).map((text) => ({ text, tone: 'faint' }));
  const status = statusLines.slice(0, maxStatusLines).map((text) => fitRows(text, 1));
  const anchor = errorAt ?? log.length - 1;
  const shown = log.map((text, index) => fitRows(text, index === anchor ? 3 : 1));
  const anchorRows = Math.ceil((shown[anchor]?.length ?? 0) / (room.columns - 10));
  const neighbours = Math.max(0, Math.min(rows, room.rows) - status.length - anchorRows);
  // The lines after the error get the space first, because a panic prints its reason there.
  const end = Math.min(log.length, anchor + 1 + neighbours);
  const start = Math.max(0, end - 1 - neighbours);
  return [
    ...status.map((text): Line => ({ text, tone: 'faint' })),
    ...shown.slice(start, end).map(
      (text, index): Line => ({
        text: `│ ${text}`,
        tone: start + index === errorAt ? 'strong' : 'faint',
      }),
    ),
  ];
}

/** Estimates the rows that these lines and options leave on an 80x24 screen. */
export function rowsLeftBy(lines: readonly Line[], options: number): number {
  const rowsInFrame = 18;
  const rowsOf = ({ text }: Line) => Math.ceil(text.length / room.columns);
  return lines.reduce((left, line) => left - rowsOf(line), rowsInFrame - options);
}

function fitRows(text: string, rows: number): string {
  // Wrapping between words leaves the end of a row empty.
  const length = rows === 1 ? room.columns : rows * (room.columns - 10);
  return truncate(text, length);
}
