import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { claimsOf } from '../../cluster/objects/manifest.ts';
import { isOneOfClaims, type ObjectState, objectProblems } from '../record/object-states.ts';
import { isPending } from '../record/release-state.ts';
import type { TargetState } from '../record/target-state.ts';
import { unfinishedProblems } from '../record/unfinished-change.ts';
import type { Revisions } from '../record/working-revisions.ts';
import type { RolloutState } from '../rollout/rollout-state.ts';
import type { Snapshot } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import type { ReleaseClaim } from '../volumes/claims.ts';
import { findTerminating } from '../volumes/terminating.ts';
import { findDataFaults } from './data-faults.ts';
import { type Fault, sortFaults } from './fault.ts';
import type { Health, ReleaseHealth } from './health.ts';
import { findMissingServices } from './missing-services.ts';
import { excuseFaults, type OtherWorkload } from './other-workload.ts';
import { findStoppedServers } from './scaled-down.ts';
import { findEmptyService } from './service-selector.ts';
import { describeHiddenFailure, describeRollout } from './status-pods.ts';
import { judgeRevision } from './status-revision.ts';

interface Observations {
  readonly podHealth: ReleaseHealth;
  readonly snapshot: Snapshot;
  readonly rollout: RolloutState;
  readonly current: CurrentObjects;
  readonly states: readonly ObjectState[];
  /** Undefined without helm's record. */
  readonly revisions: Revisions | undefined;
  readonly ledger: readonly ReleaseClaim[];
  readonly scaledDown: readonly Fault[];
  readonly other: OtherWorkload | undefined;
}

/** Judges the whole release: its pods, its other objects, its namespace and its latest revision. */
export function judgeRelease(target: Target, state: TargetState, seen: Observations) {
  const { podHealth, snapshot, rollout, current, states, revisions, ledger } = seen;
  const newest = state.history?.newest;
  const isChanging = newest !== undefined && isPending(newest.status);
  const recordedClaims = claimsOf(current.recorded).map(({ metadata }) => metadata.name);
  const allFaults = [
    ...findDataFaults(target, state, ledger, recordedClaims),
    ...seen.scaledDown,
    ...findStoppedServers(snapshot, target),
    ...(newest ? [] : findMissingServices(target, current, snapshot)),
    ...(isChanging ? [] : findEmptyService(target, current, snapshot, rollout)),
  ];
  const { faults, notices, fields } = sortFaults(excuseFaults(allFaults, seen.other));
  const terminating = findTerminating(ledger);
  const failures = [
    ...faults.map(({ problem }) => problem),
    ...objectProblems(
      states.filter((one) => !isOneOfClaims(one, terminating, target)),
      target,
    ),
  ];

  const hidden = isChanging ? undefined : describeHiddenFailure(rollout, podHealth);
  const pods = `${describeRollout(rollout, podHealth)}.`;
  let health: Health = failures.length > 0 ? 'failing' : podHealth.health;
  if (!newest || !revisions)
    return { health, summary: hidden ?? pods, faults, fields, notices, problems: failures };

  const unfinishedChanges = unfinishedProblems(
    newest,
    target,
    (name) => snapshot.workloads.find((workload) => workload.name === name)?.live,
  );
  const latest = judgeRevision(revisions, podHealth.health, target);
  if (latest.isFailing) health = 'failing';
  else if (health === 'healthy' && unfinishedChanges.length > 0) health = 'progressing';

  // The summary of a failed revision or an unfinished uninstall names its fault already.
  const isNamed =
    ['failed', 'uninstalling'].includes(newest.status) ||
    (latest.isFailing && latest.rollout.state === 'failed');
  const fault = isNamed ? undefined : (failures[0]?.message ?? hidden);
  const summary = fault ?? `${latest.summary} ${pods}`;
  const isOnlyDeployed =
    newest.status === 'deployed' && !isNamed && latest.rollout.serving === undefined;
  const podSummary = isOnlyDeployed && !fault ? pods : undefined;
  const problems = [...failures, ...unfinishedChanges];
  return { health, summary, podSummary, latest, faults, fields, notices, problems };
}
