import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { readHeld } from '../../../../src/release/pipelines/held.ts';
import { askXerv } from '../../../../src/release/pods/ask-xerv.ts';
import { classifyNodes, isOnDeadNode } from '../../../../src/release/pods/dead-node.ts';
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

const nodeWith = (status: string) => ({
  json: { metadata: { name: 'node-1' }, status: { conditions: [{ type: 'Ready', status }] } },
});
const refusal = (code: number) => ({ status: code, json: { kind: 'Status', code } });

/** @param answer the API server's answer for the Node, by default that the user may not read it */
async function classify(options: PodOptions, answer: object = refusal(403)) {
  const api = createApi(
    fakeTransport(() => answer),
    1000,
  );
  const [pod] = await classifyNodes(api, [makePod('xerv-0', options)]);
  return pod ?? expect.unreachable();
}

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
])('whether the node is dead: %s', async (_, options, expected) => {
  expect(isOnDeadNode(await classify(options))).toBe(expected);
});

test.each([
  ['does not answer', nodeWith('Unknown'), 'dead', 'doubtful'],
  ['cannot be read', refusal(403), 'presumed-dead', 'doubtful'],
  ['is ready', nodeWith('True'), 'returned', undefined],
  ['is gone', refusal(404), 'deleted', 'deleted'],
])('the Node has the last word if it %s', async (_, answer, ofMarked, ofEvicted) => {
  expect((await classify({ conditions: marked }, answer)).nodeState).toBe(ofMarked);
  const conditions = [...unready, evicted];
  expect((await classify({ conditions, deleted }, answer)).nodeState).toBe(ofEvicted);
});

test('only a change asks such a pod for its pipelines, and without the kubelet', async () => {
  const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
  const pods = [await classify({ conditions: marked, spec: { containers } })];
  const transport = fakeTransport(() => ({ json: { uptime_seconds: 9, pipelines: { ids: [] } } }));
  const access = { api: createApi(transport, 1000), runInPod: () => expect.unreachable() };
  expect(await askXerv(access, 'lab', pods)).toEqual([]);
  expect(await readHeld(access, 'lab', pods)).toMatchObject({ asked: ['xerv-0'] });
});

test('a pod that was not ready gets the way out once a taint has evicted it in vain', async () => {
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const adviceFor = async (conditions: object[]) => {
    const snapshot = makeSnapshot({ pods: [await classify({ conditions, deleted })] });
    const now = Date.parse(deleted) + 11_000;
    return findPossibleCauses(snapshot, { target, now })[0]?.diagnosis.next;
  };
  expect(await adviceFor([...unready, evicted])).toContain('out-of-service');
  expect(await adviceFor(unready)).not.toContain('out-of-service');
});
