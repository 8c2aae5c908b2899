import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { finalState, nextSteps } from '../../../src/apply/uninstall/messages.ts';
import type { UninstallPlan } from '../../../src/apply/uninstall/uninstall-plan.ts';
import { findReleased } from '../../../src/checks/shared/released-volumes.ts';
import { type Pod, persistentVolume } from '../../../src/cluster/objects/objects.ts';
import { describeLeftovers } from '../../../src/release/pods/leftovers.ts';
import { describePod } from '../../../src/release/rollout/pod-state.ts';
import { diagnose } from '../../support/diagnose.ts';
import { endings } from '../../support/pods.ts';
import { printed } from '../../support/printed.ts';
import { makeClaim, makePod, makeSet, makeSnapshot } from '../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const now = Date.parse('2026-01-31T10:01:00Z');

describe('terminated pods', () => {
  const evicted = (name: string): Pod => {
    const { container, ...status } = endings.evicted;
    const pod = makePod(name, { container });
    pod.metadata.labels['pod-template-hash'] = 'abc';
    return { ...pod, status: { ...pod.status, ...status } };
  };

  test('an evicted member is not reported as crashing', () => {
    expect(diagnose(makeSnapshot({ pods: [evicted('xerv-0')] }), { target, now })).toMatchObject([
      { cause: 'evicted', evidence: [endings.evicted.message, 'on node node-1'] },
    ]);
  });

  test('leftovers are a cause only while their replacements terminate, too', () => {
    const causes = (count: number, pods: Pod[], time = now) => {
      const leftovers = Array.from({ length: count }, (_, index) => evicted(`xerv-${index}`));
      const snapshot = makeSnapshot({
        kind: 'Deployment',
        replicaSets: [makeSet()],
        pods,
        leftovers,
      });
      return diagnose(snapshot, { target, now: time }).map(({ cause }) => cause);
    };

    expect(causes(2, [])).toEqual(['evicted']);
    expect(causes(1, [])).toEqual([]);
    expect(causes(2, [], now + 3_600_000)).toEqual([]);
    expect(causes(2, [makePod('xerv-new', { ready: true })])).toEqual([]);
  });

  test('the note stays short with hundreds, and its command spares running pods', () => {
    const pods = Array.from({ length: 300 }, (_, index) => evicted(`xerv-${index}`));
    const [note = ''] = printed(describeLeftovers(pods, target));

    expect(note).toContain('xerv-2 (Evicted) and 297 more.');
    expect(note).toMatch(/delete pod -l .*pod-template-hash in \(abc\).*status.phase!=Running/s);
  });
});

describe('Released volumes', () => {
  const volume = (name: string, claim?: string, { namespace = 'xerv', storage = '1Gi' } = {}) =>
    z.parse(persistentVolume, {
      metadata: { name },
      spec: {
        storageClassName: 'manual',
        persistentVolumeReclaimPolicy: 'Retain',
        capacity: { storage },
        ...(claim && { claimRef: { namespace, name: claim, uid: 'gone' } }),
      },
      status: { phase: claim ? 'Released' : 'Available' },
    });
  const find = (names: string[], ...volumes: ReturnType<typeof volume>[]) =>
    findReleased(
      names.map((name) => ({ name, storageClass: 'manual', size: '1Gi' })),
      volumes,
      'xerv',
    );

  test('count only if no volume is free', () => {
    const own = [{ claim: 'a', volumes: ['old'], isOwn: true }];

    expect(find(['a'], volume('old', 'a'), volume('free'))).toEqual([]);
    expect(find(['a'], volume('old', 'a'), volume('s', '', { storage: '1Mi' }))).toEqual(own);
    expect(find(['a', 'b'], volume('old', 'a'), volume('free'))).toEqual(own);
  });

  test('of a neighbour are never ours', () => {
    expect(find(['a'], volume('old', 'b'))).toMatchObject([{ isOwn: false }]);
    expect(find(['a'], volume('old', 'a', { namespace: 'other' }))).toEqual([]);
  });

  test('explain a pod whose PVCs wait for their first consumer, with one command for all', () => {
    const message =
      "0/6 nodes are available: 6 node(s) didn't find available persistent volumes to bind.";
    const pod = makePod('xerv-0', {
      node: null,
      phase: 'Pending',
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
      spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }] },
    });
    const claims = ['a', 'b'].map((name) => makeClaim(name, { phase: 'Pending' }));
    const snapshot = makeSnapshot({ pods: [pod], claims });
    const releasedVolumes = find(['a', 'b'], volume('disk-1', 'a'), volume('disk-2', 'b'));

    expect(printed(diagnose({ ...snapshot, releasedVolumes }, { target, now }))).toMatchObject([
      {
        message: expect.stringContaining('PersistentVolume disk-1 is Released'),
        next: expect.stringContaining('kubectl --context lab patch pv disk-1 disk-2'),
      },
    ]);
    expect(diagnose(snapshot, { target, now })[0]?.message).toContain('no free PersistentVolume');
    expect(describePod(pod, true, now, [makeClaim('a', { phase: 'Bound' })]).reason).toBe(
      'waiting for a node',
    );
  });

  test('end an uninstall with the ways to erase and to reuse them', () => {
    const retained = (name: string, isProvisioned: boolean) => ({
      name,
      owner: 'chart',
      volume: { kind: 'known', name, reclaimPolicy: 'Retain', isProvisioned },
    });
    const claims = [retained('pvc-1', true), retained('disk-1', false)];
    const plan = { target, claims, holders: [] } as unknown as UninstallPlan;

    expect(finalState(plan, { deleteData: true })).toContain(
      'still in PersistentVolume pvc-1, disk-1',
    );
    expect(printed(nextSteps(plan, { deleteData: true }))).toEqual([
      expect.stringMatching(/patch pv pvc-1 -p .*Delete/),
      expect.stringContaining('files of disk-1'),
      expect.stringMatching(/patch pv pvc-1 disk-1 -p .*uid: null/),
    ]);
  });
});
