import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { noAnswer } from '../../../../src/cluster/api/transport.ts';
import type { RunInPod } from '../../../../src/cluster/process/run-in-pod.ts';
import { askXerv } from '../../../../src/release/pods/ask-xerv.ts';
import { pretendWindows } from '../../../support/platform.ts';
import { makePod } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 9999 }] }];
const makeServer = (name: string, container = {}) =>
  makePod(name, { spec: { containers }, container });
const refuse = (status: number, reason: string, message = '') => ({
  status,
  json: { kind: 'Status', reason, message },
});

const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;

test('asks XERV in each running pod at its own port', async () => {
  const status = { status: 'running', uptime_seconds: 74, pipelines: { ids: ['a@v1'], total: 1 } };
  const transport = fakeTransport(() => ({ json: status }));
  const pods = [
    makeServer('xerv-0'),
    makeServer('xerv-1', { state: { waiting: { reason: 'CrashLoopBackOff' } } }),
  ];

  expect(await askXerv({ api: createApi(transport, 1000), runInPod }, 'lab', pods)).toEqual([
    { pod: 'xerv-0', answered: true, uptimeSeconds: 74, pipelines: ['a@v1'] },
  ]);
  expect(transport.requests.map(({ path }) => path)).toEqual([
    '/api/v1/namespaces/lab/pods/xerv-0:9999/proxy/api/v1/status',
  ]);
});

test.each([
  ['the user may not', refuse(403, 'Forbidden'), 'you have no permission to get pods/proxy'],
  [
    'a network policy forbids it',
    refuse(503, 'ServiceUnavailable', 'error trying to reach service: dial tcp'),
    'the API server cannot reach it',
  ],
  ['a mesh refuses', { status: 403, body: 'RBAC: access denied' }, 'it answers with HTTP 403'],
  ['something else answers', { json: { ok: true } }, 'its answer has an unknown format'],
])('says why nothing is known: %s', async (_, answer, why) => {
  const api = createApi(
    fakeTransport(() => answer),
    1000,
  );

  expect(await askXerv({ api, runInPod }, 'lab', [makeServer('xerv-0')])).toEqual([
    { pod: 'xerv-0', answered: false, why: expect.stringContaining(why) },
  ]);
});

test('on Windows, waits for a kubectl that starts slowly', { tags: 'slow' }, async () => {
  pretendWindows();
  const status = { uptime_seconds: 74, pipelines: { ids: [] } };
  const fast = fakeTransport(() => ({ json: status }));
  const send: typeof fast.send = async (request) => {
    await sleep(4_100, undefined, { signal: request.signal });
    return fast.send(request);
  };
  const api = createApi({ ...fast, send }, 30_000);

  expect(await askXerv({ api, runInPod }, 'lab', [makeServer('xerv-0')])).toMatchObject([
    { answered: true },
  ]);
});

test('keeps its time limits through a garbage collection', { tags: 'slow' }, async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage: () => void = runInNewContext('gc');
  const fast = fakeTransport(() => ({ json: {} }));
  const aborted: (boolean | undefined)[] = [];
  /** Stays silent until the caller gives up. */
  const untilAbort = async (signal: AbortSignal | undefined) => {
    await setImmediate();
    collectGarbage();
    await sleep(20_000, undefined, { signal }).catch(() => {});
    aborted.push(signal?.aborted);
  };
  const send: typeof fast.send = async ({ signal }) => {
    await untilAbort(signal);
    return noAnswer('cancelled', 'the request was cancelled');
  };
  const silentPod: RunInPod = async (_, signal) => {
    await untilAbort(signal);
    return { ran: true, exitCode: 28, stdout: '' };
  };
  const api = createApi({ ...fast, send }, 60_000);

  await askXerv({ api, runInPod: silentPod }, 'lab', [makeServer('xerv-0')]);

  // First the proxy's limit, then that of the whole question.
  expect(aborted).toEqual([true, true]);
});
