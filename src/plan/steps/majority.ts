import { memberCounts } from '../../apply/steps/scale-members.ts';
import type { MemberEffect, Step } from '../../apply/steps/step.ts';
import { majorityOf } from '../../base/backends.ts';
import { joinWithAnd } from '../../base/text.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import type { Pod, Workload } from '../../cluster/objects/objects.ts';
import { statefulSetUnavailable } from '../../cluster/objects/rolling-update.ts';
import { ordinalOfPod } from '../../release/pods/running-pods.ts';
import type { LostMajority } from '../../release/preview.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';

/** The Raft members before a change. */
export interface Members {
  /** Name of the StatefulSet. */
  readonly name: string;
  /** The wanted number of members; undefined if the StatefulSet is gone and has left its pods. */
  readonly replicas: number | undefined;
  readonly pods: readonly Pod[];
}

/** Whether each member is ready, by its pod's name and in the order of the ordinals. */
type Readiness = Map<string, boolean>;

/**
 * Simulates the steps, and finds the first moment at which a ready member stops while others
 * are not ready, so that no majority remains. Each step waits for the pod that it has replaced, so
 * that pod counts as ready from then on.
 */
export function findLostMajority(
  target: CommandTarget,
  { name, replicas, pods }: Members,
  steps: readonly Pick<Step, 'members' | 'stops'>[],
): LostMajority | undefined {
  const ready = pods.filter(isPodReady).map(({ metadata }) => metadata.name);
  const size = replicas ?? Math.max(0, ...pods.map((pod) => ordinalOfPod(pod) + 1));
  const members: Readiness = new Map(
    namesOf(name, size).map((member) => [member, ready.includes(member)]),
  );
  for (const { members: effect, stops = [] } of steps)
    for (const stopping of effect ? simulate(effect, name, members, stops) : []) {
      const unready = [...members.keys()].filter((member) => !members.get(member));
      const left = [...members].filter(
        ([member, isReady]) => isReady && !stopping.includes(member),
      );
      // If all members are ready, only a cluster of one or two loses its majority. XV-205 warns of that.
      if (unready.length > 0 && left.length < majorityOf(members.size))
        return describeLoss(target, {
          unready,
          stops: stopping,
          ready: left.length,
          members: members.size,
        });
    }
  return undefined;
}

/** Changes the members as a step would. Yields each group of ready members just before it stops. */
function* simulate(
  effect: MemberEffect,
  name: string,
  members: Readiness,
  stops: readonly string[],
): Iterable<string[]> {
  switch (effect.kind) {
    case 'wait':
      return awaitAll(members);
    case 'evict':
      return yield* replace(members, stops, stops);
    case 'scale':
      for (const size of memberCounts(members.size, effect.replicas)) {
        const staying = namesOf(name, size);
        const ready = staying.filter((member) => members.get(member));
        const leavingMembers = [...members].filter(
          ([member, isReady]) => isReady && !staying.includes(member),
        );
        // `scaleMembers` waits for all members under the same conditions.
        if (size > members.size || (leavingMembers.length > 0 && ready.length < majorityOf(size)))
          awaitAll(members);
        resize(members, staying);
      }
      return;
    case 'apply':
      return yield* rollOut(members, namesOf(name, effect.replicas), effect.spec, stops);
  }
}

/** Simulates the StatefulSet's controller (pkg/controller/statefulset/stateful_set_control.go). */
function* rollOut(
  members: Readiness,
  wanted: readonly string[],
  spec: Workload['spec'],
  outdated: readonly string[],
): Iterable<string[]> {
  if (spec.podManagementPolicy !== 'Parallel') awaitAll(members);
  const leavingMembers = resize(members, wanted);
  if (leavingMembers.length > 0) yield leavingMembers;
  const order = wanted.toReversed();
  // The API server keeps maxUnavailable only with the feature MaxUnavailableStatefulSet, which is on in
  // Kubernetes 1.35.0 to 1.35.3 and from 1.37. The controller then counts unready pods against it.
  if (spec.updateStrategy?.rollingUpdate?.maxUnavailable === undefined)
    return yield* replace(members, order, outdated);
  const room = statefulSetUnavailable(spec, wanted.length);
  const spare = Math.max(0, room - wanted.filter((member) => !members.get(member)).length);
  const firstBatch = order
    .filter((member) => outdated.includes(member) && members.get(member))
    .slice(0, spare);
  if (firstBatch.length > 0) yield firstBatch;
}

/** Takes the members in turn: replaces each if it is outdated, and waits until it is ready. */
function* replace(
  members: Readiness,
  order: readonly string[],
  outdated: readonly string[],
): Iterable<string[]> {
  for (const member of order.filter((member) => members.has(member))) {
    if (members.get(member) && outdated.includes(member)) yield [member];
    members.set(member, true);
  }
}

/**
 * Adds and removes members. New members count as ready, because a rollout waits for them first.
 * @returns the ready members that leave
 */
function resize(members: Readiness, wanted: readonly string[]): string[] {
  const leaving = [...members].filter(([member]) => !wanted.includes(member));
  for (const [member] of leaving) members.delete(member);
  for (const member of wanted) members.getOrInsert(member, true);
  return leaving.filter(([, isReady]) => isReady).map(([member]) => member);
}

function awaitAll(members: Readiness): void {
  for (const member of members.keys()) members.set(member, true);
}

const namesOf = (set: string, size: number): string[] =>
  Array.from({ length: size }, (_, ordinal) => `${set}-${ordinal}`);

function describeLoss(target: CommandTarget, loss: Omit<LostMajority, 'message'>): LostMajority {
  const { unready, stops, ready, members } = loss;
  const cause = `${joinWithAnd(unready)} ${unready.length === 1 ? 'is' : 'are'} not ready`;
  const stop = `${joinWithAnd(stops)} would stop first`;
  return {
    ...loss,
    message: [
      `Raft would have no majority: ${cause}, and ${stop}. That leaves ${ready} of ${members} ready.`,
      advise('Find the cause before you continue', ownCommand(target, 'status')),
    ].join('\n'),
  };
}
