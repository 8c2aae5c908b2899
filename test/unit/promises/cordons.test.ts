// Cordoned nodes are named before any value, but only if they would have room for the pod.
import { describe, expect, test } from 'vitest';
import type { MemoryApi } from '../../support/memory/api.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { printed } from '../../support/printed.ts';

const slow = { tags: 'slow' };

const cordon = (api: MemoryApi, ...numbers: number[]) => {
  for (const number of numbers)
    api.patch('Node', `node-${number}`, { spec: { unschedulable: true } });
};

const fill = (api: MemoryApi, nodeName: string) =>
  api.put({
    kind: 'Pod',
    metadata: { name: `large-${nodeName}` },
    spec: {
      nodeName,
      containers: [{ name: 'a', image: 'a', resources: { requests: { cpu: '16' } } }],
    },
  });

const apart = `${raft} --set podAntiAffinity.type=required`;
const flat = (text: string) => text.replace(/\s+/g, ' ');

describe('a pending pod', () => {
  /** Two members run on node-0 and node-1. The other nodes are cordoned, and the third member waits. */
  async function openDrained() {
    const lab = await openLab(apart);
    const { api } = lab;
    cordon(api, 2, 3, 4);
    for (const number of [0, 1])
      api.patch('Pod', `xerv-${number}`, { spec: { nodeName: `node-${number}` } });
    const message =
      "0/5 nodes are available: 2 node(s) didn't match pod anti-affinity rules, 3 node(s) were unschedulable.";
    const conditions = [
      { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message },
    ];
    const pending = {
      spec: { nodeName: null },
      status: { phase: 'Pending', conditions, containerStatuses: [] },
    };
    api.patch('Pod', 'xerv-2', pending);
    api.patch('StatefulSet', 'xerv', { status: { readyReplicas: 2, availableReplicas: 2 } });
    const diagnose = async () => JSON.parse((await lab.run('status -o json')).stdout).diagnoses[0];
    return { lab, api, diagnose, pending };
  }

  test('names the cordoned nodes, and no value', async () => {
    const { diagnose } = await openDrained();
    const { message, next, values } = await diagnose();
    expect(message).toBe('xerv-2 fits on no node: nodes node-2, node-3 and node-4 are cordoned');
    expect(next).toMatch(/kubectl .*uncordon node-2 node-3 node-4$/);
    expect(values).toBeUndefined();
  });

  const zone = 'topology.kubernetes.io/zone';
  const inZones = [
    { matchExpressions: [{ key: zone, operator: 'In', values: ['node-2', 'node-3'] }] },
  ];
  test.each<[string, (api: MemoryApi) => unknown]>([
    ['is full', (api) => fill(api, 'node-4')],
    ['holds a member', (api) => api.patch('Pod', 'xerv-0', { spec: { nodeName: 'node-4' } })],
    [
      'is in another pool',
      (api) =>
        api.patch('Node', 'node-4', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } }),
    ],
    [
      'cannot use the volume',
      (api) =>
        api.patch('PersistentVolume', 'pv-data-xerv-2', {
          spec: { nodeAffinity: { required: { nodeSelectorTerms: inZones } } },
        }),
    ],
  ])('leaves out a node that %s', async (_, change) => {
    const { api, diagnose } = await openDrained();
    change(api);
    expect((await diagnose()).message).toContain(': nodes node-2 and node-3 are cordoned');
  });

  test('names the value if no cordoned node has room', async () => {
    const { api, diagnose } = await openDrained();
    for (const number of [2, 3, 4]) fill(api, `node-${number}`);
    const { message, next } = await diagnose();
    expect(message + next).not.toContain('cordon');
    expect(next).toContain('podAntiAffinity');
  });

  test('repeats the scheduler’s count to a user who may not read nodes', async () => {
    const { api, diagnose } = await openDrained();
    api.refuse(/^GET .*nodes/);
    const { message, next } = await diagnose();
    expect(message).toContain('fits on no node: 3 nodes are cordoned, and elsewhere');
    expect(next).toContain('uncordon them');
  });

  test('is said once', async () => {
    const { lab, api } = await openDrained();
    cordon(api, 0, 1);
    expect((await lab.run('status')).text.match(/uncordon node-/g)).toHaveLength(1);
  });

  test('names each node once on the home screen', slow, async () => {
    const { lab } = await openDrained();
    const { last } = await lab.wizard(['wait'], '--context lab');
    const notes = JSON.stringify(printed(last?.panel?.notes));
    expect(notes).toContain('fits on no node: 3 suitable nodes are cordoned');
    expect(notes.match(/node-3/g)).toHaveLength(1);
  });

  test('keeps its own command if another pod waits for as many other nodes', slow, async () => {
    const { lab, api, pending } = await openDrained();
    cordon(api, 1);
    api.patch('Pod', 'xerv-1', pending);
    for (const [pod, values] of [
      [1, ['node-1', 'node-2']],
      [2, ['node-3', 'node-4']],
    ] as const) {
      const nodeSelectorTerms = [{ matchExpressions: [{ key: zone, operator: 'In', values }] }];
      api.patch('PersistentVolume', `pv-data-xerv-${pod}`, {
        spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
      });
    }
    const { pages } = await lab.wizard(['wait', 'd'], '--context lab');
    expect(pages.join().match(/uncordon node-/g)).toHaveLength(2);
  });

  test('gets the command on the home screen, and no fix of the values', slow, async () => {
    const { lab } = await openDrained();
    const { last } = await lab.wizard(['wait'], '--context lab');
    expect(printed(last?.panel?.notes[1]?.text)).toContain('uncordon node-2 node-3 node-4');
    expect(last?.cursor).toBe('Logs');
    expect(last?.options?.map(({ label }) => label)).not.toContain('Correct the values');
  });
});

describe('XV-801', () => {
  test('names the cordoned nodes with room before any value in an install', async () => {
    const lab = await openLab();
    cordon(lab.api, 2, 3, 4);
    fill(lab.api, 'node-4');
    const { code, text } = await lab.run(`${apart} --yes`);
    expect(code).toBe(3);
    expect(flat(text)).toMatch(/Nodes node-2 and node-3 are cordoned.*uncordon node-2 node-3 Or /);
  });

  test('names none if the pods would not fit with them either', slow, async () => {
    const lab = await openLab();
    cordon(lab.api, 2, 3, 4);
    const { code, text } = await lab.run(`${apart.replace('--replicas 3', '--replicas 7')} --yes`);
    expect(code).toBe(3);
    expect(text).not.toContain('cordon');
  });

  test('names a node that has room for the extra pod of an upgrade', async () => {
    const lab = await openLab('install');
    cordon(lab.api, 4);
    for (const number of [0, 1, 2, 3]) fill(lab.api, `node-${number}`);
    const { text } = await lab.run('upgrade --log-level warn --yes');
    expect(flat(text)).toContain('Node node-4 is cordoned');
  });

  test('leaves out a full node in a restart', async () => {
    const lab = await openLab(raft);
    cordon(lab.api, 0, 1, 2, 3, 4);
    fill(lab.api, 'node-4');
    const { text } = await lab.run('restart --yes');
    expect(flat(text)).toContain('node-2 and node-3 are cordoned');
  });

  test.each([
    ['', [2, 3, 4], '3 suitable nodes are cordoned.'],
    ['', [4], 'Node node-4 is cordoned.'],
    ['--plain', [2, 3, 4], 'Nodes node-2, node-3 and node-4 are cordoned.'],
  ])(
    'the wizard with the flags "%s" says of nodes %j: %s',
    slow,
    async (flags, numbers, sentence) => {
      const lab = await openLab(apart.replace('--replicas 3', '--replicas 5'));
      lab.streams.columns = 80;
      cordon(lab.api, ...numbers);
      const line = `--context lab --log-level warn ${flags}`;
      const { last } = await lab.wizard(['Review my changes'], line);
      expect(JSON.stringify(printed(last))).toContain(sentence);
    },
  );

  test('has no key for a fix of the values in the wizard', slow, async () => {
    const lab = await openLab(apart);
    cordon(lab.api, 2, 3, 4);
    const { last } = await lab.wizard(['Review my changes'], '--context lab --log-level warn');
    const screen = JSON.stringify(printed(last));
    expect(screen).toContain('uncordon node-2');
    expect(screen).toContain('"id":"skip"');
    expect(screen).not.toContain('"id":"fix"');
  });
});
