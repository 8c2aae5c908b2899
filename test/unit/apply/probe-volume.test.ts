import { expect, test } from 'vitest';
import { probeVolume } from '../../../src/apply/probe-volume.ts';
import type { PodCommandResult } from '../../../src/cluster/process/run-in-pod.ts';
import { printed } from '../../support/printed.ts';
import { makePod } from '../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };

const makeMember = (name: string, source: object) =>
  makePod(name, {
    ready: true,
    spec: {
      containers: [
        {
          name: 'xerv',
          env: [{ name: 'XERV_DATA_DIR', value: '/data' }],
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
      volumes: [{ name: 'data', ...source }],
    },
  });
const members = ['xerv-0', 'xerv-10', 'xerv-9'].map((name) =>
  makeMember(name, { persistentVolumeClaim: { claimName: `data-${name}` } }),
);

test.each<[string, PodCommandResult, object]>([
  ['succeeds', { ran: true, exitCode: 0, stdout: '' }, { kind: 'writable' }],
  [
    'fails',
    { ran: true, exitCode: 1, stdout: '' },
    { kind: 'unwritable', diagnosis: { message: expect.stringContaining('xerv-10 runs, but') } },
  ],
  ['is not in the image', { ran: true, exitCode: 127, stdout: '' }, { kind: 'unknown' }],
  ['may not run', { ran: false, why: 'forbidden' }, { kind: 'unknown', why: 'forbidden' }],
])('probes the member with the newest volume: “test -w” %s', async (_, answer, expected) => {
  const asked: object[] = [];
  const runInPod = async (command: object) => {
    asked.push(command);
    return answer;
  };

  expect(await probeVolume({ runInPod }, { target }, members)).toMatchObject(expected);
  expect(asked).toEqual([
    {
      namespace: 'xerv',
      pod: 'xerv-10',
      container: 'xerv',
      command: ['test', '-w', '/data'],
      readOnly: true,
    },
  ]);
});

test('advises the typed install again if its failure removes the release', async () => {
  const runInPod = async () => ({ ran: true, exitCode: 1, stdout: '' }) as const;
  const flags = new Map([['rollback-on-failure', [true]]]);
  const typed = () => ({ command: 'install', operands: [], chart: undefined, flags }) as const;
  const context = { target: { ...target, typed }, isFirstInstall: true };

  expect(printed(await probeVolume({ runInPod }, context, members))).toMatchObject({
    diagnosis: {
      next: expect.stringContaining(
        'install --rollback-on-failure --set volumePermissions.enabled=true',
      ),
    },
  });
});

test('probes no pod if the data is on the chart’s emptyDir', async () => {
  const runInPod = () => Promise.reject(new Error('asked'));

  expect(
    await probeVolume({ runInPod }, { target }, [makeMember('xerv-0', { emptyDir: {} })]),
  ).toEqual({
    kind: 'writable',
  });
});

test.each([
  { when: 'all can write', first: 0, last: 0, kind: 'writable' },
  { when: 'only the last can write', first: 1, last: 0, kind: 'unwritable' },
  { when: 'one gives no answer', first: 127, last: 0, kind: 'unknown' },
  { when: 'one cannot write, and one gives no answer', first: 1, last: 127, kind: 'unwritable' },
])('probes one pod on each node: $when', async ({ first, last, kind }) => {
  const pods = members.map((pod, index) => ({
    ...pod,
    spec: { ...pod.spec, nodeName: index === 0 ? 'a' : 'b' },
  }));
  const asked: string[] = [];
  const runInPod = async ({ pod }: { pod: string }) => {
    asked.push(pod);
    return { ran: true, exitCode: pod === 'xerv-0' ? first : last, stdout: '' } as const;
  };

  expect(await probeVolume({ runInPod }, { target }, pods)).toMatchObject({ kind });
  expect(asked).toEqual(['xerv-0', 'xerv-10']);
});
