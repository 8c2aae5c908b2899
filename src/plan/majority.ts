import { memberCounts } from '../apply/steps/scale-members.ts';
import type { MemberEffect, Step } from '../apply/steps/step.ts';
import { advise, ownCommand } from '../cli/own-command.ts';
import type { Pod, Workload } from '../cluster/objects/objects.ts';
import { ordinalOfPod } from '../release/pods/running-pods.ts';
import type { LostMajority } from '../release/preview.ts';
import { isPodReady } from '../release/rollout/snapshot.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { maxUnavailable } from './compare/disruption.ts';

/** The Raft members before a change. */
export interface Members {
  /** Name of the StatefulSet. */
  readonly name: string;
  /** Undefined if the StatefulSet is gone, and has left its pods. */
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
  const members: Readiness = new Map(namesOf(name, size).map((one) => [one, ready.includes(one)]));
  for (const { members: effect, stops = [] } of steps)
    for (const stopping of effect ? play(effect, name, members, stops) : []) {
      const unready = [...members.keys()].filter((one) => !members.get(one));
      const left = [...members].filter(([one, isReady]) => isReady && !stopping.includes(one));
      // With all members ready, only one or two have no majority to spare. XV-205 says that.
      if (unready.length > 0 && !isMajority(left.length, members.size))
        return describeLoss(target, {
          unready,
          stops: stopping,
          ready: left.length,
          members: members.size,
        });
    }
  return undefined;
}

/** Changes the members as a step would. Yields the ready ones that stop together, just before they do. */
function* play(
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
        const ready = staying.filter((one) => members.get(one));
        const leavingMembers = [...members].filter(
          ([one, isReady]) => isReady && !staying.includes(one),
        );
        // The conditions of `scaleMembers`.
        if (size > members.size || (leavingMembers.length > 0 && !isMajority(ready.length, size)))
          awaitAll(members);
        resize(members, staying);
      }
      return;
    case 'apply':
      return yield* rollOut(members, namesOf(name, effect.replicas), effect.spec, stops);
  }
}

/** What the StatefulSet's controller does (pkg/controller/statefulset/stateful_set_control.go). */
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
  // The API server keeps this field only where the controller counts the unready pods against it.
  if (spec.updateStrategy?.rollingUpdate?.maxUnavailable === undefined)
    return yield* replace(members, order, outdated);
  const room = maxUnavailable(spec, 'updateStrategy', wanted.length, 1);
  const spare = Math.max(0, room - wanted.filter((one) => !members.get(one)).length);
  const first = order.filter((one) => outdated.includes(one) && members.get(one)).slice(0, spare);
  if (first.length > 0) yield first;
}

/** Takes the members in turn: replaces each if it is outdated, and waits until it is ready. */
function* replace(
  members: Readiness,
  order: readonly string[],
  outdated: readonly string[],
): Iterable<string[]> {
  for (const member of order.filter((one) => members.has(one))) {
    if (members.get(member) && outdated.includes(member)) yield [member];
    members.set(member, true);
  }
}

/** New members count as ready, because a rollout waits for them first. @returns the ready ones that leave */
function resize(members: Readiness, wanted: readonly string[]): string[] {
  const leaving = [...members].filter(([one]) => !wanted.includes(one));
  for (const [one] of leaving) members.delete(one);
  for (const one of wanted) members.set(one, members.get(one) ?? true);
  return leaving.filter(([, isReady]) => isReady).map(([one]) => one);
}

function awaitAll(members: Readiness): void {
  for (const one of members.keys()) members.set(one, true);
}

const namesOf = (set: string, size: number): string[] =>
  Array.from({ length: size }, (_, ordinal) => `${set}-${ordinal}`);

const isMajority = (ready: number, size: number): boolean => ready * 2 > size;

function describeLoss(target: CommandTarget, loss: Omit<LostMajority, 'message'>): LostMajority {
  const { unready, stops, ready, members } = loss;
  const list = new Intl.ListFormat('en-GB');
  const cause = `${list.format(unready)} ${unready.length === 1 ? 'is' : 'are'} not ready`;
  const stop = `${list.format(stops)} would stop first`;
  return {
    ...loss,
    message: [
      `Raft would have no majority: ${cause}, and ${stop}. That leaves ${ready} of ${members} ready.`,
      advise('Find the cause before you continue', ownCommand(target, 'status')),
    ].join('\n'),
  };
}
