import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { node } from '../../../../src/cluster/objects/objects.ts';
import type { Snapshot } from '../../../../src/release/rollout/snapshot.ts';
import { findCauses, onlyCause } from '../../../support/diagnose.ts';
import {
  makeClaim,
  makeEvent,
  makePod,
  makeSet,
  makeSnapshot,
} from '../../../support/snapshots.ts';

describe('nodes', () => {
  const pending = (message: string, spec = {}) =>
    makePod('xerv-0', {
      spec,
      node: null,
      phase: 'Pending',
      container: { state: {} },
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
    });

  test.each([
    ['0/3 nodes are available: 3 Insufficient memory.', 'lower resources.requests'],
    ["0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules.", 'anti-affinity'],
    ['0/3 nodes are available: 3 node(s) had untolerated taint {gpu: true}.', 'tolerations'],
    [
      '0/3 nodes are available: 3 node(s) had untolerated taint {node.cilium.io/agent-not-ready: true}.',
      'get pods -l k8s-app=cilium',
    ],
    [
      '0/3 nodes are available: 3 node(s) had untolerated taint {CriticalAddonsOnly: true}.',
      'Add a node pool',
    ],
    [
      "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector.",
      'nodeSelector',
    ],
    ['0/3 nodes are available: 3 node(s) had untolerated taint(s).', 'create-xerv-deploy check'],
    ["0/6 nodes are available: 6 node(s) didn't satisfy plugin(s) [NodeAffinity].", 'nodeSelector'],
    ['0/2 nodes are available: 1 Too many pods, 1 node(s) had untolerated taint(s).', 'Add nodes.'],
    [
      '0/6 nodes are available: 1 node(s) had untolerated taint(s), 5 node(s) exceed max volume count.',
      'other pods’ volumes',
    ],
    [
      "0/2 nodes are available: 1 node(s) had untolerated taint(s), 1 node(s) didn't match pod topology spread constraints.",
      'ScheduleAnyway',
    ],
  ])('%s', (message, next) => {
    const { settles, diagnosis } = onlyCause(makeSnapshot({ pods: [pending(message)] }));

    expect(settles).toBe('unschedulable');
    expect(diagnosis.next).toContain(next);
    expect(diagnosis.evidence).toEqual([message]);
  });

  test('a lack of storage names the size, and no taint', () => {
    const pod = pending(
      '0/6 nodes are available: 1 node(s) had untolerated taint(s), 5 node(s) did not have enough free storage.',
    );
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }];
    const pods = [{ ...pod, spec: { ...pod.spec, volumes } }];
    const claims = [makeClaim('data-xerv-0', { phase: 'Pending' })];

    expect(onlyCause(makeSnapshot({ pods, claims })).diagnosis).toMatchObject({
      message: 'xerv-0 fits on no node: none has enough free storage for its volume of 1Gi',
      next: expect.stringMatching(/^Add storage/),
    });
  });

  describe('taints that the scheduler does not name', () => {
    const controlPlane = 'node-role.kubernetes.io/control-plane';
    const cilium = 'node.cilium.io/agent-not-ready';

    /** Each node has a list of taints, and a label with its number. */
    function adviceFor(taintsByNode: string[][], spec = {}, isWhole = true) {
      const items = taintsByNode.map((keys, index) =>
        z.parse(node, {
          metadata: { name: `node-${index}`, labels: { number: String(index) } },
          spec: { taints: keys.map((key) => ({ key, effect: 'NoSchedule' })) },
        }),
      );
      const total = isWhole ? items.length : 500;
      const said = `0/${total} nodes are available: ${total} node(s) had untolerated taint(s).`;
      const pods = [pending(said, spec)];
      return onlyCause(makeSnapshot({ pods, nodes: { items, isWhole } })).diagnosis.next;
    }

    test.each([
      [
        [[cilium], [cilium, 'dedicated']],
        /^Nodes with the taint node.cilium.*k8s-app=cilium[^\n]*$/,
      ],
      [[[controlPlane], [cilium]], /^Nodes with the taint node.cilium[^\n]*$/],
      [[[controlPlane], ['dedicated']], /^Set tolerations for dedicated,/],
      [[[controlPlane]], /^The cluster has only its control plane/],
    ])('come from the nodes: %j', (taints, expected) => {
      expect(adviceFor(taints)).toMatch(expected);
    });

    test('count only if the pod does not tolerate them, and could use their node', () => {
      const tolerations = [{ key: 'spot', operator: 'Exists' }];
      const spec = { tolerations, nodeSelector: { number: '1' } };

      expect(adviceFor([[cilium], ['spot', 'batch']], spec)).toMatch(/^Set tolerations for batch,/);
      expect(adviceFor([[controlPlane]], spec)).toMatch(/\nSet nodeSelector/);
    });

    test('say nothing about nodes that were not read', () => {
      expect(adviceFor([[controlPlane]], {}, false)).not.toContain('only its control plane');
      expect(adviceFor([[]], { nodeSelector: { a: 'b' } }, false)).toContain('deploy check');
    });
  });

  test.each(['TriggeredScaleUp', 'Nominated'])('waits for an active autoscaler (%s)', (reason) => {
    const snapshot = makeSnapshot({
      pods: [pending('0/3 nodes are available: 3 Insufficient cpu.')],
      events: [makeEvent('xerv-0', reason, 'pod triggered scale-up')],
    });

    expect(onlyCause(snapshot).settles).toBe('never');
  });

  describe.each([
    ['FailedScaleUp', 'Node scale up in zones a failed: GCE quota exceeded.'],
    ['NotTriggerScaleUp', "pod didn't trigger scale-up: 1 max node group size reached"],
    ['FailedScheduling', 'Failed to schedule pod, all available instance types exceed limits'],
  ])('an autoscaler’s refusal (%s)', (reason, message) => {
    const refusedAt = (second: number) =>
      onlyCause(
        makeSnapshot({
          pods: [pending('0/3 nodes are available: 3 Insufficient cpu.')],
          events: [
            makeEvent('xerv-0', reason, message, second),
            makeEvent('xerv-0', 'TriggeredScaleUp', 'pod triggered scale-up', 30),
            makeEvent('xerv-0', 'FailedScheduling', '0/3 nodes are available', 50),
          ],
        }),
      );

    test('is quoted, and limits the wait after an earlier scale-up', () => {
      const { settles, diagnosis } = refusedAt(40);

      expect(settles).toBe('newNode');
      expect(diagnosis.message).toContain('fits on no node');
      expect(diagnosis.evidence.at(-1)).toBe(`${reason}: ${message}`);
    });

    test('does not end the wait for a later scale-up', () => {
      const { settles, diagnosis } = refusedAt(20);

      expect(settles).toBe('never');
      expect(diagnosis.message).toContain('the autoscaler is adding');
    });
  });

  test('blames the claim if a pod is waiting for it', () => {
    const pods = [pending('pod has unbound immediate PersistentVolumeClaims')];

    expect(findCauses(makeSnapshot({ pods })).map(({ settles }) => settles)).toEqual(['never']);
  });
});

describe('a pod that no node with its volume can take', () => {
  const said =
    "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) didn't match PersistentVolume's node affinity.";
  const pod = makePod('xerv-2', {
    node: null,
    phase: 'Pending',
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: said }],
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-2' } }] },
  });
  const claims = [makeClaim('data-xerv-2', { spec: { volumeName: 'pv-2' } })];
  const next = (snapshot: Snapshot) => onlyCause(snapshot).diagnosis.next;

  test('is not told to change nodeSelector', () => {
    expect(next(makeSnapshot({ pods: [pod], claims }))).toMatch(
      /Make room on a node .* describe pv pv-2$/,
    );
  });

  test('needs that node or a new volume, if the node is gone', () => {
    const others = ['xerv-0', 'xerv-1'].map((name) => makePod(name, { ready: true }));
    const snapshot = makeSnapshot({
      pods: [...others, pod],
      claims,
      live: makeSet({ replicas: 3 }),
    });
    const lostVolumes = [{ claim: 'data-xerv-2', boundTo: 'node', places: ['node-3'] }] as const;
    expect(next({ ...snapshot, lostVolumes })).toMatch(
      /^Bring node node-3 back\.\n.*its data is lost.*:\nkubectl --context lab -n xerv delete pvc\/data-xerv-2 pod\/xerv-2/,
    );
  });
});

describe('claims', () => {
  test.each([
    [
      'ProvisioningFailed',
      'storageclass.storage.k8s.io "nope" not found',
      'now',
      'no StorageClass nope',
    ],
    [
      'FailedBinding',
      'no persistent volumes available for this claim and no storage class is set',
      'now',
      'no default',
    ],
    [
      'ProvisioningFailed',
      'failed to provision volume: quota exceeded',
      'claim',
      'the provisioner failed',
    ],
  ])('%s: %s', (reason, message, settles, expected) => {
    const found = onlyCause(
      makeSnapshot({
        claims: [
          makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
        ],
        events: [makeEvent('data-xerv-0', reason, message)],
      }),
    );

    expect(found.settles).toBe(settles);
    expect(found.diagnosis.message).toContain(expected);
  });

  const advice = (storageClassName: string | undefined, message: string, classes: string[]) =>
    onlyCause(
      makeSnapshot({
        claims: [makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName } })],
        events: [makeEvent('data-xerv-0', 'FailedBinding', message)],
        storageClasses: classes,
      }),
    ).diagnosis.next;
  const noClass = 'no persistent volumes available for this claim and no storage class is set';

  test.each([
    [['gp3'], 'kubectl annotate storageclass gp3 storageclass.kubernetes.io/is-default-class=true'],
    [['gp2', 'gp3'], 'kubectl annotate storageclass NAME storageclass.kubernetes.io/'],
    [[], 'Install a storage provisioner'],
  ])('PVCs that wait for a default StorageClass bind once there is one (%s)', (classes, next) => {
    const said = advice(undefined, noClass, classes);
    expect(said).toContain('bind by themselves');
    expect(said?.replace(' --context lab', '')).toContain(next);
    expect(said).not.toMatch(/delete|uninstall/);
  });

  test('a PVC without a class waits for a PersistentVolume, not for a default class', () => {
    expect(advice('', noClass, ['gp3'])).toContain('Create a PersistentVolume');
  });

  test('changing the class of one PVC keeps the data of the others', () => {
    const claims = [
      makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
      makeClaim('data-xerv-1', { phase: 'Bound' }),
    ];
    const said = onlyCause(makeSnapshot({ claims, storageClasses: ['gp3'] })).diagnosis.next;
    expect(said).toContain('Create StorageClass nope');
    expect(said).toContain('uninstall --keep-data');
    expect(said).toContain('delete pvc data-xerv-0');
    expect(said).not.toContain('--delete-data');
  });

  test('detects a missing class from the list of classes alone', () => {
    const found = onlyCause(
      makeSnapshot({
        claims: [
          makeClaim('data-xerv-0', { phase: 'Pending', spec: { storageClassName: 'nope' } }),
        ],
        storageClasses: ['standard'],
      }),
    );

    // A free volume of that class may still bind.
    expect(found.settles).toBe('claim');
    expect(found.diagnosis.evidence).toContain('StorageClasses: standard');
  });

  test('a claim that waits for its pod is healthy', () => {
    const snapshot = makeSnapshot({
      claims: [makeClaim('data-xerv-0', { phase: 'Pending' })],
      events: [makeEvent('data-xerv-0', 'WaitForFirstConsumer', 'waiting for first consumer')],
      storageClasses: ['standard'],
    });

    expect(findCauses(snapshot)).toEqual([]);
  });
});
