import { describeAutoscalerFault } from '../autoscalers/autoscaler-faults.ts';
import { findShortfall } from '../autoscalers/autoscaler-minimum.ts';
import type { TargetState } from '../record/target-state.ts';
import { lastWorkingRevision, readRevision, stateOf } from '../record/working-revisions.ts';
import { findPossibleCauses } from '../rollout/diagnose.ts';
import { withoutPause } from '../rollout/pauses.ts';
import { looksWrong } from '../rollout/read-snapshot.ts';
import { type RolloutState, rolloutState } from '../rollout/rollout-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { ReleaseReader } from '../types.ts';
import { judgeHealth } from './health.ts';
import { judgeRelease } from './judge-release.ts';
import { findOtherWorkload } from './other-workload.ts';
import type { Installed } from './read-installed.ts';
import { findScaledDown } from './scaled-down.ts';

export type Judgement = Awaited<ReturnType<typeof judgeInstalled>>;

/** Judges the rollout, the number of pods and their health, and then the whole release. */
export async function judgeInstalled(
  deps: ReleaseReader,
  installed: Installed,
  signal: AbortSignal | undefined,
) {
  const { target, state, newest, known, states, current, snapshot, revisions, now } = installed;

  // Once a revision has run, a pod that comes back or is added has nothing left to prove.
  const hasRun = revisions && stateOf(revisions, revisions.newest.revision) === 'ran';
  const progress = hasRun ? withoutPause(snapshot) : snapshot;
  const rollout = rolloutState(progress, now);
  const scaling = await judgeScaling(deps, target, state, { snapshot, rollout, now }, signal);
  const other = await findOtherWorkload(deps.api, target.namespace, current, snapshot, signal);

  const possibleCauses = await diagnosePods(deps, installed, signal);
  const podHealth = judgeHealth(
    newest ?? { status: 'deployed', updated: '' },
    progress,
    possibleCauses,
    now,
  );

  const seen = { podHealth, snapshot, rollout, current, states, revisions, ledger: known.ledger };
  const judged = judgeRelease(target, state, { ...seen, scaledDown: scaling.faults, other });
  return { ...judged, rollout, possibleCauses, other, scalingNotices: scaling.notices };
}

/** Finds why pods may fail. If any looks wrong, the values are compared with the last ones that ran. */
async function diagnosePods(
  deps: ReleaseReader,
  { target, newest, snapshot, revisions, now }: Installed,
  signal: AbortSignal | undefined,
) {
  const hasFault = looksWrong(snapshot, now);
  const ran =
    newest && revisions && hasFault
      ? await readRevision(deps, newest, lastWorkingRevision(revisions), signal)
      : newest;
  const failure = newest && { failing: { values: newest.values, ran } };
  return findPossibleCauses(snapshot, { target, now, ...failure });
}

/** Says the worst that is wrong with the number of pods. The lesser findings would only repeat it. */
async function judgeScaling(
  { api }: ReleaseReader,
  target: Target,
  { history, owner }: TargetState,
  { snapshot, rollout, now }: { snapshot: Snapshot; rollout: RolloutState; now: number },
  signal: AbortSignal | undefined,
) {
  const newest = history?.newest;
  const scaledDown = await findScaledDown(api, target, { snapshot, record: newest, owner }, signal);
  if (scaledDown.length > 0) return { faults: scaledDown, notices: [] };

  const objects = newest?.manifest.objects;
  const shortfall =
    objects && (await findShortfall(api, target, objects, { ...rollout, now }, signal));
  const notices =
    shortfall && shortfall.state !== 'scaling'
      ? [shortfall.message]
      : await describeAutoscalerFault(api, target, snapshot, now, signal);
  return { faults: [], notices };
}
