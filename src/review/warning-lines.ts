import { counted, cut } from '../base/text.ts';
import { byCause, isLimit } from '../checks/causes.ts';
import { describeRemedy } from '../checks/describe-remedy.ts';
import { type Finding, suggestsBackend } from '../checks/types.ts';
import type { Line } from '../plain/line.ts';
import type { Warning } from '../plan/notice.ts';
import type { Plan } from '../plan/plan.ts';
import { blank, keepsPipeline, maxOnScreen } from './rows.ts';
import { opensReview } from './warnings.ts';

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

export const warningLine = ({ text }: Warning): Line => ({ text, sign: 'warning' });

/** Divides the warnings into the lines above a review's table, and those below it. */
export function placeWarnings(warnings: readonly Warning[]): Record<'above' | 'below', Line[]> {
  return {
    above: warnings.filter(opensReview).flatMap((warning) => [warningLine(warning), blank]),
    below: warnings.filter((warning) => !opensReview(warning)).map(warningLine),
  };
}

interface Warned extends Pick<Plan, 'findings'> {
  readonly review?: Pick<Plan['review'], 'limits' | 'earlierWarnings'>;
}

/** Returns the checks that a review shows as warnings. */
export function shownWarnings({ findings, review = {} }: Warned): Finding[] {
  const { limits, earlierWarnings = [] } = review;
  const shown = byCause(findings.filter((finding) => !earlierWarnings.includes(finding)))
    .filter(({ status }) => status === 'warn' || status === 'unknown')
    .filter((finding) => !limits || !isLimit(finding));
  // One missing permission makes several checks unknown in the same words.
  const words = shown.map((finding) => `${finding.message}\n${subjectOf(finding)}`);
  return shown.filter((_, index) => words.indexOf(words[index] ?? '') === index);
}

/**
 * Lists the checks that warn with their fixes, then the skipped checks.
 * @param max how many lines of a message to show
 */
export function checkLines(plan: Warned, max?: number): readonly Line[] {
  return [
    ...shownWarnings(plan).flatMap((finding) => findingLines(finding, max)),
    ...plan.findings.flatMap(({ check, skippedBecause }): Line[] =>
      skippedBecause === undefined
        ? []
        : [{ text: `${check} skipped: ${skippedBecause}`, sign: 'waiting' }],
    ),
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
  return cut([first, ...others], 3).join('; ');
}

/**
 * Returns a check's message and its first fix. A failed check also shows its evidence, and a warning
 * shows what it is about.
 * @param max how many lines of message and evidence to show
 */
export function findingLines(finding: Finding, max?: number): readonly Line[] {
  const { status, check, message, evidence = [], remedies = [] } = finding;
  const [remedy] = remedies;
  const command = remedy?.[suggestsBackend] ? undefined : remedy?.command;
  const subject = subjectOf(finding);
  return [
    {
      text: `${cut(message.split('\n'), max).join('\n')} (${check})`,
      sign: status === 'fail' ? 'failed' : 'warning',
    },
    ...(status === 'fail' ? cut(evidence, max).map((text): Line => ({ text, tone: 'faint' })) : []),
    ...(subject ? [{ text: subject, tone: 'faint' } as const] : []),
    ...(remedy ? [{ text: [remedy.text, command].filter(Boolean).join('\n') }] : []),
  ];
}
