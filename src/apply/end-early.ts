// How a change ends before its last step: what it undoes, and what it says about the release.

import { environmentVariable } from '../base/environment-variable.ts';
import type { Problem } from '../base/errors.ts';
import { ownCommand } from '../cli/own-command.ts';
import type { HelmFailure } from '../cluster/types.ts';
import type { Diagnosis, ReleaseEvent } from '../release/events.ts';
import { concludeCancelled, concludeFailed, type Outcome } from '../release/outcome.ts';
import { describeState, isUntouched, recoveryCommands } from '../release/record/describe-state.ts';
import { onCluster } from '../shell/cluster-commands.ts';
import { deleteUnusedSecrets, type SecretFates } from './delete-secrets.ts';
import type { Conflict } from './find-conflict.ts';
import { restoreStatefulSets } from './steps/replace-stateful-set.ts';
import type { StepContext } from './steps/step.ts';

const beforeHelm = ({ plan }: StepContext) =>
  plan.action === 'restart' ? '' : ' before helm was started';

export async function* cancelBeforeHelm(
  change: StepContext,
): AsyncGenerator<ReleaseEvent, Outcome> {
  return yield* concludeCancelled({
    message: `Cancelled${beforeHelm(change)}.`,
    state: describeChange(change, await undoSteps(change)),
  });
}

/** The running pods have changed; others were still to join them. */
export function cancelHalfway({
  plan: { target },
  progress,
}: StepContext): AsyncGenerator<ReleaseEvent, Outcome> {
  return concludeCancelled({
    message: 'Stopped before all pods were added.',
    state: `Release ${target.release} is deployed at revision ${progress.halfwayRevision}.`,
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

export async function* failBeforeHelm(
  change: StepContext,
  problem: Problem,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const left = await undoSteps(change);
  return yield* concludeFailed(change.deps.writes.any(), {
    message: `The ${change.plan.action} stopped${beforeHelm(change)}.`,
    state: describeChange(change, left),
    problems: [problem],
  });
}

export async function* failInTrial(
  change: StepContext,
  diagnoses: readonly Diagnosis[],
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, plan, progress } = change;
  progress.failedTrial = true;
  const { secrets } = await undoSteps(change);
  const untouched = `XERV was not touched: release ${plan.target.release} is still at revision ${plan.live?.revision}.`;
  return yield* concludeFailed(deps.writes.any(), {
    message: `The trial failed: ${diagnoses[0]?.message}`,
    state: [untouched, ...describeSecrets(secrets)].join(' '),
    diagnoses,
  });
}

export async function* failAfterTrial(
  change: StepContext,
  conflict: Conflict,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { secrets } = await undoSteps(change);
  return yield* concludeFailed(change.deps.writes.any(), {
    message: `The upgrade stopped after its trial: ${conflict.why}.`,
    state: ['This command has not touched XERV.', ...describeSecrets(secrets)].join(' '),
    problems: [conflict.problem],
  });
}

/** helm is done and the pods run; only a later step failed. */
export function failAfterHelm(
  { deps, plan: { action, target } }: StepContext,
  problem: Problem,
): AsyncGenerator<ReleaseEvent, Outcome> {
  return concludeFailed(deps.writes.any(), {
    message: `The ${action} is not finished: ${problem.message}`,
    state: `Release ${target.release} is deployed.`,
    problems: [problem],
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

/** Reads the release again, because helm's error does not say what it has changed. */
export async function* failInHelm(
  change: StepContext,
  failure: HelmFailure,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { deps, plan, progress } = change;
  const { target, live, action } = plan;
  const read = await deps.releases.history({ namespace: target.namespace, name: target.release });
  const history = read.ok ? read.value : undefined;
  const untouched = read.ok && isUntouched(history, live);
  if (untouched) progress.helmChangedNothing = true;
  // helm may have started pods from the reviewed revision, so that one protects its Secrets, too.
  const left = await undoSteps(change, live?.revision);
  const state = untouched
    ? describeChange(change, left)
    : read.ok
      ? [describeState(history, target, plan.ranBefore), ...left.sets].join(' ')
      : `Could not read the release's state: ${read.failure.message}${describeKept(left.secrets.left)}`;
  const next = untouched
    ? []
    : [
        `See the state: ${ownCommand(target, 'status')}`,
        // helm does not mark a rollback that it was asked to stop. It may have pruned the goal.
        ...(plan.action === 'rollback' &&
        failure.kind === 'cancelled' &&
        history?.revisions.some(({ revision }) => revision === plan.revision)
          ? [`Finish it: ${ownCommand(target, 'rollback', String(plan.revision))}`]
          : []),
        ...recoveryCommands(history, target, plan.ranBefore),
      ];
  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: 'Cancelled while helm was running; helm was asked to stop.',
      state,
      next,
    });
  return yield* concludeFailed(deps.writes.any(), {
    message: `The ${action} failed: ${failure.message}`,
    state,
    problems: [
      {
        message: failure.message,
        why: failure.detail,
        next: [failure.next, ...(failure.command ? [onCluster(target, failure.command)] : [])].join(
          '\n',
        ),
      },
    ],
    next,
  });
}

function describeKept(secrets: readonly string[]): string {
  return secrets.length > 0 ? ` Secrets kept, as pods may need them: ${secrets.join(', ')}.` : '';
}

/** What remains after undoing the steps before helm. */
interface UndoResult {
  /** What became of the new Secrets. */
  readonly secrets: SecretFates;
  /** What happened to each removed StatefulSet, one sentence each. */
  readonly sets: readonly string[];
}

/**
 * Undoes steps: creates removed StatefulSets again, and deletes the new Secrets that nothing uses.
 * @param firstRevision the oldest revision whose pods may have started with the new Secrets
 */
async function undoSteps(
  change: StepContext,
  firstRevision = (change.plan.live?.revision ?? 0) + 1,
): Promise<UndoResult> {
  const { deps, plan, reservation, progress } = change;
  const sets = await restoreStatefulSets(change);
  const secrets = await deleteUnusedSecrets(deps, plan.target, progress.createdSecrets, {
    ignoredReservations: [reservation],
    firstRevision,
  });
  return { secrets, sets };
}

function describeChange(
  { deps, plan, progress }: StepContext,
  { secrets, sets }: UndoResult,
): string {
  const { target, live, valuesFile } = plan;
  const release = live
    ? `Release ${target.release} is ${deps.writes.any() ? 'still' : 'unchanged'} at revision ${live.revision}.`
    : `No release ${target.release} was created.`;
  return [
    release,
    ...(deps.writes.any() ? [deps.writes.describe()] : []),
    ...describeSecrets(secrets),
    ...sets,
    ...(progress.createdNamespace ? [`Namespace ${target.namespace} was created and stays.`] : []),
    ...(valuesFile && progress.wroteValuesFile
      ? [
          `${valuesFile.shown} contains the new values, but they are not applied.`,
          // The file refers to a Secret that we created and then removed.
          ...plan.secrets
            .filter(({ pending }) => !pending.isGenerated)
            .filter(({ name }) => secrets.removed.includes(name))
            .map(({ pending: { backend } }) =>
              backend === 'pipeline'
                ? 'The pipeline is not in it: pass --pipeline FILE again.'
                : `The URL of ${backend} with its password is not in it: set ${environmentVariable({ name: `${backend}-url` })} again.`,
            ),
        ]
      : []),
  ].join(' ');
}

function describeSecrets({ removed, used, reserved, left }: SecretFates): string[] {
  return [
    ...removed.map((name) => `The new Secret ${name} was removed.`),
    ...used.map((name) => `The release uses the new Secret ${name}, so it stays.`),
    ...reserved.map((name) => `Another command needs the new Secret ${name}, so it stays.`),
    ...(left.length > 0 ? [`Secrets left behind: ${left.join(', ')}.`] : []),
  ];
}
