// A run with nothing to change has no review. It shows the new warnings, and sums up the rest in one line.
import { byCause, isLimit } from '../checks/causes.ts';
import type { Finding } from '../checks/types.ts';
import type { CommandContext } from '../command-context.ts';
import type { Line } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { mergeNote } from '../plan/values-file/merged-files.ts';
import { noteLines } from './rows.ts';
import { checkLines, warningLine, withFlagRemedies } from './warning-lines.ts';
import { warningsOf } from './warnings.ts';

const isNew = (finding: Finding, { review }: Plan): boolean =>
  finding.status === 'warn' && !review.earlierWarnings?.includes(finding);

export function newWarningLines(plan: Plan): readonly Line[] {
  const findings = plan.findings.filter((finding) => isNew(finding, plan)).map(withFlagRemedies);
  return [
    ...noteLines(plan.review.remarks),
    ...warningsOf(plan).map(warningLine),
    ...checkLines({ findings }),
  ];
}

/**
 * Names the merged and the written values files, and the checks that still warn, because the cluster may have caused
 * a warning since the last run. XERV's own limits never change, so they are left out.
 */
export function describeIdleRun({ flags }: CommandContext, plan: Plan): string {
  const { valuesFile } = plan.change;
  const { merge } = plan.review;
  const checks = byCause(plan.findings)
    .filter(
      (finding) =>
        (finding.status === 'warn' || finding.status === 'unknown') && !isNew(finding, plan),
    )
    .filter((finding) => !isLimit(finding))
    .map(({ check }) => check);
  const writesFile =
    valuesFile &&
    valuesFile.text !== valuesFile.before &&
    valuesFile.path !== '-' &&
    !flags.isOn('dry-run');
  return [
    ...(merge?.onlyInRelease.length === 0 ? [mergeNote(merge)] : []),
    ...(writesFile ? [`Wrote ${valuesFile.shown}.`] : []),
    ...(checks.length > 0
      ? [`Warnings remain (${[...new Set(checks)].join(', ')}): the check command shows them.`]
      : []),
  ].join(' ');
}
