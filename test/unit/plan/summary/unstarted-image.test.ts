import { expect, test } from 'vitest';
import { type Pod, pod } from '../../../../src/cluster/objects/objects.ts';
import { hasUnstartedImage } from '../../../../src/plan/summary/unstarted-image.ts';

const metadata = { name: 'xerv' };
const templateWith = (image: string) => ({ spec: { containers: [{ name: 'xerv', image }] } });
const podWith = (state: object, restartCount = 0): Pod =>
  pod.parse({
    metadata,
    ...templateWith('new'),
    status: { containerStatuses: [{ name: 'xerv', state, restartCount }] },
  });
const progressing = (reason: string): object => ({
  conditions: [{ type: 'Progressing', status: 'True', reason }],
});

const backOff = { waiting: { reason: 'ImagePullBackOff' } };
const stuck = {
  kind: 'Deployment',
  status: progressing('ReplicaSetUpdated'),
  pods: [podWith(backOff)],
  leftovers: [] as Pod[],
  rollouts: ['old', 'new'],
  isReadable: true,
};

test.each<[string, Partial<typeof stuck>, boolean]>([
  ['its first rollout cannot pull it', {}, true],
  ['another pod runs it', { pods: [podWith(backOff), podWith({ running: {} })] }, false],
  ['the container has restarted', { pods: [podWith(backOff, 1)] }, false],
  ['an evicted pod ran it', { leftovers: [podWith({ terminated: {} })] }, false],
  ['no pod is left', { pods: [] }, false],
  ['a Deployment had rolled it out', { status: progressing('NewReplicaSetAvailable') }, false],
  [
    'a StatefulSet had rolled it out',
    { kind: 'StatefulSet', status: { currentRevision: 'a', updateRevision: 'a' } },
    false,
  ],
  ['an earlier rollout had it', { rollouts: ['old', 'new', 'new'] }, false],
  ['the workload began with it', { rollouts: ['new'] }, false],
  ['the rollouts cannot be read', { isReadable: false }, false],
])('whether an image never started, if %s', async (_, situation, expected) => {
  const { kind, status, pods, leftovers, rollouts, isReadable } = { ...stuck, ...situation };
  const spec = { template: templateWith('new') };
  const before = { apiVersion: 'apps/v1', kind, metadata, spec, status };
  const value = rollouts.map((image) => ({ spec: { template: templateWith(image) } }));
  const isUnstarted = await hasUnstartedImage(
    { list: async () => ({ ok: isReadable, value }) } as never,
    { target: { namespace: 'xerv' }, running: [before] } as never,
    [{ before, pods, leftovers, templateOf: (one: Pod) => one.spec }] as never,
    new AbortController().signal,
  );
  expect(isUnstarted).toBe(expected);
});
