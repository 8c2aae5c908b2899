import type { ReleaseEvent } from '../../release/events.ts';
import {
  concludeCancelled,
  concludeDone,
  concludeFailed,
  notice,
  type Outcome,
} from '../../release/outcome.ts';
import { findNewPipeline } from '../../release/pipelines/forgotten.ts';
import { describeState } from '../../release/record/describe-state.ts';
import { leftProblems, nameObject, readObjectStates } from '../../release/status/object-states.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { deleteUnusedSecrets } from '../delete-secrets.ts';
import { concludeConflict, findConflict } from '../find-conflict.ts';
import { listOurSecrets } from '../secrets.ts';
import { deleteTrialPods } from '../trial/trial.ts';
import type { Deletion } from './delete-claims.ts';
import { eraseClaims } from './erase-claims.ts';
import { uninstallWithHelm, waitForRemoval } from './helm-uninstall.ts';
import {
  describeDeletions,
  describeLeft,
  finalState,
  finishCommand,
  nextSteps,
  reportDeletions,
  reportKept,
  stateUnderPods,
  type UninstallChoices,
} from './messages.ts';
import { missingDeletePermission, protect } from './protect.ts';
import { type SavedFiles, savePipelines } from './save-pipelines.ts';
import { saveValues } from './save-values.ts';
import { ownClaims, type UninstallPlan } from './uninstall-plan.ts';
import { describeStuckPods, waitForPodsToStop } from './wait-for-pods.ts';

/**
 * Runs a confirmed uninstall, unless someone has changed the release since. The order keeps data
 * safe: protect the PVCs, let helm remove the release, wait for the pods to stop, and only then
 * delete PVCs, each by name and uid. Every step can be repeated, so a later uninstall finishes an
 * interrupted one.
 * @returns how it ended, after the outcome event
 */
export async function* uninstallRelease(
  deps: ReleaseWriter,
  plan: UninstallPlan,
  options: UninstallChoices,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { target } = plan;
  const reviewed = { target, live: plan.release };
  const conflict = await findConflict(deps, reviewed, { allowMissing: true });
  if (conflict)
    return yield* concludeConflict(
      deps,
      'The uninstall was not started',
      conflict,
      'Nothing was removed.',
    );
  const { files, problem } = yield* prepare(deps, plan, options);
  const refused = problem ?? (await protect(deps, plan, options));
  if (refused)
    return yield* concludeFailed(deps.writes.any(), {
      message: 'Nothing was removed.',
      state: deps.writes.describe(`Release ${target.release} is unchanged.`),
      problems: [refused],
    });
  const valuesFile = yield* saveValues(deps, options);
  yield* deleteTrialPods(deps, target.namespace, plan.trialPods ?? []);
  if (plan.release && !signal.aborted) {
    const removed = yield* uninstallWithHelm(deps, plan, signal);
    if (removed) return removed;
  }
  const held = plan.release ? yield* waitForRemoval(deps, plan, signal) : [];
  if (signal.aborted) return yield* cancelled(deps, plan, options);
  const stopped = yield* waitForPodsToStop(deps, plan, options.timeoutSeconds, signal);
  if (signal.aborted) return yield* cancelled(deps, plan, options);
  if (stopped.kind !== 'gone')
    return yield* concludeFailed(deps.writes.any(), {
      message: 'The release is removed, but not all of its pods have stopped.',
      state: stateUnderPods(plan, options),
      problems: [describeStuckPods(stopped, target)],
      next: [finishCommand(plan, options)],
    });
  const deletions = options.deleteData
    ? await eraseClaims(deps, plan, options.timeoutSeconds, signal)
    : [];
  yield* reportDeletions(deletions);
  if (signal.aborted) return yield* cancelled(deps, plan, options, deletions);
  yield* removeSecrets(deps, plan, options);
  yield* reportKept(plan, options);
  const left = deletions.filter(({ fate }) => fate !== 'gone');
  if (left.length > 0)
    return yield* concludeFailed(deps.writes.any(), {
      message: left.some(({ fate }) => fate === 'there')
        ? 'The release is removed, but not all of its data.'
        : 'The release is removed, but it is unknown whether all of its data is.',
      state: describeLeft(left),
      problems: left.flatMap(({ problem }) => problem ?? []),
      next: [finishCommand(plan, options)],
    });
  const stuck = await readObjectStates(
    deps.api,
    target,
    held.map(({ object }) => object),
  );
  const problems = leftProblems(stuck, target);
  if (problems.length > 0)
    return yield* concludeFailed(deps.writes.any(), {
      message: 'The release is removed, but not all of its objects.',
      state: finalState(plan, options),
      problems,
    });
  const unread = stuck.filter(({ state }) => state === 'unknown');
  if (unread.length > 0)
    yield notice(
      `Could not check whether these objects are gone: ${unread.map((one) => nameObject(one, target)).join(', ')}`,
      'warning',
    );
  return yield* concludeDone({
    message: plan.release
      ? `XERV is removed: release ${target.release} in namespace ${target.namespace}`
      : `Release ${target.release} was already gone from namespace ${target.namespace}; ${options.deleteData ? 'its leftovers are removed too' : 'its data is kept'}`,
    state: finalState(plan, options),
    brief: { state: finalState(plan, options, { isBrief: true }) },
    next: nextSteps(plan, { ...options, valuesFile }, files[0]),
  });
}

/** Checks what could stop the uninstall halfway, and saves the pipelines unless the data goes, too. */
async function* prepare(
  deps: ReleaseWriter,
  plan: UninstallPlan,
  { deleteData, pipelineFile }: UninstallChoices,
): AsyncGenerator<ReleaseEvent, SavedFiles> {
  const problem =
    (deleteData ? await missingDeletePermission(deps, plan) : undefined) ??
    (await findNewPipeline(deps, plan, plan.atRisk));
  return problem || deleteData
    ? { files: [], problem }
    : yield* savePipelines(deps, plan, pipelineFile);
}

async function* cancelled(
  { releases }: ReleaseWriter,
  plan: UninstallPlan,
  options: UninstallChoices,
  deletions: readonly Deletion[] = [],
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { namespace, release: name } = plan.target;
  const read = await releases.history({ namespace, name });
  return yield* concludeCancelled({
    message: 'Cancelled.',
    state: [
      read.ok
        ? describeState(read.value, plan.target)
        : `Could not read the release's state: ${read.failure.message}`,
      ...(ownClaims(plan).length > 0 ? [describeDeletions(deletions)] : []),
    ].join(' '),
    problems: deletions.flatMap(({ problem }) => problem ?? []),
    next: [finishCommand(plan, options)],
  });
}

/** Deletes the Secrets that this program created for the release, unless a newer command needs them. */
async function* removeSecrets(
  deps: ReleaseWriter,
  { target, secrets, reservations = [] }: UninstallPlan,
  { keepsOtherSecrets }: UninstallChoices,
): AsyncGenerator<ReleaseEvent, void> {
  const ours = keepsOtherSecrets ? undefined : await listOurSecrets(deps.api, target);
  const names = new Set([...secrets, ...(ours?.ok ? ours.value.map(({ name }) => name) : [])]);
  const { removed, used, reserved, left } = await deleteUnusedSecrets(deps, target, [...names], {
    ignoredReservations: keepsOtherSecrets ? [] : reservations,
  });
  for (const name of removed) yield { type: 'removed', object: `Secret ${name}` };
  for (const name of [...used, ...reserved])
    yield notice(`Another command needs Secret ${name}, so it stays.`);
  if (left.length > 0)
    yield notice(`Secrets that could not be removed: ${left.join(', ')}`, 'warning');
}
