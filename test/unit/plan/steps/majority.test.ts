import { expect, test } from 'vitest';
import { inEvictionOrder } from '../../../../src/apply/steps/restart-pods.ts';
import type { Step } from '../../../../src/apply/steps/step.ts';
import type { Pod } from '../../../../src/cluster/objects/objects.ts';
import { findLostMajority } from '../../../../src/plan/steps/majority.ts';
import { printed } from '../../../support/printed.ts';

type Played = Pick<Step, 'members' | 'stops'>;

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const names = (...ordinals: number[]) => ordinals.map((ordinal) => `xerv-${ordinal}`);

/** @param states a letter for each member: `r` is ready, `u` is not, `-` has no pod */
function podsOf(states: string): Pod[] {
  return [...states].flatMap((state, ordinal) => {
    const conditions = [{ type: 'Ready', status: state === 'r' ? 'True' : 'False' }];
    const pod = { metadata: { name: `xerv-${ordinal}` }, status: { conditions } };
    return state === '-' ? [] : [pod as unknown as Pod];
  });
}

const find = (states: string, steps: readonly Played[]) =>
  findLostMajority(target, { name: 'xerv', replicas: states.length, pods: podsOf(states) }, steps);

const apply = (replicas: number, stops: string[], spec: object = {}): Played => ({
  members: { kind: 'apply', replicas, spec: { podManagementPolicy: 'Parallel', ...spec } },
  stops,
});
const roll = (replicas: number, spec?: object) =>
  apply(replicas, names(...Array(replicas).keys()), spec);
const scale = (replicas: number): Played => ({ members: { kind: 'scale', replicas } });
const evict = (stops: string[]): Played => ({ members: { kind: 'evict' }, stops });
const wait: Played = { members: { kind: 'wait' } };
const atMost = (maxUnavailable: number) => ({
  updateStrategy: { rollingUpdate: { maxUnavailable } },
});

test.each<[string, string, Played[], number[]]>([
  ['the lowest is unready', 'urr', [roll(3)], [2]],
  ['the middle one is unready', 'rur', [roll(3)], [2]],
  ['a pod is missing', '-rr', [roll(3)], [2]],
  ['the highest comes back, but not the lowest', 'uru', [roll(3)], [1]],
  ['two of five are unready', 'uurrr', [roll(5)], [4]],
  ['the only one that stays is unready', 'urr', [apply(1, names(1, 2))], [1, 2]],
  ['five become three, which then restart', 'urrrr', [scale(3), roll(3)], [2]],
  ['three restart before two join', 'urr', [roll(3), wait, scale(5)], [2]],
  ['two may be unavailable', 'urr', [roll(3, atMost(2))], [2]],
  ['an eviction while a pod is missing', '-rr', [evict(names(2, 1))], [2]],
])('warns if %s', (_, states, steps, stops) => {
  expect(find(states, steps)?.stops).toEqual(names(...stops));
});

test.each<[string, string, Played[]]>([
  ['all are ready', 'rrr', [roll(3)]],
  ['there is one member', 'r', [roll(1)]],
  ['the unready one goes first', 'rru', [roll(3)]],
  ['both unready ones go first', 'ruu', [roll(3)]],
  ['enough stay', 'urrrr', [roll(5)]],
  ['only the unready one is outdated', 'urr', [apply(3, names(0))]],
  ['the controller waits for an updated one', 'rru', [apply(3, names(0, 1))]],
  ['the controller waits for all', 'urr', [roll(3, { podManagementPolicy: 'OrderedReady' })]],
  ['the controller counts unready pods', 'urr', [roll(3, atMost(1))]],
  ['the unready ones leave', 'rrruu', [scale(3), roll(3)]],
  ['members leave and the others keep running', 'urrrr', [scale(3), apply(3, [])]],
  ['the step waits before members leave', 'uurrr', [scale(3), roll(3)]],
  ['two join before three restart', 'urr', [apply(5, names(0, 1, 2))]],
  ['all members stop on purpose', 'urr', [apply(0, names(0, 1, 2))]],
  ['volumes grow after the watch', 'urr', [apply(3, []), wait, evict(names(0, 1, 2))]],
  [
    'a restart evicts',
    'urr',
    [evict(inEvictionOrder(podsOf('urr')).map(({ metadata }) => metadata.name))],
  ],
])('does not warn if %s', (_, states, steps) => {
  expect(find(states, steps)).toBeUndefined();
});

test('names the members, also those that a removed StatefulSet has left', () => {
  const members = { name: 'xerv', replicas: undefined, pods: podsOf('urr') };
  expect(printed(findLostMajority(target, members, [roll(3)])?.message ?? '')).toContain(
    'xerv-0 is not ready, and xerv-2 would stop first. That leaves 1 of 3 ready.',
  );
});
