import { shownCommits } from '../base/short-names.ts';
import { counted } from '../base/text.ts';
import { describeTakenSettings } from '../checks/release/take-over.ts';
import { describeName, idOf, objectName } from '../cluster/objects/identity.ts';
import { backendOf, extraObjectsOf } from '../cluster/objects/manifest.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { workloadOf } from '../plan/summary/settings.ts';
import type { ReviewRow, ReviewTopic } from '../questions/describe.ts';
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
  /** Whether to leave out the warnings' evidence, and the advice that has no key. */
  readonly isBrief?: boolean;
  /** Whether an earlier screen has listed XERV's limits. */
  readonly hasSeenLimits?: boolean;
}

/**
 * The wizard's review of an install: a count of the warnings, then what the user has chosen, what that
 * needs, what gets written and XERV's limits, and then the warnings.
 * Long lists are cut here, and complete in the details.
 */
export function installScreen(
  plan: Plan,
  planWarnings: readonly Line[],
  { keys = [], isBrief, hasSeenLimits }: ScreenOptions,
): readonly Line[] {
  const { review, preview } = plan;
  // The choices name the volumes, which is enough if all of them are new.
  const isAllNew =
    review.choices.length > 0 && preview.data.every(({ fate }) => fate === 'created');
  const choices = foldUnused(shownChoices(plan));
  // Volumes that already hold data matter too much to scroll out of sight.
  const afterVolumes = choices.findIndex(({ topic }) => topic === 'volumes') + 1 || choices.length;
  const groups = [
    [
      ...effectLines(plan),
      ...choices.map(withEmphasis).toSpliced(afterVolumes, 0, ...(isAllNew ? [] : dataLines(plan))),
      ...pipelineLines(plan),
      ...valueLines(plan, maxOnScreen),
      ...noteLines(review.remarks),
    ],
    [...totalLines('Needs', plan), ...review.choices.filter(isResources)],
    [
      ...writtenLines(plan),
      ...limitLines(plan, hasSeenLimits ? review.chosenLimits : review.limits),
    ],
  ].filter((group) => group.length > 0);
  const table = groups.flatMap((group, index) => (index > 0 ? [blank, ...group] : group));

  const warnings = [...planWarnings, ...checkLines(plan, (one) => findingOnScreen(one, keys))];
  const count = warnings.filter(({ sign }) => sign === 'warning').length;
  const heading = [`${counted(count, 'warning')} below`, describePassed(plan)].filter(Boolean);
  const text = heading.join(', ') + (isBrief ? '. The details say more.' : '');

  return [
    ...(count > 0 ? [{ text, sign: 'warning' } as const] : passedLines(plan)),
    ...table,
    ...(warnings.length > 0 ? [{ ...blank, isDivider: true }] : []),
    ...(isBrief ? warnings.filter(({ sign, key }) => sign || key) : warnings),
  ];
}

const isResources = ({ topic }: ReviewRow): boolean => topic === 'resources';

/** Leaves out the row about scaling that only repeats another one. */
function shownChoices({
  review,
  preview,
  change: { manifest, target },
}: Plan): readonly ReviewRow[] {
  const isAutoscaled = workloadOf(manifest.objects).replicas === undefined;
  const scales = review.choices.some(({ topic, isUnused }) => topic === 'autoscaling' && !isUnused);
  const repeats = ({ topic, isUnused }: ReviewRow) =>
    topic === 'replicas'
      ? isAutoscaled && scales
      : topic === 'autoscaling' && isUnused && backendOf(manifest.objects) === 'raft';
  const createsVolumes = preview.data.some(({ fate }) => fate === 'created');
  return review.choices
    .filter((row) => !isResources(row) && !repeats(row))
    .map((row) => (row.topic === 'image' ? { ...row, text: shownCommits(target, row.text) } : row))
    .map((row) =>
      row.topic === 'volumes' && createsVolumes
        ? { ...row, text: `${row.text}; class cannot change later` }
        : row,
    );
}

/** The choices that shape a release. */
const mainTopics: readonly ReviewTopic[] = [
  'backend',
  'replicas',
  'volumes',
  'mesh',
  'autoscaling',
  'access',
];

function withEmphasis(row: ReviewRow): Line {
  if (row.isUnused) return { ...row, tone: 'faint' };
  return row.topic && mainTopics.includes(row.topic) ? { ...row, tone: 'strong' } : row;
}

const totalLines = (label: string, { review: { totals = [] } }: Plan): readonly Line[] =>
  labelled(label, totals).map((line, index) => ({ ...line, tone: index > 0 ? 'faint' : 'strong' }));

/** Every install runs helm and watches the pods, so the rows name only what else it writes. A take-over lists all. */
function writtenLines(plan: Plan): readonly Line[] {
  const { target, steps, running, valuesFile } = plan.change;
  if (running.length > 0)
    return [...objectLines(plan, maxOnScreen), ...stepLines(plan.preview.steps)];

  const created = [...describeCreated(plan), ...steps.flatMap(({ creates }) => creates ?? [])];
  const others = steps.filter(
    ({ kind, creates }) => !creates && !['helm', 'watch', 'write-values'].includes(kind),
  );
  const writesFile = valuesFile && steps.some(({ kind }) => kind === 'write-values');
  return [
    ...objectLines(plan, maxOnScreen, ['created']),
    ...labelled('Creates', created.length > 0 ? [created.join(', ')] : []),
    ...labelled('Also', others.length > 0 ? [others.map(({ name }) => name).join('; ')] : []),
    ...hookLines(target, plan.preview.steps),
    ...labelled('Saves', writesFile ? [valuesFile.shown] : []),
  ];
}

/** Counts the chart's own objects, which the details list, and names those of `extraObjects`. */
function describeCreated({ preview, change: { manifest, target } }: Plan): readonly string[] {
  const ids = manifest.objects.map((object) => idOf(object, target.namespace));
  const extra = extraObjectsOf(manifest).map((object) =>
    describeName(objectName(idOf(object, target.namespace), target.namespace, ids)),
  );
  const created = preview.objects.filter(({ action }) => action === 'created').map(describeName);
  const named = created.filter((name) => extra.includes(name));
  const own = created.length - named.length;
  return [...(own > 0 ? [counted(own, 'object')] : []), ...cutForScreen(named, maxOnScreen)];
}

/** Folds the topics that are turned off into one row. */
function foldUnused(rows: readonly ReviewRow[]): readonly ReviewRow[] {
  const unused = rows.filter(({ isUnused }) => isUnused);
  if (unused.length < 2) return rows;
  const text = unused.map(({ label }) => label.toLowerCase()).join(', ');
  return rows.flatMap((row) => {
    if (row === unused[0]) return [{ label: 'Not used', text, isUnused: true }];
    return unused.includes(row) ? [] : [row];
  });
}

const limitLines = ({ change }: Plan, limits?: string) =>
  labelled('Limits', limits ? [shownCommits(change.target, limits)] : []);

/** A command's prompt follows this text, so the most important lines come last. */
export function installLines(plan: Plan, warnings: readonly Line[]): readonly Line[] {
  return [
    ...plan.review.choices.map(withEmphasis),
    ...pipelineLines(plan),
    ...valueLines(plan),
    ...totalLines('In total', plan),
    ...limitLines(plan, plan.review.limits),
    blank,
    ...objectLines(plan),
    ...dataLines(plan),
    ...noteLines(plan.review.remarks),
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
