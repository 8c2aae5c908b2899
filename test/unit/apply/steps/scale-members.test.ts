import { describe, expect, test } from 'vitest';
import {
  findReplicaHandOvers,
  withReplicas,
} from '../../../../src/apply/steps/hand-over-replicas.ts';
import {
  findMemberChange,
  haveSettled,
  memberCounts,
} from '../../../../src/apply/steps/scale-members.ts';
import { Manifest, parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import type { PodState } from '../../../../src/release/rollout/pod-state.ts';
import { makeSet } from '../../../support/snapshots.ts';

describe('raft members', () => {
  test.each([
    [3, 3, []],
    [3, 7, [4, 5, 6, 7]],
    [7, 3, [6, 5, 4, 3]],
    // Two members tolerate no failure.
    [1, 3, [3]],
    [3, 1, [1]],
    [1, 5, [3, 4, 5]],
    [5, 1, [4, 3, 1]],
    // The cluster as a whole stops and starts.
    [5, 0, [0]],
    [0, 5, [5]],
  ])('%i to %i: %j', (before, after, counts) => {
    expect(memberCounts(before, after)).toEqual(counts);
  });

  const manifest = (replicas: number, backend = 'raft') =>
    parseManifest(`apiVersion: apps/v1
kind: StatefulSet
metadata: {name: xerv}
spec:
  replicas: ${replicas}
  template:
    spec:
      containers: [{name: xerv, env: [{name: XERV_DISPATCH_BACKEND, value: ${backend}}]}]
`);
  const live = () => makeSet({ spec: { replicas: 3 } });

  test('need their own step if helm would change several at once', () => {
    expect(findMemberChange(manifest(5), live)).toEqual({ name: 'xerv', before: 3, after: 5 });
    expect(findMemberChange(manifest(4), live)).toBeUndefined();
    expect(findMemberChange(manifest(5, 'redis'), live)).toBeUndefined();
    expect(findMemberChange(manifest(5), () => undefined)).toBeUndefined();
  });

  test('leave at once, ready or not, when the remaining members are ready', () => {
    const pods = (...states: readonly string[]) => ({
      pods: states.map((state, index) => ({ name: `xerv-${index}`, state }) as PodState),
    });
    const settled = haveSettled(['xerv-0', 'xerv-1']);
    expect(settled(pods('ready', 'ready', 'pending'))).toBe(true);
    expect(settled(pods('ready', 'starting', 'ready'))).toBe(false);
    expect(settled(pods('ready', 'ready', 'terminating'))).toBe(false);
    expect(settled(pods('ready', 'failing', 'failing'))).toBe(true);
    expect(settled(pods('ready'))).toBe(false);
  });
});

describe('the number of pods', () => {
  const deployment = (spec: string) =>
    parseManifest(
      `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: xerv}\nspec: {${spec}}\n`,
    );
  const fixed = deployment('replicas: 5');
  const scaled = deployment('');

  test('is handed over to an autoscaler and back', () => {
    expect(findReplicaHandOvers(fixed, scaled)).toMatchObject([{ name: 'xerv', to: 'autoscaler' }]);
    expect(findReplicaHandOvers(scaled, fixed)).toMatchObject([{ name: 'xerv', to: 'helm' }]);
    for (const [former, wanted] of [
      [fixed, deployment('replicas: 3')],
      [scaled, scaled],
      [[], scaled],
    ] as const)
      expect(findReplicaHandOvers(former, wanted)).toEqual([]);
  });

  test('is restored with the revision that had it', () => {
    const text = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: xerv}\nspec: {}\n';
    const scaler =
      '---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: xerv}\nspec: {scaleTargetRef: {name: xerv}}\n';
    const { objects } = withReplicas(new Manifest(text), 4);
    expect(objects).toMatchObject([{ spec: { replicas: 4 } }]);
    for (const same of [text + scaler, text.replace('{}', '{replicas: 2}')].map(
      (one) => new Manifest(one),
    ))
      expect(withReplicas(same, 4)).toBe(same);
  });
});
