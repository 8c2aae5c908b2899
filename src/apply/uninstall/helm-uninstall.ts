import { ownCommand } from '../../cli/own-command.ts';
import { isKeptOnUninstall } from '../../cluster/objects/manifest.ts';
import type { ReleaseEvent, StepState } from '../../release/events.ts';
import { concludeCancelled, concludeFailed, type Outcome, step } from '../../release/outcome.ts';
import { describeState, recoveryCommands } from '../../release/record/describe-state.ts';
import {
  nameObject,
  type ObjectState,
  readObjectStates,
} from '../../release/status/object-states.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import type { UninstallPlan } from './uninstall-plan.ts';

/** How long Kubernetes may take to delete the objects, in milliseconds. */
const deletionTimeoutMilliseconds = 10_000;

/**
 * Waits until the objects are gone, because helm only requests their deletion.
 * @returns the objects that still exist, or whose state is unknown
 */
export async function* waitForRemoval(
  { api, sleep }: Pick<ReleaseWriter, 'api' | 'sleep'>,
  { target, manifest }: Pick<UninstallPlan, 'target' | 'manifest'>,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, readonly ObjectState[]> {
  let awaited = manifest.filter((object) => !isKeptOnUninstall(object));
  for (let waited = 0; ; waited += 500) {
    const states = await readObjectStates(api, target, awaited);
    const gone = states.filter(({ state }) => state === 'missing' || state === 'not-served');
    for (const state of gone) yield { type: 'removed', object: nameObject(state, target) };
    const remaining = states.filter((state) => !gone.includes(state));
    awaited = remaining.map(({ object }) => object);
    if (awaited.length === 0 || waited >= deletionTimeoutMilliseconds || signal.aborted)
      return remaining;
    await sleep(500, signal);
  }
}

/** The step is done only when {@link waitForRemoval} has seen every object go. */
export const removalStep = ({ removes }: UninstallPlan, state: StepState): ReleaseEvent =>
  step(`${removes.length} objects removed by helm`, state);

/** @returns the outcome if helm failed or was cancelled */
export async function* uninstallWithHelm(
  deps: ReleaseWriter,
  { target }: UninstallPlan,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Outcome | undefined> {
  const { release, namespace } = target;
  const result = await deps.helm.uninstall({ release, namespace, signal });
  if (result.ok) return undefined;
  const { failure } = result;
  // Someone else has removed the release, so the uninstall continues with its leftovers.
  if (failure.kind === 'not-found') return undefined;

  const read = await deps.releases.history({ namespace, name: release });
  const state = read.ok
    ? describeState(read.value, target)
    : `Could not read the release's state: ${read.failure.message}`;
  const next = [
    `See the state: ${ownCommand(target, 'status')}`,
    ...(read.ok ? recoveryCommands(read.value, target) : []),
  ];

  if (failure.kind === 'cancelled')
    return yield* concludeCancelled({
      message: 'Cancelled while helm was removing the release; no PVC was deleted.',
      state,
      next,
    });
  return yield* concludeFailed(deps.writes.any(), {
    message: `helm could not remove the release: ${failure.message}`,
    state: `${state} No PVC was deleted.`,
    problems: [{ message: failure.message, why: failure.detail, next: failure.next }],
    next,
  });
}
