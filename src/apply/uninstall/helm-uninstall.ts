import { ownCommand } from '../../cli/own-command.ts';
import { findAddress } from '../../cluster/api/address.ts';
import { hooksToRun } from '../../cluster/helm/hooks.ts';
import { repeatIfTransient } from '../../cluster/helm/repeat-change.ts';
import { swapReason } from '../../cluster/kubeconfig/changes.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import type { FailedRun, Recovery } from '../../cluster/types.ts';
import type { ReleaseEvent, StepState } from '../../release/events.ts';
import { concludeCancelled, concludeFailed, type Outcome, step } from '../../release/outcome.ts';
import { findNewPipeline } from '../../release/pipelines/forgotten.ts';
import { describeState, recoveryCommands } from '../../release/record/describe-state.ts';
import {
  nameDeleting,
  type ObjectState,
  readObjectStates,
} from '../../release/record/object-states.ts';
import { helmNameOf } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { findNewHolders } from '../../release/volumes/find-holders.ts';
import { checkPrecondition, concludeConflict, findReleaseConflict } from '../find-conflict.ts';
import { withFailedHook } from '../helm/failed-hook.ts';
import { notingHooks } from '../helm/note-hooks.ts';
import { mayRunHooksOf } from '../helm/runs-hooks.ts';
import { whileServerAnswers } from '../helm/watch-server.ts';
import type { Poller } from '../poll.ts';
import type { Conflict } from '../steps/step.ts';
import { type DeletionLimits, promptSeconds, startDeletionWait } from './deletion-wait.ts';
import { describeUndeleted, finishSteps, type UninstallChoices } from './messages.ts';
import { doomedClaims, type UninstallPlan } from './uninstall-plan.ts';

/**
 * Waits until the objects are gone, because helm only requests their deletion.
 * @returns the objects that still exist, or whose state is unknown
 */
export async function* waitForRemoval(
  deps: Poller & Pick<ReleaseWriter, 'api'>,
  { target, removes }: Pick<UninstallPlan, 'target' | 'removes'>,
  signal: AbortSignal,
  limits: DeletionLimits = { seconds: promptSeconds },
): AsyncGenerator<ReleaseEvent, readonly ObjectState[]> {
  let awaited = removes;
  let remaining: readonly ObjectState[] = [];
  const wait = startDeletionWait(deps, limits, signal);
  for await (const _ of wait.rounds) {
    const states = await readObjectStates(deps.api, target, awaited);
    const gone = states.filter(({ state }) => state === 'missing' || state === 'not-served');
    for (const state of gone)
      yield { type: 'removed', object: nameInSentence(state.object, target.namespace) };
    remaining = states.filter((state) => !gone.includes(state));
    awaited = remaining.map(({ object }) => object);
    if (awaited.length === 0) break;
    yield* wait.extendFor(nameDeleting(remaining, target));
  }
  return remaining;
}

/** The step is done only when {@link waitForRemoval} has seen every object go. */
export const removalStep = ({ removes }: UninstallPlan, state: StepState): ReleaseEvent =>
  step(
    `${removes.length} objects removed by helm`,
    state,
    state === 'started' ? 'helm uninstall' : undefined,
  );

/** Finds what someone else has done while the uninstall waited for the API server. */
async function findConflictAfterWait(
  deps: ReleaseWriter,
  plan: UninstallPlan,
): Promise<Conflict | undefined> {
  const outdated = await checkPrecondition(
    deps,
    async (reader) =>
      (await findNewHolders(reader.api, plan.target.namespace, plan.removes, plan.holders)) ??
      findNewPipeline(reader, plan, plan.atRisk),
  );
  const reviewed = { target: plan.target, live: plan.release };
  return (await findReleaseConflict(deps, reviewed, { allowMissing: true })) ?? outdated;
}

/** Decides whether helm may run again, apart from conflicts. An uninstall ignores helm's lock. */
async function recoverUninstall(
  deps: ReleaseWriter,
  plan: UninstallPlan,
  run: FailedRun,
): Promise<Recovery> {
  if (deps.releases.isOutside) return repeatIfTransient(run);
  const { isHiccup, hidesCause } = run.failure;
  const read = await deps.releases.history(helmNameOf(plan.target));
  if (!read.ok || (mayRunHooksOf(deps, plan.release) && (isHiccup || hidesCause))) return 'stop';
  // helm deletes the newest record last.
  if (!read.value) return 'done';
  return hidesCause && (await refusesDeletion(deps, plan)) ? 'stop' : 'repeat';
}

/** helm does not say why it could not delete an object, so a dry run tells a refusal from a hiccup. */
async function refusesDeletion(
  { api }: ReleaseWriter,
  { target, removes }: UninstallPlan,
): Promise<boolean> {
  for (const object of removes) {
    const { path } = await findAddress(api, target.namespace, object);
    if (!path) return true;
    const { result } = await api.dryRun({ method: 'delete', path, object, fieldManager });
    if (!result.ok && result.failure.kind !== 'not-found') return true;
  }
  return false;
}

/** @returns the outcome if helm failed, was cancelled, or must not run */
export async function* uninstallWithHelm(
  deps: ReleaseWriter,
  plan: UninstallPlan,
  choices: UninstallChoices,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Outcome | undefined> {
  const { target } = plan;
  const { release, namespace } = target;
  const stopFor = (found: Conflict) =>
    concludeConflict(deps, 'The uninstall stopped', found, 'Nothing was removed.');
  const earlyConflict = deps.patience?.hiccups && (await findConflictAfterWait(deps, plan));
  if (earlyConflict) return yield* stopFor(earlyConflict);

  let conflict: Conflict | undefined;
  const recover = async (run: FailedRun) => {
    const next = await recoverUninstall(deps, plan, run);
    if (next === 'repeat') conflict = await findConflictAfterWait(deps, plan);
    return conflict ? 'stop' : next;
  };
  const run = whileServerAnswers(
    deps,
    { signal, hasHooks: mayRunHooksOf(deps, plan.release), recover },
    (watched) => deps.helm.uninstall({ release, namespace, ...watched }),
  );
  const result = yield* notingHooks(run, plan, deps.hookOptions);
  if (result.ok) return undefined;
  if (conflict && !conflict.isUnknown) return yield* stopFor(conflict);
  // Someone else has removed the release, so the uninstall continues with its leftovers.
  if (result.failure.kind === 'not-found') return undefined;

  const read = await deps.releases.history({ namespace, name: release });
  // helm has deleted its record even if a post-delete hook has failed.
  const record = (read.ok && read.value?.newest) || plan.release;
  const hooks = hooksToRun(record?.hooks, 'delete', deps.hookOptions);
  const failure = await withFailedHook(deps, result.failure, { hooks, target });
  const extent = failure.neverRan ? 'Nothing was removed.' : 'It may be partly removed.';
  const state = read.ok
    ? describeState(read.value, target)
    : `Could not read the release's state: ${read.failure.message.replace(/\.$/, '')}. ${extent}`;
  const next = [
    `See the state: ${ownCommand(target, 'status')}`,
    ...(read.ok && !failure.isHiccup && !failure.swap
      ? recoveryCommands(read.value, target)
      : finishSteps(plan, choices)),
  ];

  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: `Cancelled while helm was removing the release${doomedClaims(plan).length > 0 ? `. ${describeUndeleted(plan)}` : '; no PVC was deleted.'}`,
      state,
      next,
    });
  return yield* concludeFailed(deps.writes.any(), {
    message: failure.swap
      ? `The uninstall stopped: ${swapReason}.`
      : `helm could not remove the release: ${failure.message}`,
    state: `${state} ${describeUndeleted(plan)}`,
    problems: [{ message: failure.message, why: failure.detail, next: failure.next }],
    next,
  });
}
