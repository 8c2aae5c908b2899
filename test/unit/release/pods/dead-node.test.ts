import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { readHeld } from '../../../../src/release/pipelines/held.ts';
import { askXerv } from '../../../../src/release/pods/ask-xerv.ts';
import { isOnDeadNode } from '../../../../src/release/pods/dead-node.ts';
import { findPossibleCauses } from '../../../../src/release/rollout/diagnose.ts';
import { makePod, makeSnapshot, type PodOptions } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const deleted = '2026-01-31T10:06:00Z';
const evicted = { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' };
const states = (ready: string, containers: string, reason?: string) => [
  { type: 'Ready', status: ready, reason, lastTransitionTime: '2026-01-31T10:01:00Z' },
  { type: 'ContainersReady', status: containers },
];
const marked = states('False', 'True');
const gated = states('False', 'True', 'ReadinessGatesNotReady');
const unready = states('False', 'False', 'ContainersNotReady');
const gate = (status: string) => ({ type: 'example.com/lb', status });
const spec = { readinessGates: [{ conditionType: 'example.com/lb' }] };

test.each<[string, PodOptions, boolean]>([
  ['the node controller’s mark', { conditions: marked }, true],
  ['that mark after the eviction', { conditions: [...marked, evicted], deleted }, true],
  [
    'that mark, and a gate that closes later',
    { conditions: [...marked, gate('False')], spec },
    true,
  ],
  ['a closed gate', { conditions: [...gated, gate('False')], spec }, false],
  [
    'an open gate that the kubelet has not seen',
    { conditions: [...gated, gate('True')], spec },
    false,
  ],
  ['a kubelet that has restarted, or shuts down', { conditions: unready }, false],
  ['a pod that has ended', { conditions: marked, phase: 'Failed' }, false],
  ['a node that reports NotReady itself', { conditions: states('True', 'True') }, false],
  ['a pod that stops, or has a finalizer', { conditions: states('True', 'True'), deleted }, false],
  ['a taint on a healthy node', { conditions: [...unready, evicted], deleted }, false],
  ['a virtual node without ContainersReady', { conditions: marked.slice(0, 1) }, false],
  ['a pod that no kubelet has seen', { conditions: [], phase: 'Pending' }, false],
])('whether the node is dead: %s', (_, options, expected) => {
  expect(isOnDeadNode(makePod('xerv-0', options))).toBe(expected);
});

test('only a change asks such a pod for its pipelines, and without the kubelet', async () => {
  const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
  const pods = [makePod('xerv-0', { conditions: marked, spec: { containers } })];
  const transport = fakeTransport(() => ({ json: { uptime_seconds: 9, pipelines: { ids: [] } } }));
  const access = { api: createApi(transport, 1000), runInPod: () => expect.unreachable() };
  expect(await askXerv(access, 'lab', pods)).toEqual([]);
  expect(await readHeld(access, 'lab', pods)).toMatchObject({ asked: ['xerv-0'] });
});

test('a pod that was not ready gets the way out once a taint has evicted it in vain', () => {
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const adviceFor = (conditions: object[]) => {
    const snapshot = makeSnapshot({ pods: [makePod('xerv-0', { conditions, deleted })] });
    const now = Date.parse(deleted) + 11_000;
    return findPossibleCauses(snapshot, { target, now })[0]?.diagnosis.next;
  };
  expect(adviceFor([...unready, evicted])).toContain('out-of-service');
  expect(adviceFor(unready)).not.toContain('out-of-service');
});
