import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { releaseShape } from '../../../../src/release/rollout/read-snapshot.ts';
import { watchRollout } from '../../../../src/release/rollout/watch.ts';
import { makeEvent, makePod, makeSet } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const shape = releaseShape(
  parseManifest('apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: xerv}\nspec: {}\n'),
);
const cpu = 'Insufficient cpu';
const labels = "didn't match Pod's node affinity/selector";

test.each([
  { when: 'CPU is short', seconds: 300 },
  { when: 'memory is short', said: 'Insufficient memory', seconds: 300 },
  { when: 'pods must run apart', said: "didn't match pod anti-affinity rules", seconds: 300 },
  { when: 'the time limit is shorter', timeoutSeconds: 60, seconds: 60 },
  { when: 'no autoscaler is visible', isVisible: false, seconds: 20 },
  { when: 'only one pod has an event', isVisible: false, event: 'TriggeredScaleUp', seconds: 300 },
  { when: 'the autoscaler declines', pods: ['xerv-0'], event: 'NotTriggerScaleUp', seconds: 20 },
  { when: 'the scale-up fails', pods: ['xerv-0'], event: 'FailedScaleUp', seconds: 300 },
  { when: 'only the scheduler refuses', pods: ['xerv-0'], event: 'FailedScheduling', seconds: 300 },
  { when: 'labels are missing', said: labels, seconds: 300 },
  { when: 'the nodes are full', said: 'Too many pods', seconds: 300 },
  { when: 'the nodes have taints', said: 'had untolerated taint(s)', seconds: 300 },
  { when: 'pods must spread', said: "didn't match pod topology spread constraints", seconds: 300 },
  { when: 'labels are missing without an autoscaler', said: labels, isVisible: false, seconds: 20 },
  { when: 'labels are missing and XERV went down', said: labels, wasUp: true, seconds: 20 },
  { when: 'CPU is short and XERV went down', wasUp: true, seconds: 300 },
  {
    when: 'labels are missing and an old pod serves',
    said: labels,
    wasUp: true,
    serving: [makePod('xerv-2', { ready: true, revision: 'old' })],
    seconds: 300,
  },
  { when: 'a volume is elsewhere', said: `${cpu}, volume node affinity conflict`, seconds: 20 },
  {
    when: 'no volume is free',
    said: `${cpu}, didn't find available persistent volumes to bind`,
    seconds: 20,
  },
])('waits $seconds s for a node if $when', async (row) => {
  const { said = cpu, isVisible = true, timeoutSeconds = 900, pods = ['xerv-0', 'xerv-1'] } = row;
  const conditions = [
    { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: said },
  ];
  const answers = Object.entries({
    '/statefulsets/': makeSet({ status: { readyReplicas: 0, availableReplicas: 0 } }),
    '/pods': {
      items: [
        ...pods.map((name) => makePod(name, { node: null, phase: 'Pending', conditions })),
        ...(row.serving ?? []),
      ],
    },
    '/events': { items: row.event ? [makeEvent('xerv-0', row.event, '')] : [] },
    '/persistentvolumeclaims': { items: [] },
    ...(isVisible && { '/cluster-autoscaler-status': {} }),
  });
  const transport = fakeTransport(({ path }) => {
    const json = answers.find(([part]) => path.includes(part))?.[1];
    return json ? { json } : { status: 404, json: { kind: 'Status', message: path } };
  });
  let seconds = 0;
  const deps = {
    api: createApi(transport, 1000),
    now: () => Date.parse('2026-01-31T10:00:10Z') + seconds * 1000,
    sleep: async () => {
      seconds += 10;
    },
  };

  const notices: string[] = [];
  for await (const event of watchRollout(
    deps,
    { target, shape, timeoutSeconds, wasUp: row.wasUp ?? false },
    new AbortController().signal,
  ))
    if (event.type === 'notice') notices.push(event.message);

  expect(seconds).toBe(row.seconds);
  expect(notices).toEqual([
    expect.stringContaining(row.seconds > 20 ? 'may add one' : 'after 20 s'),
  ]);
});
