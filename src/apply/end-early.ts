// Ends a change before its last step: undoes what can be undone, and reports the release's state.

import type { ServerName } from '../base/backends.ts';
import { environmentVariable } from '../base/environment-variable.ts';
import type { Problem } from '../base/errors.ts';
import type { QuestionId } from '../base/question-id.ts';
import { ownCommand } from '../cli/own-command.ts';
import type { HelmFailure, ReleaseHistory } from '../cluster/types.ts';
import type { Diagnosis, ReleaseEvent } from '../release/events.ts';
import { concludeCancelled, concludeFailed, type Outcome } from '../release/outcome.ts';
import { describeState, isUntouched, recoveryCommands } from '../release/record/describe-state.ts';
import { onCluster } from '../shell/cluster-commands.ts';
import type { PlannedSecret } from '../values/secrets.ts';
import { deleteUnusedSecrets, type SecretFates } from './delete-secrets.ts';
import type { Conflict } from './find-conflict.ts';
import { restoreStatefulSets } from './steps/replace-stateful-set.ts';
import type { Attempt, StepEnd } from './steps/step.ts';

/** The reason why a change ends before its last step. */
export type EarlyEnd =
  | StepEnd
  | { readonly kind: 'cancelled-before-helm' }
  /** helm has changed the running pods, but its second run has not added the new pods yet. */
  | { readonly kind: 'cancelled-halfway' }
  /** Someone has deleted a Secret that the next step needs. */
  | { readonly kind: 'secret-missing'; readonly problem: Problem }
  | { readonly kind: 'conflict-after-trial'; readonly conflict: Conflict };

type Ending = AsyncGenerator<ReleaseEvent, Outcome>;

export async function* endEarly(attempt: Attempt, end: EarlyEnd): Ending {
  switch (end.kind) {
    case 'concluded':
      return end.outcome;
    case 'cancelled-before-helm':
      return yield* cancelBeforeHelm(attempt);
    case 'cancelled-halfway':
      return yield* cancelHalfway(attempt);
    case 'secret-missing':
      return yield* failBeforeHelm(attempt, end.problem);
    case 'trial-failed':
      return yield* failInTrial(attempt, end.diagnoses);
    case 'conflict-after-trial':
      return yield* failAfterTrial(attempt, end.conflict);
    case 'helm-failed':
      return yield* failInHelm(attempt, end.failure);
    case 'step-failed':
      if (isDeployed(attempt)) return yield* failAfterHelm(attempt, end.problem);
      return yield* failBeforeHelm(attempt, end.problem);
  }
}

/** A change without a helm step, such as a restart, counts as deployed once its pods are ready. */
const isDeployed = ({ progress }: Attempt): boolean =>
  progress.startedHelm || progress.rollout !== undefined;

/** A restart never runs helm, so its messages do not mention helm. */
const beforeHelm = ({ change }: Attempt) =>
  change.action === 'restart' ? '' : ' before helm was started';

async function* cancelBeforeHelm(attempt: Attempt): Ending {
  const undone = await undoSteps(attempt);
  return yield* concludeCancelled({
    message: `Cancelled${beforeHelm(attempt)}.`,
    state: describeUnapplied(attempt, undone),
  });
}

function cancelHalfway({ change: { target }, progress }: Attempt): Ending {
  return concludeCancelled({
    message: 'Stopped before all pods were added.',
    state: `Release ${target.release} is deployed at revision ${progress.halfwayRevision}.`,
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

async function* failBeforeHelm(attempt: Attempt, problem: Problem): Ending {
  const undone = await undoSteps(attempt);
  return yield* concludeFailed(attempt.deps.writes.any(), {
    message: `The ${attempt.change.action} stopped${beforeHelm(attempt)}.`,
    state: describeUnapplied(attempt, undone),
    problems: [problem],
  });
}

async function* failInTrial(attempt: Attempt, diagnoses: readonly Diagnosis[]): Ending {
  const { deps, change, progress } = attempt;
  progress.failedTrial = true;
  const { secrets } = await undoSteps(attempt);
  const untouched = change.live
    ? `XERV was not touched: release ${change.target.release} is still at revision ${change.live.revision}.`
    : 'XERV was not touched.';
  return yield* concludeFailed(deps.writes.any(), {
    message: `The trial failed: ${diagnoses[0]?.message}`,
    state: [untouched, ...describeSecrets(secrets)].join(' '),
    diagnoses,
  });
}

async function* failAfterTrial(attempt: Attempt, conflict: Conflict): Ending {
  const { secrets } = await undoSteps(attempt);
  return yield* concludeFailed(attempt.deps.writes.any(), {
    message: `The ${attempt.change.action} stopped after its trial: ${conflict.why}.`,
    state: ['This command has not touched XERV.', ...describeSecrets(secrets)].join(' '),
    problems: [conflict.problem],
  });
}

/** Undoes nothing, because the release is deployed and only a later step has failed. */
function failAfterHelm({ deps, change: { action, target } }: Attempt, problem: Problem): Ending {
  return concludeFailed(deps.writes.any(), {
    message: `The ${action} is not finished: ${problem.message}`,
    state: `Release ${target.release} is deployed.`,
    problems: [problem],
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

async function* failInHelm(attempt: Attempt, failure: HelmFailure): Ending {
  const { deps, change, progress } = attempt;
  const release = await readReleaseAfterHelm(attempt);
  if (release.kind === 'untouched') progress.helmChangedNothing = true;
  // helm may have started pods from the reviewed revision, so that revision protects its Secrets, too.
  const undone = await undoSteps(attempt, change.live?.revision);
  const state = describeAfterHelm(attempt, release, undone);
  const next = adviseAfterHelm(attempt, release, failure);
  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: 'Cancelled while helm was running; helm was asked to stop.',
      state,
      next,
    });
  const advice = [failure.next];
  if (failure.command) advice.push(onCluster(change.target, failure.command));
  return yield* concludeFailed(deps.writes.any(), {
    message: `The ${change.action} failed: ${failure.message}`,
    state,
    problems: [{ message: failure.message, why: failure.detail, next: advice.join('\n') }],
    next,
  });
}

/** The state in which a failed or cancelled helm has left the release. */
type ReleaseAfterHelm =
  | { readonly kind: 'untouched' }
  | { readonly kind: 'changed'; readonly history: ReleaseHistory | undefined }
  | { readonly kind: 'unreadable'; readonly why: string };

/** Reads helm's record, because helm's error does not say what helm has changed. */
async function readReleaseAfterHelm({ deps, change }: Attempt): Promise<ReleaseAfterHelm> {
  const { namespace, release: name } = change.target;
  const read = await deps.releases.history({ namespace, name });
  if (!read.ok) return { kind: 'unreadable', why: read.failure.message };
  if (isUntouched(read.value, change.live)) return { kind: 'untouched' };
  return { kind: 'changed', history: read.value };
}

function describeAfterHelm(
  attempt: Attempt,
  release: ReleaseAfterHelm,
  undone: UndoResult,
): string {
  const { target, workingRevision } = attempt.change;
  switch (release.kind) {
    case 'untouched':
      return describeUnapplied(attempt, undone);
    case 'changed':
      return [describeState(release.history, target, workingRevision), ...undone.statefulSets].join(
        ' ',
      );
    case 'unreadable':
      return `Could not read the release's state: ${release.why}${describeKept(undone.secrets.left)}`;
  }
}

function adviseAfterHelm(
  { change }: Attempt,
  release: ReleaseAfterHelm,
  failure: HelmFailure,
): string[] {
  if (release.kind === 'untouched') return [];
  const { target, workingRevision } = change;
  const history = release.kind === 'changed' ? release.history : undefined;
  const advice = [`See the state: ${ownCommand(target, 'status')}`];
  // helm's record does not show that a rollback was cancelled, so `recoveryCommands` cannot offer
  // to finish it. That works only if helm has not pruned the revision to restore.
  const canFinishRollback =
    change.action === 'rollback' &&
    failure.kind === 'cancelled' &&
    history?.revisions.some(({ revision }) => revision === change.revision);
  if (canFinishRollback)
    advice.push(`Finish it: ${ownCommand(target, 'rollback', String(change.revision))}`);
  return [...advice, ...recoveryCommands(history, target, workingRevision)];
}

function describeKept(secrets: readonly string[]): string {
  return secrets.length > 0 ? ` Secrets kept, as pods may need them: ${secrets.join(', ')}.` : '';
}

interface UndoResult {
  /** The names of the new Secrets, grouped by what became of them. */
  readonly secrets: SecretFates;
  /** One sentence for each removed StatefulSet, which says whether it is back. */
  readonly statefulSets: readonly string[];
}

/**
 * Creates the removed StatefulSets again, and deletes the new Secrets that nothing uses.
 * @param firstRevision the oldest revision whose pods may have started with the new Secrets
 */
async function undoSteps(
  attempt: Attempt,
  firstRevision = (attempt.change.live?.revision ?? 0) + 1,
): Promise<UndoResult> {
  const { deps, change, reservation, progress } = attempt;
  const statefulSets = await restoreStatefulSets(attempt);
  const candidates = progress.podsNeedCreatedSecrets ? [] : progress.createdSecrets;
  const secrets = await deleteUnusedSecrets(deps, change.target, candidates, {
    ignoredReservations: [reservation],
    firstRevision,
  });
  return { secrets, statefulSets };
}

/** Describes what remains of a change that has made no new revision. */
function describeUnapplied(attempt: Attempt, { secrets, statefulSets }: UndoResult): string {
  const { deps, change, progress } = attempt;
  const sentences = [describeRevision(attempt)];
  if (deps.writes.any()) sentences.push(deps.writes.describe());
  sentences.push(...describeSecrets(secrets), ...statefulSets);
  if (progress.createdNamespace)
    sentences.push(`Namespace ${change.target.namespace} was created and stays.`);
  if (change.valuesFile && progress.wroteValuesFile) {
    const removedInputs = change.secrets.filter(
      ({ name, pending }) => !pending.isGenerated && secrets.removed.includes(name),
    );
    sentences.push(
      `${change.valuesFile.shown} contains the new values, but they are not applied.`,
      ...removedInputs.map(askForInputAgain),
    );
  }
  return sentences.join(' ');
}

function describeRevision({ deps, change: { target, live } }: Attempt): string {
  if (!live) return `No release ${target.release} was created.`;
  return `Release ${target.release} is ${deps.writes.any() ? 'still' : 'unchanged'} at revision ${live.revision}.`;
}

/** The values file holds only the name of the removed Secret, so the user must give its content again. */
function askForInputAgain({ pending: { backend } }: PlannedSecret): string {
  if (backend === 'pipeline') return 'The pipeline is not in it: pass --pipeline FILE again.';
  // The API key is generated, so the user never gives it.
  const name: QuestionId = `${backend as ServerName}-url`;
  return `The URL of ${backend} with its password is not in it: set ${environmentVariable({ name })} again.`;
}

function describeSecrets({ removed, used, reserved, left }: SecretFates): string[] {
  return [
    ...removed.map((name) => `The new Secret ${name} was removed.`),
    ...used.map((name) => `The release uses the new Secret ${name}, so it stays.`),
    ...reserved.map((name) => `Another command needs the new Secret ${name}, so it stays.`),
    ...(left.length > 0 ? [`Secrets left behind: ${left.join(', ')}.`] : []),
  ];
}
