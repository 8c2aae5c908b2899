import { counted, cut } from '../base/text.ts';
import { byCause, isLimit } from '../checks/causes.ts';
import { describeRemedy } from '../checks/describe-remedy.ts';
import type { Finding } from '../checks/types.ts';
import type { Line } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { describeAtRisk } from '../release/pipelines/forgotten.ts';
import type { Preview } from '../release/preview.ts';
import { keepsPipeline, maxOnScreen } from './rows.ts';

/** Shows the first failed check in full, and only the message of the others, so that they fit on a screen. */
export function firstFailureLines(findings: readonly Finding[], hasKey: boolean): readonly Line[] {
  const [firstFailure, ...moreFailures] = byCause(findings).filter(
    ({ status }) => status === 'fail',
  );
  const shown = hasKey && firstFailure ? { ...firstFailure, remedies: [] } : firstFailure;
  return [
    ...(shown ? findingLines(shown, maxOnScreen) : []),
    ...moreFailures.flatMap((finding) => findingLines({ ...finding, evidence: [], remedies: [] })),
  ];
}

export function failureLines(findings: readonly Finding[]): readonly Line[] {
  return byCause(findings)
    .filter(({ status }) => status === 'fail')
    .flatMap((finding) => findingLines(finding));
}

/** Words a check's fixes as flags, because a command has no key that applies a fix. */
export function withFlagRemedies({ remedies = [], ...finding }: Finding): Finding {
  return {
    ...finding,
    remedies: remedies.map((remedy) => ({ text: describeRemedy(remedy).join('\n') })),
  };
}

export function atRiskLines({ forgotten, disruption }: Preview): readonly Line[] {
  return forgotten ? [{ text: describeAtRisk(forgotten, disruption), sign: 'warning' }] : [];
}

/** Lists the warnings with their fixes, then the skipped checks. */
export function warningLines(
  { findings, notices, limits }: Pick<Plan, 'findings' | 'notices' | 'limits'>,
  max = Infinity,
): readonly Line[] {
  const warnings = [
    ...notices.map((text): readonly Line[] => [{ text, sign: 'warning' }]),
    ...byCause(findings)
      .filter(({ status }) => status === 'warn' || status === 'unknown')
      .filter((finding) => !limits || !isLimit(finding))
      // One missing permission makes several checks unknown in the same words.
      .filter(
        (finding, index, list) =>
          list.findIndex(
            (other) => other.message === finding.message && subjectOf(other) === subjectOf(finding),
          ) === index,
      )
      .map((finding) => findingLines(finding, max)),
    ...findings.flatMap(({ check, skippedBecause }): (readonly Line[])[] =>
      skippedBecause === undefined
        ? []
        : [[{ text: `${check} skipped: ${skippedBecause}`, sign: 'waiting' }]],
    ),
  ];
  const hiddenCount = warnings.length - max;
  return [
    ...(limits ? [{ label: 'Limits', text: limits }] : []),
    ...warnings.slice(0, max).flat(),
    ...(hiddenCount > 0
      ? [{ text: `${hiddenCount} more: see the details`, sign: 'warning' as const }]
      : []),
  ];
}

/** No check reads a pipeline. Beside a new one, the count would seem to say that it is valid. */
export function describePassed(plan: Plan): string | undefined {
  if (plan.preview.pipeline && !keepsPipeline(plan)) return undefined;
  const passed = plan.findings.filter(({ status }) => status === 'pass').length;
  return passed > 0 ? `${counted(passed, 'check')} passed` : undefined;
}

/** Many warnings name their object or value only in the evidence. XERV's own limits need no such line. */
function subjectOf(finding: Finding): string | undefined {
  const [first, ...others] = finding.evidence ?? [];
  if (finding.status !== 'warn' || isLimit(finding) || !first) return undefined;
  if (finding.message.includes(first)) return undefined;
  return others.length > 0 ? `${first} (and ${others.length} more)` : first;
}

/**
 * Returns a check's message and its first fix. A failed check also shows its evidence, and a warning
 * shows what it is about.
 * @param max how many lines of message and evidence to show
 */
export function findingLines(finding: Finding, max?: number): readonly Line[] {
  const { status, check, message, evidence = [], remedies = [] } = finding;
  const [remedy] = remedies;
  const subject = subjectOf(finding);
  return [
    {
      text: `${cut(message.split('\n'), max).join('\n')} (${check})`,
      sign: status === 'fail' ? 'failed' : 'warning',
    },
    ...(status === 'fail' ? cut(evidence, max).map((text): Line => ({ text, tone: 'faint' })) : []),
    ...(subject ? [{ text: subject, tone: 'faint' } as const] : []),
    ...(remedy ? [{ text: [remedy.text, remedy.command].filter(Boolean).join('\n') }] : []),
  ];
}
