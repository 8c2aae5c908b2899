// Ends a change before its last step: undoes what can be undone, and reports the release's state.

import { environmentVariable } from '../base/environment-variable.ts';
import type { Problem } from '../base/errors.ts';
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
import type { StepContext, StepEnd } from './steps/step.ts';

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

export async function* endEarly(change: StepContext, end: EarlyEnd): Ending {
  switch (end.kind) {
    case 'concluded':
      return end.outcome;
    case 'cancelled-before-helm':
      return yield* cancelBeforeHelm(change);
    case 'cancelled-halfway':
      return yield* cancelHalfway(change);
    case 'secret-missing':
      return yield* failBeforeHelm(change, end.problem);
    case 'trial-failed':
      return yield* failInTrial(change, end.diagnoses);
    case 'conflict-after-trial':
      return yield* failAfterTrial(change, end.conflict);
    case 'helm-failed':
      return yield* failInHelm(change, end.failure);
    case 'step-failed':
      if (isDeployed(change)) return yield* failAfterHelm(change, end.problem);
      return yield* failBeforeHelm(change, end.problem);
  }
}

/** A change without a helm step, such as a restart, counts as deployed once its pods are ready. */
const isDeployed = ({ progress }: StepContext): boolean =>
  progress.startedHelm || progress.rollout !== undefined;

/** A restart never runs helm, so its messages do not mention helm. */
const beforeHelm = ({ plan }: StepContext) =>
  plan.action === 'restart' ? '' : ' before helm was started';

async function* cancelBeforeHelm(change: StepContext): Ending {
  const undone = await undoSteps(change);
  return yield* concludeCancelled({
    message: `Cancelled${beforeHelm(change)}.`,
    state: describeUnapplied(change, undone),
  });
}

function cancelHalfway({ plan: { target }, progress }: StepContext): Ending {
  return concludeCancelled({
    message: 'Stopped before all pods were added.',
    state: `Release ${target.release} is deployed at revision ${progress.halfwayRevision}.`,
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

async function* failBeforeHelm(change: StepContext, problem: Problem): Ending {
  const undone = await undoSteps(change);
  return yield* concludeFailed(change.deps.writes.any(), {
    message: `The ${change.plan.action} stopped${beforeHelm(change)}.`,
    state: describeUnapplied(change, undone),
    problems: [problem],
  });
}

async function* failInTrial(change: StepContext, diagnoses: readonly Diagnosis[]): Ending {
  const { deps, plan, progress } = change;
  progress.failedTrial = true;
  const { secrets } = await undoSteps(change);
  const untouched = plan.live
    ? `XERV was not touched: release ${plan.target.release} is still at revision ${plan.live.revision}.`
    : 'XERV was not touched.';
  return yield* concludeFailed(deps.writes.any(), {
    message: `The trial failed: ${diagnoses[0]?.message}`,
    state: [untouched, ...describeSecrets(secrets)].join(' '),
    diagnoses,
  });
}

async function* failAfterTrial(change: StepContext, conflict: Conflict): Ending {
  const { secrets } = await undoSteps(change);
  return yield* concludeFailed(change.deps.writes.any(), {
    message: `The ${change.plan.action} stopped after its trial: ${conflict.why}.`,
    state: ['This command has not touched XERV.', ...describeSecrets(secrets)].join(' '),
    problems: [conflict.problem],
  });
}

/** Undoes nothing, because the release is deployed and only a later step has failed. */
function failAfterHelm({ deps, plan: { action, target } }: StepContext, problem: Problem): Ending {
  return concludeFailed(deps.writes.any(), {
    message: `The ${action} is not finished: ${problem.message}`,
    state: `Release ${target.release} is deployed.`,
    problems: [problem],
    next: [`Finish it: ${ownCommand(target, 'upgrade')}`],
  });
}

async function* failInHelm(change: StepContext, failure: HelmFailure): Ending {
  const { deps, plan, progress } = change;
  const release = await readReleaseAfterHelm(change);
  if (release.kind === 'untouched') progress.helmChangedNothing = true;
  // helm may have started pods from the reviewed revision, so that revision protects its Secrets, too.
  const undone = await undoSteps(change, plan.live?.revision);
  const state = describeAfterHelm(change, release, undone);
  const next = adviseAfterHelm(change, release, failure);
  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: 'Cancelled while helm was running; helm was asked to stop.',
      state,
      next,
    });
  const advice = [failure.next];
  if (failure.command) advice.push(onCluster(plan.target, failure.command));
  return yield* concludeFailed(deps.writes.any(), {
    message: `The ${plan.action} failed: ${failure.message}`,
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
async function readReleaseAfterHelm({ deps, plan }: StepContext): Promise<ReleaseAfterHelm> {
  const { namespace, release: name } = plan.target;
  const read = await deps.releases.history({ namespace, name });
  if (!read.ok) return { kind: 'unreadable', why: read.failure.message };
  if (isUntouched(read.value, plan.live)) return { kind: 'untouched' };
  return { kind: 'changed', history: read.value };
}

function describeAfterHelm(
  change: StepContext,
  release: ReleaseAfterHelm,
  undone: UndoResult,
): string {
  const { target, ranBefore } = change.plan;
  switch (release.kind) {
    case 'untouched':
      return describeUnapplied(change, undone);
    case 'changed':
      return [describeState(release.history, target, ranBefore), ...undone.statefulSets].join(' ');
    case 'unreadable':
      return `Could not read the release's state: ${release.why}${describeKept(undone.secrets.left)}`;
  }
}

function adviseAfterHelm(
  { plan }: StepContext,
  release: ReleaseAfterHelm,
  failure: HelmFailure,
): string[] {
  if (release.kind === 'untouched') return [];
  const { target, ranBefore } = plan;
  const history = release.kind === 'changed' ? release.history : undefined;
  const advice = [`See the state: ${ownCommand(target, 'status')}`];
  // helm's record does not show that a rollback was cancelled, so `recoveryCommands` cannot offer
  // to finish it. That works only if helm has not pruned the revision to restore.
  const canFinishRollback =
    plan.action === 'rollback' &&
    failure.kind === 'cancelled' &&
    history?.revisions.some(({ revision }) => revision === plan.revision);
  if (canFinishRollback)
    advice.push(`Finish it: ${ownCommand(target, 'rollback', String(plan.revision))}`);
  return [...advice, ...recoveryCommands(history, target, ranBefore)];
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
  change: StepContext,
  firstRevision = (change.plan.live?.revision ?? 0) + 1,
): Promise<UndoResult> {
  const { deps, plan, reservation, progress } = change;
  const statefulSets = await restoreStatefulSets(change);
  const candidates = progress.podsNeedCreatedSecrets ? [] : progress.createdSecrets;
  const secrets = await deleteUnusedSecrets(deps, plan.target, candidates, {
    ignoredReservations: [reservation],
    firstRevision,
  });
  return { secrets, statefulSets };
}

/** Describes what remains of a change that has made no new revision. */
function describeUnapplied(change: StepContext, { secrets, statefulSets }: UndoResult): string {
  const { deps, plan, progress } = change;
  const sentences = [describeRevision(change)];
  if (deps.writes.any()) sentences.push(deps.writes.describe());
  sentences.push(...describeSecrets(secrets), ...statefulSets);
  if (progress.createdNamespace)
    sentences.push(`Namespace ${plan.target.namespace} was created and stays.`);
  if (plan.valuesFile && progress.wroteValuesFile) {
    const removedInputs = plan.secrets.filter(
      ({ name, pending }) => !pending.isGenerated && secrets.removed.includes(name),
    );
    sentences.push(
      `${plan.valuesFile.shown} contains the new values, but they are not applied.`,
      ...removedInputs.map(askForInputAgain),
    );
  }
  return sentences.join(' ');
}

function describeRevision({ deps, plan: { target, live } }: StepContext): string {
  if (!live) return `No release ${target.release} was created.`;
  return `Release ${target.release} is ${deps.writes.any() ? 'still' : 'unchanged'} at revision ${live.revision}.`;
}

/** The values file holds only the name of the removed Secret, so the user must give its content again. */
function askForInputAgain({ pending: { backend } }: PlannedSecret): string {
  if (backend === 'pipeline') return 'The pipeline is not in it: pass --pipeline FILE again.';
  return `The URL of ${backend} with its password is not in it: set ${environmentVariable({ name: `${backend}-url` })} again.`;
}

function describeSecrets({ removed, used, reserved, left }: SecretFates): string[] {
  return [
    ...removed.map((name) => `The new Secret ${name} was removed.`),
    ...used.map((name) => `The release uses the new Secret ${name}, so it stays.`),
    ...reserved.map((name) => `Another command needs the new Secret ${name}, so it stays.`),
    ...(left.length > 0 ? [`Secrets left behind: ${left.join(', ')}.`] : []),
  ];
}
