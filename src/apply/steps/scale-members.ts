import { joinWithAnd } from '../../base/text.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import {
  backendOf,
  type ManifestObject,
  workloadsOf,
  xervWorkloadsIn,
} from '../../cluster/objects/manifest.ts';
import { anyObject, type Workload, workload } from '../../cluster/objects/objects.ts';
import { memberClaims, ordinalOf } from '../../cluster/objects/stateful-set-claims.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { changeNote } from '../../release/record/unfinished-change.ts';
import { releaseShape } from '../../release/rollout/read-snapshot.ts';
import type { RolloutState } from '../../release/rollout/rollout-state.ts';
import { hasMajority } from '../../release/rollout/slow-cluster.ts';
import { watchRollout } from '../../release/rollout/watch.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { disownFields, freeReplicas, ownFields } from '../field-manager.ts';
import { findForeignRevision } from '../find-conflict.ts';
import { rollbackAdvice } from '../follow-rollout.ts';
import { recordReadFailure } from '../read-failure.ts';
import { countChangedPods, readAdviceContext, troubleRuleOf } from '../watched-pods.ts';
import { stepFailure } from './prepare.ts';
import { type Attempt, type StepEnd, type StepResult, stepFailed, unfinished } from './step.ts';

/** A cluster of two members cannot lose any, so no step stops at two. */
const minMembers = 3;

/**
 * Returns the sizes that a raft cluster passes through, including the last one. Members join and leave one
 * at a time, except when the whole cluster starts or stops.
 */
export function memberCounts(before: number, after: number): number[] {
  if (before === after) return [];
  if (before === 0 || after === 0) return [after];
  const neighbour = after > before ? before + 1 : before - 1;
  if (neighbour >= minMembers) return [neighbour, ...memberCounts(neighbour, after)];
  const jump = after > before ? Math.min(after, minMembers) : after;
  return [jump, ...memberCounts(jump, after)];
}

/** A change of the number of raft members, which helm would make all at once. */
export interface MemberChange {
  readonly name: string;
  readonly before: number;
  readonly after: number;
}

/** @param live reads a live StatefulSet by name */
export function findMemberChange(
  planned: readonly ManifestObject[],
  live: (name: string) => Workload | undefined,
): MemberChange | undefined {
  const set = workloadsOf(planned).find(({ kind }) => kind === 'StatefulSet');
  if (!set || backendOf(planned) !== 'raft') return undefined;
  const before = live(set.name)?.spec.replicas;
  const after = set.object.spec.replicas;
  if (typeof before !== 'number' || typeof after !== 'number') return undefined;
  return memberCounts(before, after).length > 1 ? { name: set.name, before, after } : undefined;
}

/**
 * Adds or removes raft members one at a time, and waits each time until all are ready.
 * @param reviewed the StatefulSet after the change, by which the review has judged the data
 */
export async function* scaleMembers(
  attempt: Attempt,
  reviewed?: Workload,
): AsyncGenerator<ReleaseEvent, StepResult> {
  const { deps, change, signal, progress } = attempt;
  const { target, live } = change;
  const planned = change.manifest.objects;
  const set = workloadsOf(planned).find(({ kind }) => kind === 'StatefulSet');
  if (!set) return undefined;

  const path = `${paths.statefulSets(target.namespace)}/${set.name}`;
  const read = await optional(deps.api.get(path, workload));
  if (!read.ok) return stepFailure(attempt, read.failure, `read StatefulSet ${set.name}`);

  const after = set.object.spec.replicas ?? 1;
  const note = changeNote({ replicas: after }, progress.halfwayRevision ?? live?.revision);
  const before = read.value?.spec.replicas ?? after;
  const whenScaled = scalingPolicyOf(reviewed ?? set.object);
  if (after < before && whenScaled !== scalingPolicyOf(read.value)) {
    const body = { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled } } };
    const changed = await deps.api.patch(ownFields(path), body, anyObject);
    if (!changed.ok) return stepFailure(attempt, changed.failure, `change StatefulSet ${set.name}`);
    await disownFields(deps.api, path);
  }

  for (const replicas of memberCounts(before, after)) {
    const members = Array.from({ length: replicas }, (_, ordinal) => `${set.name}-${ordinal}`);
    const staying = after < before ? members : [];
    const end = yield* scaleOnce(attempt, { name: set.name, replicas, staying, note });
    if (end) return end;
    if (signal.aborted) return unfinished;
  }
  return undefined;
}

/** The policy decides what happens to the PVCs of removed members. */
const scalingPolicyOf = (set: Workload | undefined): string =>
  set?.spec.persistentVolumeClaimRetentionPolicy?.whenScaled ?? 'Retain';

/** Finds the PVCs that stay after Raft has shrunk. Members that all stop need theirs to come back. */
export async function findUnusedMemberClaims({ deps, change }: Attempt): Promise<string[]> {
  const [old, set] = [change.running, change.manifest.objects].map((objects) =>
    workloadsOf(objects).find(({ kind }) => kind === 'StatefulSet'),
  );
  const before = old?.object.spec.replicas ?? 0;
  const after = set?.object.spec.replicas ?? 0;
  const hasShrunk = change.action !== 'restart' && after > 0 && after < before;
  if (!set || !hasShrunk || scalingPolicyOf(set.object) === 'Delete') return [];

  const claims = await deps.api.list(paths.claims(change.target.namespace), anyObject);
  if (!claims.ok) return memberClaims(set.name, after, before);
  return claims.value
    .map(({ metadata }) => metadata.name)
    .filter((name) => (ordinalOf(name, 'data', set.name) ?? 0) >= after);
}

export function describeUnusedClaims(names: readonly string[], target: CommandTarget): string[] {
  if (names.length === 0) return [];
  const [noun, their, them] = names.length === 1 ? ['PVC', 'its', 'it'] : ['PVCs', 'their', 'them'];
  return [
    `Raft no longer uses ${noun} ${joinWithAnd(names)}. No other member has ${their} data, so back ${them} up first.`,
    `Then delete ${them}, before you add members again: ${kubectlCommand(target, 'delete', 'pvc', ...names)}`,
  ];
}

/** One of the sizes that the raft cluster passes through. */
interface Scaling {
  /** The name of the StatefulSet. */
  readonly name: string;
  readonly replicas: number;
  /** The members that stay while others leave. It is empty while members join. */
  readonly staying: readonly string[];
  /** The annotations that record the final number of members. */
  readonly note: ReturnType<typeof changeNote>;
}

/** Waits before and after it scales, because no member may join or leave while others are not ready. */
async function* scaleOnce(
  attempt: Attempt,
  { name, replicas, staying, note }: Scaling,
): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const { deps, change, signal } = attempt;
  if (signal.aborted) return undefined;
  const end = yield* awaitMembers(attempt, staying, haveSettled(staying));
  if (end || signal.aborted) return end;
  const path = `${paths.statefulSets(change.target.namespace)}/${name}`;
  const body = { metadata: { annotations: note }, spec: { replicas } };
  const scaled = await deps.api.patch(ownFields(path), body, anyObject);
  if (!scaled.ok)
    return stepFailure(attempt, scaled.failure, `scale StatefulSet ${name} to ${replicas}`);
  await freeReplicas(deps.api, path);
  return yield* awaitMembers(attempt, staying, haveLeft(staying));
}

/**
 * @param staying the members that stay when others leave. A ready majority of them is enough;
 *   otherwise a rollback could not remove the members that a failed upgrade added.
 * @param isEnough ends the wait before all pods are ready. It applies only while members leave.
 */
async function* awaitMembers(
  attempt: Attempt,
  staying: readonly string[],
  isEnough: (state: Pick<RolloutState, 'pods'>) => boolean,
): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const { deps, change, signal, progress } = attempt;
  const { target, timeoutSeconds } = change;
  const result = yield* watchRollout(
    deps,
    {
      target,
      shape: releaseShape(
        xervWorkloadsIn(change.running).filter(({ kind }) => kind === 'StatefulSet'),
      ),
      timeoutSeconds,
      troubleRule: { ...troubleRuleOf(attempt, await readAdviceContext(attempt)), staying },
      announcedWaits: progress.announcedWaits,
      countPods: (snapshot) => countChangedPods(attempt, snapshot),
      ...(staying.length > 0 && { isEnough }),
    },
    signal,
  );
  if (result.kind === 'stopped') return undefined;

  // Until helm runs, nothing keeps other commands out. Going on would overwrite their change.
  const conflict = result.kind !== 'unwatchable' && (await findForeignRevision(attempt));
  if (conflict) return { kind: 'conflict-after-wait', conflict };
  if (result.kind === 'ready') return undefined;

  const retryAdvice = advise(
    'Then run the same command again: it continues with the existing members. See the state',
    ownCommand(target, 'status'),
  );
  if (result.kind === 'unwatchable') {
    const problem = await recordReadFailure(attempt, result.failure, 'watch the raft members');
    return stepFailed({ ...problem, next: `${problem.next}\n${retryAdvice}` });
  }

  if (hasMajority(staying, readyNames(result.state.pods))) return undefined;

  const [diagnosis] = result.diagnoses;
  // An earlier run may have left the revision that breaks the members. No retry gets past that.
  const hasWayBack = change.workingRevision !== undefined && !progress.createdRevision;
  const wayBack = hasWayBack ? rollbackAdvice(attempt) : [];
  return stepFailed({
    message: `Not every raft member is ready, so none joins or leaves: ${diagnosis?.message ?? result.state.waitingFor.join('; ')}`,
    ...(diagnosis ? { why: diagnosis.evidence.join('\n') } : {}),
    next: [diagnosis?.next, retryAdvice, ...wayBack].filter(Boolean).join('\n'),
  });
}

/** Whether the next member may leave. */
export function haveSettled(staying: readonly string[]) {
  return ({ pods }: Pick<RolloutState, 'pods'>): boolean => {
    if (pods.some(({ state }) => state === 'terminating')) return false;
    const ready = readyNames(pods);
    if (staying.every((name) => ready.includes(name))) return true;

    // The majority does not depend on members that are not ready, so those may always leave.
    const leaving = pods.filter(({ name }) => !staying.includes(name));
    return pods.length > staying.length && readyNames(leaving).length === 0;
  };
}

const readyNames = (pods: RolloutState['pods']): string[] =>
  pods.filter(({ state }) => state === 'ready').map(({ name }) => name);

const haveLeft =
  (staying: readonly string[]) =>
  ({ pods }: Pick<RolloutState, 'pods'>) =>
    pods.every(({ name }) => staying.includes(name));
