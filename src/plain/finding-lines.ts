import { byCause } from '../checks/causes.ts';
import { sumUpDenied } from '../checks/denied.ts';
import { describeRemedy } from '../checks/describe-remedy.ts';
import { type Finding, type Status, statuses } from '../checks/types.ts';
import { indented } from './indented.ts';
import type { Palette } from './palette.ts';

/**
 * Findings as lines, the worst first.
 *
 * ```
 * ✗ XV-301 Failed: StorageClass fast-ssd does not exist.
 *     StorageClasses: standard (default)
 *     Use StorageClass standard.
 *       --set storage.class=standard
 *
 * 12 checks: 1 failed, 11 passed
 * ```
 *
 * @param verbose whether passes and symptoms are shown
 */
export function formatFindings(
  findings: readonly Finding[],
  palette: Palette,
  verbose: boolean,
): string[] {
  const causes = verbose ? findings : byCause(findings);
  const hidden = findings.length - causes.length;
  const { denied, line } = sumUpDenied(verbose ? [] : causes);
  const shown = statuses
    .flatMap((status) => causes.filter((finding) => finding.status === status))
    .filter((finding) => !denied.includes(finding))
    .filter(
      ({ status, skippedBecause }) =>
        verbose || skippedBecause !== undefined || (status !== 'pass' && status !== 'skip'),
    );
  return [
    ...groupAlike(shown).flatMap((alike) => [...formatFinding(alike, palette), '']),
    ...(line ? [`${palette.careful('?')} ${line} See check --verbose.`, ''] : []),
    summary(findings, palette) +
      (hidden > 0 ? ` (${hidden} with a cause that is shown above)` : ''),
  ];
}

const words: Readonly<Record<Status, string>> = {
  fail: 'Failed',
  unknown: 'Unknown',
  warn: 'Warning',
  skip: 'Skipped',
  pass: 'Passed',
};

/** Checks with the same text share one entry. */
function groupAlike(findings: readonly Finding[]): (readonly [Finding, ...Finding[]])[] {
  const groups = Map.groupBy(findings, ({ status, message, evidence, remedies, skippedBecause }) =>
    JSON.stringify([status, message, evidence, remedies, skippedBecause]),
  );
  return [...groups.values()] as [Finding, ...Finding[]][];
}

export function formatFinding(
  [finding, ...alike]: readonly [Finding, ...Finding[]],
  palette: Palette,
) {
  const { message, evidence = [], remedies = [] } = finding;
  const others = alike.map(({ check }) => check).join(', ');
  return [
    `${head(finding, palette)} ${message}`,
    ...(others === '' ? [] : [palette.faint(`    The same for ${others}`)]),
    ...evidence.flatMap((line) => indented(line, 4)).map(palette.faint),
    ...remedies
      .flatMap((one) => describeRemedy(one, palette.strong))
      .flatMap((line) => indented(line, 4)),
  ];
}

function head(
  { status, check, skippedBecause }: Finding,
  { good, bad, careful, faint, signs }: Palette,
): string {
  const style = { fail: bad, unknown: careful, warn: careful, skip: faint, pass: good }[status];
  const sign = {
    fail: signs.failed,
    unknown: '?',
    warn: signs.warning,
    skip: signs.waiting,
    pass: signs.done,
  }[status];
  const word = skippedBecause === undefined ? words[status] : `Skipped (${skippedBecause})`;
  return style(`${sign} ${check} ${word}:`);
}

function summary(findings: readonly Finding[], { strong }: Palette): string {
  const counts = new Map<string, number>();
  for (const status of statuses)
    for (const finding of findings.filter((one) => one.status === status)) {
      const word = outcomes[finding.skippedBecause === undefined ? status : 'skip'];
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  const parts = [...counts].map(([word, count]) => `${count} ${word}`);
  const noun = findings.length === 1 ? 'check' : 'checks';
  return strong(`${findings.length} ${noun}: ${parts.join(', ') || 'nothing to check'}`);
}

const outcomes: Readonly<Record<Status, string>> = {
  fail: 'failed',
  unknown: 'unknown',
  warn: 'with a warning',
  skip: 'skipped',
  pass: 'passed',
};
