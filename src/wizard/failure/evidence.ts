import { counted, truncateMiddle } from '../../base/text.ts';
import { briefEvidence } from '../../plain/brief-evidence.ts';
import type { Line } from '../../plain/line.ts';
import { formatLogText } from '../../plain/log-lines.ts';
import { charactersIn, countRows } from '../../plain/measure.ts';
import { createPalette } from '../../plain/palette.ts';
import type { Diagnosis } from '../../release/events.ts';
import { unpack } from '../../shell/command.ts';

/** The palette for texts on a screen, which adds the colours itself. */
export const noColors = createPalette({ colors: false, unicode: true });

const maxStatusLines = 2;
const maxErrorRows = 3;
/** The first pattern finds the errors of Rust, Redis and NATS. The second is for other programs. */
const errorPatterns = [
  /\b(?:ERROR|FATAL)\b|\[(?:ERR|FTL)]|panicked at|^Error\b/,
  /\b(?:error|fatal|failed|denied|cannot)\b/i,
];

function readLog(diagnosis: Diagnosis) {
  const log = (diagnosis.containerLog?.lines ?? [])
    .map((line) => formatLogText(line, noColors))
    // Timestamps are removed: the crash is recent, and they would take a third of the row.
    .map((line) => line.replace(/^\d{4}-\d\d-\d\dT\S+ +/, '').replaceAll(/\s+/g, ' '));
  const errorAt = errorPatterns
    .map((pattern) => log.findLastIndex((line) => pattern.test(line)))
    .find((index) => index !== -1);
  return { log, errorAt };
}

/** The last line of the log that reports an error, or a provisioner's refusal. */
export function errorLineOf(diagnosis: Diagnosis): string | undefined {
  const { log, errorAt } = readLog(diagnosis);
  return errorAt === undefined ? diagnosis.refusal : log[errorAt];
}

/**
 * The evidence that fits: what the cluster says, then the log around its last error.
 * @param rows the free rows. The error and the count of the other lines are shown even if they need more.
 */
export function evidenceLines(diagnosis: Diagnosis, rows: number): readonly Line[] {
  const { log, errorAt } = readLog(diagnosis);
  const logStart = diagnosis.containerLog?.start ?? 0;
  const status = briefEvidence(diagnosis).toSpliced(logStart, log.length);
  if (log.length === 0) return firstLines(status, rows);

  const quoted = log.map(
    (text, index): Line => ({ text: `│ ${text}`, tone: index === errorAt ? 'strong' : 'faint' }),
  );
  const whole = [...status.map(faint), ...quoted];
  if (countRows(whole) <= rows) return whole;

  const anchor = errorAt ?? log.length - 1;
  const short = quoted.map((line, index) => shorten(line, index === anchor ? maxErrorRows : 1));
  const freeRows = Math.max(0, rows - 1 - countRows(short.slice(anchor, anchor + 1)));
  const shownStatus = status.slice(0, Math.min(maxStatusLines, freeRows));
  const neighbours = freeRows - shownStatus.length;
  // The lines after the error get the space first, because a panic prints its reason there.
  const end = Math.min(log.length, anchor + 1 + neighbours);
  const start = Math.max(0, end - 1 - neighbours);
  const shown = [...shownStatus.map((text) => shorten(faint(text), 1)), ...short.slice(start, end)];
  return [...shown, restLine(whole.length - shown.length)];
}

/** The first of these texts that fit, and at least one. A last row counts the others. */
export function firstLines(texts: readonly string[], rows: number): readonly Line[] {
  const lines = texts.map(faint);
  if (countRows(lines) <= Math.max(rows, 2)) return lines;
  const fitting = lines.filter((_, index) => countRows(lines.slice(0, index + 1)) < rows);
  const shown =
    fitting.length > 0 ? fitting : lines.slice(0, 1).map((line) => shorten(line, rows - 1));
  return [...shown, restLine(lines.length - shown.length)];
}

const faint = (text: string): Line => ({ text, tone: 'faint' });

const restLine = (hidden: number): Line =>
  faint(`Press d for ${hidden > 0 ? counted(hidden, 'more line') : 'the rest'}.`);

function shorten(line: Line, rows: number): Line {
  // A part of a command must not be copied.
  if (unpack(line.text).calls.length > 0) return line;
  return { ...line, text: truncateMiddle(line.text, charactersIn(rows)) };
}
