import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import type { Pod } from '../../../../src/cluster/objects/objects.ts';
import { readCrashes } from '../../../../src/release/pods/crashes.ts';
import type { ReleasePods } from '../../../../src/release/pods/find-pods.ts';
import { readLogs, streamLogs } from '../../../../src/release/pods/logs.ts';
import { endings } from '../../../support/pods.ts';
import { printed } from '../../../support/printed.ts';
import { makePod } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const { signal } = new AbortController();
const request = { container: 'xerv', tail: 50 };
const at = (second: number, text: string) => `${new Date(second * 1000).toISOString()} ${text}\n`;

function releaseOf(pods: Pod[], logs: Record<string, () => Iterable<string>>): ReleasePods {
  const transport = fakeTransport(({ path }) => {
    const log = logs[path.split('/').at(-2) ?? ''];
    return log ? { stream: Readable.from(log(), { objectMode: false }) } : { status: 400 };
  });
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv' };
  return { api: createApi(transport, 5_000), target, pods } as unknown as ReleasePods;
}

test('merges by time, and prints the other logs when one cannot be read', async () => {
  const release = releaseOf(
    ['a', 'b', 'refused'].map((name) => makePod(name)),
    {
      a: () => [at(1, 'a1'), at(4, 'a4'), 'from the kubelet\n'],
      b: () => [at(2, 'b2'), '\n', at(4, 'b4'), at(3, 'b3')],
    },
  );
  const { lines, problems } = await readLogs(release, request, signal);
  expect(lines.map(({ text }) => text)).toEqual(['a1', 'b2', 'a4', 'from the kubelet', 'b4', 'b3']);
  expect(problems).toMatchObject([{ message: 'Could not read the log of refused.' }]);
});

test('names a dead node without asking it, and prints the other logs', async () => {
  const dead = { ...makePod('b'), nodeState: 'dead' as const };
  const release = releaseOf([makePod('a'), dead], {
    a: () => [at(1, 'a1')],
  });
  expect(await readLogs(release, request, signal)).toMatchObject({
    lines: [{ text: 'a1' }],
    notices: ['Node node-1 of pod b stopped answering, so its log cannot be read.'],
    problems: [],
  });
});

test('names the node of a log that times out', async () => {
  const api = { lines: () => ({ next: async () => ({ done: true, value: { kind: 'timeout' } }) }) };
  const release = { ...releaseOf([makePod('a')], {}), api } as unknown as ReleasePods;
  const { problems } = await readLogs(release, request, signal);
  expect(problems).toMatchObject([{ message: expect.stringContaining('from node node-1') }]);
});

test('prints endless logs as they come, and closes them on abort', async () => {
  let open = 0;
  function* endless() {
    open += 1;
    try {
      for (let second = 0; ; second += 1) yield at(second, 'tick');
    } finally {
      open -= 1;
    }
  }
  const release = releaseOf([makePod('a'), makePod('b')], { a: endless, b: endless });
  const stop = new AbortController();
  const pods: string[] = [];
  await streamLogs(
    release,
    request,
    ({ pod }) => pods.push(pod) === 4 && stop.abort(),
    stop.signal,
  );
  expect(pods).toEqual(['a', 'b', 'a', 'b']);
  await expect.poll(() => open).toBe(0);
});

test('names an evicted pod and a lost log, and asks for neither', async () => {
  const { phase, container } = endings.evicted;
  const evicted = makePod('evicted', { phase, container });
  for (const owner of evicted.metadata.ownerReferences) owner.kind = 'ReplicaSet';
  const release = releaseOf([makePod('a'), evicted, makePod('member', { phase, container })], {
    a: () => [at(1, 'a1')],
  });
  const { lines, notices, problems } = await readLogs(release, request, signal);
  expect([lines.length, problems]).toEqual([1, []]);
  expect(notices.map((notice) => printed(notice))).toEqual([
    'The node of member no longer has this log.',
    expect.stringContaining('evicted'),
  ]);
  expect(await readCrashes(release, 50, signal)).toMatchObject([{ pod: 'member', lines: [] }]);
});

test.each([
  [0, 'a has not restarted.'],
  [1, 'The node of a no longer has this log.'],
])(
  'after %i restarts without a last state, the previous log says: %s',
  async (restartCount, notice) => {
    const release = releaseOf([makePod('a', { container: { restartCount } })], {});
    const read = await readLogs(release, { ...request, previous: true }, signal);
    expect(read).toMatchObject({ notices: [notice], problems: [] });
  },
);
