import { isFinalHelm } from '../../apply/steps/step-kind.ts';
import { bundledChartVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import type { Finding } from '../../checks/types.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { describeSkipped, skippedRevisions } from '../../release/record/skipped-revisions.ts';
import { type Revisions, stateOf } from '../../release/record/working-revisions.ts';
import type { RollbackChange } from '../../release/types.ts';
import { describeTransition, diffTrees } from '../../values/diff.ts';
import type { Comparison } from '../compare/compare.ts';
import { reviewDescription } from '../input/description.ts';
import { describeChange } from '../summary/change.ts';
import { findEarlierWarnings } from '../summary/earlier-warnings.ts';
import { warnOfEarlyHooks } from '../summary/early-hooks.ts';
import type { Review } from '../summary/review.ts';
import { describeKeptSize } from '../values/manual-values.ts';
import { otherValues } from '../values/other-values.ts';
import { describeFormerPassword } from './former-password.ts';
import type { RollbackDraft } from './rollback-draft.ts';
import type { RollbackFiles } from './rollback-files.ts';

/** What `makeRollbackPlan` has found and decided. */
interface PlannedRollback extends RollbackDraft, RollbackFiles {
  readonly history: Revisions;
  readonly rollback: RollbackChange;
  readonly compared: Comparison;
  readonly findings: readonly Finding[];
}

/** Writes what the user reads before agreeing to the rollback. */
export async function writeRollbackReview(
  context: CommandContext,
  { draft, goal, history, rollback, compared, findings, written, leftBehind }: PlannedRollback,
): Promise<Review> {
  const { signal } = context;
  const { api } = draft;
  const { steps, preview } = compared;
  const { objects } = goal.manifest;
  const live = history.newest;

  const { risks, ...settings } = await describeChange(draft, rollback, preview, signal);
  const makesRevision = steps.some(isFinalHelm);
  const description = reviewDescription(rollback.description, makesRevision);

  return {
    choices: [revisionLine(goal), ...description.rows],
    ...settings,
    otherValues: otherValues(draft, describeTransition),
    earlierWarnings: await findEarlierWarnings(context, draft, { objects }, { findings, preview }),
    valueChanges: diffTrees(live.values, draft.values),
    notices: [
      ...risks,
      ...compared.notices,
      ...(makesRevision ? warnOfEarlyHooks(context.invocation, rollback) : []),
      ...(goal.renderWarning ? [goal.renderWarning] : []),
      ...describeRevision(goal, history),
      ...describeKeptSize(draft.manualValues),
      ...describeUnreadableRecord([...live.manifest.objects, ...objects]),
      ...(await describeFormerPassword(api, live, goal, signal)),
      ...compared.pipelines.notices,
      ...leftBehind,
      ...written.notices,
      ...description.notices,
    ],
  };
}

function revisionLine({ revision, updated, chartVersion }: StoredRelease) {
  const date = updated.slice(0, 16).replace('T', ' ');
  return { label: 'Revision', text: `${revision}, of ${date}, with chart ${chartVersion}` };
}

function describeRevision(goal: StoredRelease, history: Revisions): string[] {
  const { newest, isUnfinished } = history;
  const state = stateOf(history, goal.revision);
  const { revision, chartVersion } = goal;
  return [
    ...(state === 'ran'
      ? []
      : [`Revision ${revision} ${state === 'failed' ? 'failed' : 'is not known to have run'}.`]),
    ...(history.undoneRevisions?.includes(revision)
      ? [`Revision ${revision} failed after its pods were ready, and was rolled back.`]
      : []),
    ...describeSkipped(skippedRevisions(history, revision)),
    ...(isUnfinished && stateOf(history, newest.revision) === 'unknown'
      ? [`The rollout of revision ${newest.revision} is not finished. This rollback replaces it.`]
      : []),
    ...(isNewer(newest.chartVersion, chartVersion)
      ? [`This takes the release back from chart ${newest.chartVersion} to ${chartVersion}.`]
      : []),
    ...(!goal.chartNote && isNewer(chartVersion, bundledChartVersion)
      ? [
          `Revision ${revision} has chart ${chartVersion}, which is newer than chart ${bundledChartVersion} of this program. Make later changes with the newest version of this program.`,
        ]
      : []),
  ];
}
