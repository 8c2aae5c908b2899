import { counted } from '../base/text.ts';
import { describeTakenSettings } from '../checks/release/take-over.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import type { ReviewRow } from '../questions/describe.ts';
import { describeStaying } from '../release/preview.ts';
import { type FixKeys, findingOnScreen } from './finding-on-screen.ts';
import {
  blank,
  cutForScreen,
  describeVolumeFates,
  hookLines,
  maxOnScreen,
  noteLines,
  objectLines,
  onFailureLines,
  stepLines,
} from './rows.ts';
import { checkLines, describePassed, failureLines, withFlagRemedies } from './warning-lines.ts';

export interface ScreenOptions {
  readonly keys?: FixKeys;
  /** Whether the terminal lacks the room for three warnings with their advice. */
  readonly isSmall?: boolean;
  /** Whether an earlier screen has listed XERV's limits. */
  readonly hasSeenLimits?: boolean;
}

/**
 * The wizard's review of an install: a count of the warnings, the table, then the warnings.
 * Long lists are cut here, and complete in the details.
 */
export function installScreen(
  plan: Plan,
  planWarnings: readonly Line[],
  { keys = [], isSmall, hasSeenLimits }: ScreenOptions,
): readonly Line[] {
  const { review, preview } = plan;
  // The choices name the volumes, which is enough if all of them are new.
  const isAllNew =
    review.choices.length > 0 && preview.data.every(({ fate }) => fate === 'created');
  const table = [
    ...effectLines(plan),
    ...foldUnused(review.choices),
    ...pipelineLines(plan),
    ...valueLines(plan, maxOnScreen),
    ...noteLines(review.notices),
    ...labelled('In total', review.totals ?? []),
    ...limitLines(hasSeenLimits ? review.chosenLimits : review.limits),
    ...objectLines(plan, maxOnScreen),
    ...(isAllNew ? [] : dataLines(plan)),
    ...briefStepLines(plan),
  ];

  const warnings = [...planWarnings, ...checkLines(plan, (one) => findingOnScreen(one, keys))];
  const count = warnings.filter(({ sign }) => sign === 'warning').length;
  const isBrief = isSmall && count > 2;
  const heading = [`${counted(count, 'warning')} below`, describePassed(plan)].filter(Boolean);
  const text = heading.join(', ') + (isBrief ? '. The details say more.' : '');

  return [
    ...(count > 0 ? [{ text, sign: 'warning' } as const] : passedLines(plan)),
    ...table,
    ...(warnings.length > 0 ? [{ ...blank, isDivider: true }] : []),
    ...(isBrief ? warnings.filter(({ sign, key }) => sign || key) : warnings),
  ];
}

/** Every install runs helm and watches the pods, so one row names the other steps. A take-over lists all. */
function briefStepLines({ change: { target, steps, running }, preview }: Plan): readonly Line[] {
  if (running.length > 0) return stepLines(preview.steps);
  const others = steps.filter(({ kind }) => kind !== 'helm' && kind !== 'watch');
  const also = others.map(({ name }) => name).join('; ');
  return [...labelled('Also', also ? [also] : []), ...hookLines(target, preview.steps)];
}

/** Folds the topics that are turned off into one row. */
function foldUnused(rows: readonly ReviewRow[]): readonly Line[] {
  const unused = rows.filter(({ isUnused }) => isUnused);
  if (unused.length < 2) return rows;
  const text = unused.map(({ label }) => label.toLowerCase()).join(', ');
  return rows.flatMap((row) => {
    if (row === unused[0]) return [{ label: 'Not used', text }];
    return unused.includes(row) ? [] : [row];
  });
}

const limitLines = (limits?: string) => labelled('Limits', limits ? [limits] : []);

/** A command's prompt follows this text, so the most important lines come last. */
export function installLines(plan: Plan, warnings: readonly Line[]): readonly Line[] {
  return [
    ...plan.review.choices,
    ...pipelineLines(plan),
    ...valueLines(plan),
    ...labelled('In total', plan.review.totals ?? []),
    ...limitLines(plan.review.limits),
    blank,
    ...objectLines(plan),
    ...dataLines(plan),
    ...noteLines(plan.review.notices),
    ...stepLines(plan.preview.steps),
    ...onFailureLines(plan),
    ...effectLines(plan),
    blank,
    ...failureLines(plan.findings),
    ...warnings,
    ...checkLines({ ...plan, findings: plan.findings.map(withFlagRemedies) }),
    ...passedLines(plan),
  ];
}

const pipelineLines = ({ preview }: Plan) =>
  labelled('Pipeline', preview.pipeline ? [preview.pipeline] : []);

const valueLines = ({ review: { otherValues = [] } }: Plan, max?: number) =>
  labelled('Values', otherValues.length > 0 ? [cutForScreen(otherValues, max).join(', ')] : []);

/** An install can take over pods and objects that are already there. */
function effectLines(plan: Plan): readonly Line[] {
  const { preview } = plan;
  return [
    ...labelled('Take-over', describeTakenSettings(plan.review.takenSettings)),
    ...labelled('Stays behind', preview.staysBehind ? [describeStaying(preview).join(', ')] : []),
    ...labelled(
      'Pods',
      preview.disruption.map(({ workload, message }) => `${workload}: ${message}`),
    ),
  ];
}

function dataLines({ preview }: Plan): readonly Line[] {
  return labelled(
    'Data',
    describeVolumeFates(preview.data.filter(({ fate }) => fate !== 'deleted')),
  );
}

function passedLines(plan: Plan): readonly Line[] {
  const text = describePassed(plan);
  return text ? [{ text, sign: 'done' }] : [];
}
