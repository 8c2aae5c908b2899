// The review of an upgrade, rollback or restart lists the changes, and sums up the rest in one line.

import { isFinalHelm, needsOwnRow } from '../apply/steps/step-kind.ts';
import { hasShortNames, shownCommits } from '../base/short-names.ts';
import { cut, firstSentence } from '../base/text.ts';
import { byCause, isLimit } from '../checks/causes.ts';
import type { Finding } from '../checks/types.ts';
import { ownCommand } from '../cli/own-command.ts';
import { blocksRollback } from '../cluster/objects/immutable-fields.ts';
import { workloadsElsewhere, workloadsOf } from '../cluster/objects/manifest.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { mergeNote } from '../plan/values-file/merged-files.ts';
import { type ChangedRow, describeSides } from '../questions/describe.ts';
import { type Preview, writesToCluster } from '../release/preview.ts';
import { carriedNotes } from '../release/upgrade-notes.ts';
import { claimsInUse, wantedSizes } from '../release/volumes/claim-sizes.ts';
import { splitImage } from '../values/image-name.ts';
import { isSmaller } from '../values/quantity.ts';
import { redactLookedUp } from '../values/redact.ts';
import { type FixKeys, findingOnScreen } from './finding-on-screen.ts';
import {
  blank,
  cutForScreen,
  describeVolumeFates,
  hookLines,
  keepsPipeline,
  maxOnScreen,
  noteLines,
  objectLines,
  onFailureLines,
  stepLines,
} from './rows.ts';
import {
  checkLines,
  describePassed,
  type FindingLayout,
  failureLines,
  findingLines,
  isRefused,
  withFlagRemedies,
} from './warning-lines.ts';
import { warningsOf } from './warnings.ts';

const maxEarlierOnScreen = 2;

/** The risks come last and are never cut: the screen offers `y` only while its end is visible. */
export function changeScreen(
  plan: Plan,
  warnings: readonly Line[],
  keys: FixKeys,
): readonly Line[] {
  const changes = [...settingLines(plan, maxOnScreen), ...objectLines(plan, maxOnScreen)];
  return [
    ...changes,
    ...labelled(changes.length > 0 ? 'Also' : 'Changes', otherSteps(plan)),
    ...hookLines(plan.change.target, plan.preview.steps),
    ...noteLines(plan.review.remarks),
    ...podLines(plan, { showsSteps: false }),
    ...undoLines(plan, (revision) => `roll back to revision ${revision}`),
    blank,
    ...earlierWarningLines(plan, maxEarlierOnScreen),
    ...warnings,
    ...newCheckLines(plan, (finding) => findingOnScreen(finding, keys)),
    ...allClearLines(plan),
  ];
}

/** The review for commands. It lists every step, because a command has no details screen. */
export function changeLines(plan: Plan, warnings: readonly Line[]): readonly Line[] {
  const { preview, findings } = plan;
  const { target, action, steps } = plan.change;
  const rows = writesToCluster(steps)
    ? [
        ...settingLines(plan),
        ...objectLines(plan),
        ...noteLines(plan.review.remarks),
        ...podLines(plan, { showsSteps: true }),
        ...undoLines(plan, (revision) => ownCommand(target, 'rollback', String(revision))),
        ...onFailureLines(plan),
        ...stepLines(preview.steps),
      ]
    : [{ text: 'Nothing would change.' }, ...noteLines(plan.review.remarks)];
  return [
    ...rows,
    blank,
    ...failureLines(findings),
    ...earlierWarningLines(plan),
    ...warnings,
    ...newCheckLines(plan, (one) =>
      findingLines(action === 'rollback' ? one : withFlagRemedies(one)),
    ),
    ...allClearLines(plan),
  ];
}

function settingLines(plan: Plan, max?: number): readonly Line[] {
  const { choices, summary = [], otherValues = [], merge } = plan.review;
  const { target } = plan.change;
  const rows = hasShortNames(target) ? summary.map(withoutSameRepository) : summary;
  const { pipeline, upgradeNotes = [] } = plan.preview;
  const isForNewVolumes = ({ ids = [] }: ChangedRow) =>
    ids.some((id) => id === 'storage-class' || id === 'persistence-class') &&
    Boolean(plan.change.notes.keptVolumes?.length);
  return [
    ...choices,
    ...rows.map((row, index) => ({
      label: row.label === rows[index - 1]?.label ? '' : row.label,
      text:
        shownCommits(target, describeSides(row)) +
        (isForNewVolumes(row) ? ', for new volumes only' : ''),
      tone: 'change' as const,
    })),
    ...labelled('Pipeline', pipeline && !keepsPipeline(plan) ? [pipeline] : []),
    ...labelled('Values', cutForScreen(otherValues, max)).map(
      (line): Line => ({ ...line, text: shownCommits(target, line.text), tone: 'change' }),
    ),
    ...labelled('Files', merge ? [mergeNote(merge)] : []),
    ...dataLines(plan),
    ...labelled(
      'New',
      upgradeNotes
        // The lack of notes on a version is not worth a row.
        .filter(({ note }) => carriedNotes.some((carried) => carried.note === note))
        .map(({ of, version, note }) => `${of === 'chart' ? 'Chart' : 'XERV'} ${version}: ${note}`),
    ),
  ];
}

function withoutSameRepository(row: ChangedRow): ChangedRow {
  const { repository } = splitImage(row.before);
  if (row.id !== 'image' || repository !== splitImage(row.after).repository) return row;
  const versionOf = (image: string) => image.slice(repository.length + 1) || 'no tag';
  return { ...row, label: 'Version', before: versionOf(row.before), after: versionOf(row.after) };
}

/** Lists the volumes that come into use, go out of use, or stay larger than the values say. */
function dataLines({ preview: { data }, change: { running, manifest } }: Plan): readonly Line[] {
  const currentSizes = wantedSizes(running);
  const newSizes = wantedSizes(manifest.objects);
  const usedBefore = claimsInUse(running);
  const used = claimsInUse(manifest.objects);
  const addedOrDropped = data.filter(
    ({ claim, fate }) =>
      fate === 'created' || (fate !== 'deleted' && usedBefore.has(claim) !== used.has(claim)),
  );
  const larger = data.find(({ claim, size }) => {
    const wanted = newSizes.get(claim) ?? size;
    return wanted !== currentSizes.get(claim) && isSmaller(wanted, size);
  });
  const hasOtherSize = data.some(({ fate, size }) => fate === 'created' && size !== larger?.size);
  const subject = hasOtherSize ? 'the existing ones ' : '';
  return [
    ...labelled('Volumes', larger ? [`${subject}stay at ${larger.size}: they cannot shrink`] : []),
    ...labelled('Data', describeVolumeFates(addedOrDropped)),
  ];
}

/** The steps that write something which no other row names, such as a Secret. */
function otherSteps({ change }: Plan): string[] {
  return change.steps.filter(needsOwnRow).map(({ name }) => redactLookedUp(name));
}

/** helm removes the old workload at once, without waiting for the pods of the new one. */
function describeSuccessors({ change: { running, manifest } }: Plan): string[] {
  const [wanted] = workloadsOf(manifest.objects);
  const current = workloadsOf(running);
  if (!wanted || current.length === 0) return [];
  if (current.some(({ kind, name }) => kind === wanted.kind && name === wanted.name)) return [];
  const { replicas } = wanted.object.spec;
  if (replicas === 0) return [];
  const start = replicas === 1 ? '1 new pod starts' : `${replicas ?? 'the'} new pods start`;
  return [`${start}; the API is down until one is ready`];
}

function podLines(plan: Plan, { showsSteps }: { showsSteps: boolean }): readonly Line[] {
  const { preview } = plan;
  const texts = [
    ...preview.disruption.map(({ message }) => message),
    ...nameStoppingPods(preview, showsSteps),
    ...(preview.disruption.length > 0 ? describeSuccessors(plan) : []),
  ];
  const { recorded, target } = plan.change;
  const where = workloadsElsewhere(recorded).length > 0 ? ` in namespace ${target.namespace}` : '';
  return labelled('Pods', texts.length > 0 ? texts : [`no restarts${where}`]);
}

function nameStoppingPods({ disruption, steps }: Preview, showsSteps: boolean): string[] {
  const pods = [...new Set(steps.flatMap(({ stops = [] }) => stops))];
  if (pods.length === 0) return [];
  const names = cut(pods, maxOnScreen).join(', ');
  const stopping = disruption.reduce((sum, { restarts }) => sum + restarts, 0);
  if (stopping === 0) return [`${names} may restart, one at a time`];
  // A Deployment that shrinks may stop any of its pods, so the steps name them all.
  const isOpen =
    pods.length > stopping && disruption.some(({ workload }) => workload.startsWith('Deployment/'));
  if (isOpen) return [`Kubernetes picks among ${names}`];
  // Each step names the pods that it may stop.
  return showsSteps ? [] : [names];
}

function undoLines(plan: Plan, describe: (revision: number) => string): readonly Line[] {
  const { change, preview, review } = plan;
  if (change.action === 'restart' || review.hasNoUndo) return [];
  const { workingRevision, live, manifest } = change;
  if (workingRevision === undefined)
    return [
      { label: 'To undo', text: 'no revision is known to have run, so none to roll back to' },
    ];
  if (workingRevision === live?.revision && blocksRollback(live.manifest.objects, manifest.objects))
    return [
      {
        label: 'To undo',
        text: 'a rollback would be refused: it changes an immutable field (XV-903)',
      },
    ];
  const { blockingClaim } = change.notes;
  if (blockingClaim)
    return labelled('To undo', [
      `PVC ${blockingClaim} cannot shrink, so a rollback only prints the upgrade that leads back`,
    ]);
  const canRollBack =
    change.action === 'rollback'
      ? workingRevision === live?.revision &&
        workingRevision !== change.revision &&
        change.steps.some(isFinalHelm)
      : preview.wayBack !== undefined;
  return labelled(
    'To undo',
    canRollBack ? [describe(workingRevision), ...(review.undoNotes ?? [])] : [],
  );
}

/** The row "Backend" names both backends, so the warning of their change needs no evidence. */
const withoutRepeatedRow = (finding: Finding): Finding =>
  finding.check === 'XV-206' ? { ...finding, evidence: [] } : finding;

/** Gives the first sentence of each warning that the live release has, too. */
function earlierWarningLines({ review: { earlierWarnings = [] } }: Plan, max?: number): Line[] {
  const sentences = byCause(earlierWarnings)
    // The install showed XERV's limits as a note, so the user never saw them as warnings.
    .filter((finding) => !isLimit(finding))
    .map(({ message, check }) => `${firstSentence(message)} (${check}, as before)`);
  return cut([...new Set(sentences)], max, 'earlier warnings are in the details.').map((text) => ({
    text,
    sign: 'warning',
  }));
}

/** Lists the checks that did not warn before. */
function newCheckLines({ findings, review }: Plan, linesOf: FindingLayout): readonly Line[] {
  const newFindings = findings.filter((finding) => !review.earlierWarnings?.includes(finding));
  return checkLines({ findings: newFindings.map(withoutRepeatedRow) }, linesOf);
}

/** Sums up in one line what passed, and what does not change. */
function allClearLines(plan: Plan): readonly Line[] {
  // Below a failure, or where values or patches may be lost, these words would mislead.
  const mayLoseMore =
    warningsOf(plan).some(({ kind }) => kind === 'reset') || plan.review.mayDropPatches;
  const stays = !isRefused(plan) && !mayLoseMore && 'Nothing else changes';
  const summary = [describePassed(plan), stays].filter(Boolean).join('. ');
  return summary ? [{ text: `${summary}.`, sign: 'done' }] : [];
}
