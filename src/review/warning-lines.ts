import { counted, cut } from '../base/text.ts';
import { byCause, isLimit } from '../checks/causes.ts';
import { sumUpDenied } from '../checks/denied.ts';
import { describeRemedy } from '../checks/describe-remedy.ts';
import type { Finding, Remedy } from '../checks/types.ts';
import type { Line } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import type { Warning } from '../plan/summary/remark.ts';
import { blank, cutForScreen, keepsPipeline } from './rows.ts';
import { opensReview } from './warnings.ts';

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

/** A key of the wizard's review. If it asks the question of a warning, a line below that warning says so. */
export interface WarningKey extends Pick<Warning, 'question'> {
  readonly key: string;
  readonly label?: string;
}

/** Divides the warnings into the lines above a review's table, and those below it. */
export function placeWarnings(
  warnings: readonly Warning[],
  keys: readonly WarningKey[] = [],
): Record<'above' | 'below', Line[]> {
  const keyLines = ({ question }: Warning): Line[] =>
    keys.flatMap(({ key, label = '', question: asked }) =>
      question && asked === question ? { key, text: `${label}.` } : [],
    );
  return {
    above: warnings.filter(opensReview).flatMap((warning) => [warningLine(warning), blank]),
    below: warnings
      .filter((warning) => !opensReview(warning))
      .flatMap((warning) => [warningLine(warning), ...keyLines(warning)]),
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

export type FindingLayout = (finding: Finding) => readonly Line[];

/**
 * Lists the checks that warn with their fixes, then those that lack a permission or are skipped.
 * @param linesOf lays out one warning
 */
export function checkLines(plan: Warned, linesOf: FindingLayout = findingLines): readonly Line[] {
  const { denied, line } = sumUpDenied(plan.findings);
  return [
    ...shownWarnings(plan)
      .filter((finding) => !denied.includes(finding))
      .flatMap((finding) => linesOf(finding)),
    ...(line ? [{ text: line, sign: 'warning' } as const] : []),
    ...plan.findings.flatMap(({ check, skippedBecause }): Line[] =>
      skippedBecause === undefined
        ? []
        : [{ text: `${check} skipped: ${skippedBecause}`, sign: 'waiting' }],
    ),
  ];
}

export const isRefused = ({ findings }: Warned): boolean =>
  findings.some(({ status }) => status === 'fail');

/** Counts the checks that passed, unless that would read as an all-clear which the plan does not deserve. */
export function describePassed(plan: Plan): string | undefined {
  if (isRefused(plan)) return undefined;
  // No check reads a pipeline. Beside a new one, the count would seem to say that it is valid.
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

/** Returns a check's message, its evidence and its first fix, as a command prints them. */
export function findingLines(finding: Finding): readonly Line[] {
  const remedies = finding.remedies?.slice(0, 1) ?? [];
  return [messageLine(finding), ...evidenceLines(finding), ...remedies.map(remedyLine)];
}

/** @param max how many lines of the message to show */
export function messageLine({ status, check, message }: Finding, max?: number): Line {
  return {
    text: `${cut(message.split('\n'), max).join('\n')} (${check})`,
    sign: status === 'fail' ? 'failed' : 'warning',
  };
}

/** A failed check shows its evidence, and a warning shows what it is about. */
export function evidenceLines(finding: Finding, max?: number): readonly Line[] {
  const { status, evidence = [] } = finding;
  const texts = status === 'fail' ? cutForScreen(evidence, max) : [subjectOf(finding)];
  return texts.flatMap((text) => (text ? { text, tone: 'faint' } : []));
}

export function remedyLine({ text, command, suggestsBackend: backend }: Remedy): Line {
  return { text: command && !backend ? `${text}\n${command}` : text };
}
