import { beforeEach, describe, expect, test, vi } from 'vitest';
import * as z from 'zod/mini';
import { clock } from '../../../src/base/clock.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { noAnswer } from '../../../src/cluster/api/transport.ts';
import { classifyHelmError } from '../../../src/cluster/helm/failures.ts';
import { Patience } from '../../../src/cluster/hiccups/patience.ts';
import { patientApi } from '../../../src/cluster/hiccups/patient-api.ts';
import { retryingRunInPod } from '../../../src/cluster/hiccups/pod-commands.ts';
import { failedByHiccup } from '../../../src/cluster/hiccups/recognise.ts';
import { fakeTransport } from './fake-transport.ts';

type Replies = Parameters<typeof fakeTransport>[0];

const pods = '/api/v1/namespaces/xerv/pods';
const anything = z.unknown();
const refusedText = 'dial tcp 127.0.0.1:6443: connect: connection refused';
const refused = { status: 500, body: refusedText };
const silence = noAnswer('timeout', 'no answer within 15 s');
const status = (code: number, message: string) => ({
  status: code,
  json: { kind: 'Status', message },
});
const busy = status(500, 'etcdserver: request timed out');

beforeEach(() => {
  const sleep = vi.spyOn(clock, 'sleep').mockResolvedValue();
  return () => sleep.mockRestore();
});

/** Connects to a server that has answered once. */
async function connect(reply: Replies) {
  const transport = fakeTransport((request, index) =>
    index === 0 ? { json: {} } : reply(request, index),
  );
  const api = createApi(transport, 15_000);
  await api.text('/version');
  let time = 0;
  const patience = new Patience({
    now: () => time,
    sleep: async (milliseconds) => {
      time += milliseconds;
    },
    signal: new AbortController().signal,
  });
  return {
    api,
    patient: patientApi(api, patience),
    sent: transport.requests,
    seconds: () => time / 1000,
  };
}

describe('what counts as a hiccup', () => {
  test.each([
    ['a refused connection', pods, refused, true],
    ['a refused connection on the way to a pod', `${pods}/a/proxy/`, refused, true],
    ['a cut connection', pods, { status: 500, body: 'http2: client connection lost' }, true],
    ['a silent connection', pods, silence, true],
    ['a busy etcd', pods, busy, true],
    ['a load balancer without servers', pods, { status: 502, body: '<html>' }, true],
    ['a denied request', pods, status(403, 'unexpected EOF'), false],
    ['a conflict', pods, status(409, 'Operation cannot be fulfilled on pods "a"'), false],
    ['a refused eviction', `${pods}/a/eviction`, status(429, 'Cannot evict pod'), false],
    ['a failed login', pods, { status: 500, body: `getting credentials: ${refusedText}` }, false],
    ['a certificate', pods, { status: 500, body: 'x509: certificate has expired' }, false],
    [
      'a webhook that is down',
      pods,
      status(500, `failed calling webhook "a": ${refusedText}`),
      false,
    ],
    ['a silent pod', `${pods}/a/proxy/`, silence, false],
    ['a sidecar’s refusal', `${pods}/a/proxy/`, { status: 503, body: 'connection reset' }, false],
    ['a server that is starting', pods, status(403, 'not yet ready to handle request'), true],
    ['an election of etcd', pods, status(500, 'rpc error: raft proposal dropped'), true],
    ['unknown words, while the server answers', pods, status(500, 'no luck'), false],
    ['a silent add-on', '/apis/metrics.k8s.io/v1beta1', silence, false],
  ])('%s', async (_, path, reply, expected) => {
    const { api } = await connect((request) => (request.path === path ? reply : { json: {} }));
    expect(failedByHiccup(await api.get(path, anything))).toBe(expected);
  });

  test('a pod is silent because the whole server is', async () => {
    const { api } = await connect(() => silence);
    expect(failedByHiccup(await api.text(`${pods}/a/proxy/`))).toBe(true);
  });

  test.each([
    ['error trying to reach service: cluster agent disconnected', true],
    ['no luck', true],
    [`getting credentials: ${refusedText}`, false],
    ['x509: certificate has expired', false],
    ['failed calling webhook "a"', false],
  ])('every request fails with “%s”: %s', async (body, expected) => {
    const { api } = await connect(() => ({ status: 500, body }));
    expect(failedByHiccup(await api.delete(`${pods}/a`))).toBe(expected);
  });

  test('a write is repeated if the outage ends between its failure and our question', async () => {
    let failures = 3;
    const { patient } = await connect(() =>
      failures-- > 0 ? { status: 500, body: 'no luck' } : { json: {} },
    );
    expect(await patient.delete(`${pods}/a`)).toMatchObject({ ok: true });
  });

  test('a failure that outlasts the outage is not a hiccup', async () => {
    let failures = 2;
    const { patient, seconds } = await connect(({ method }) =>
      method === 'DELETE' || failures-- > 0 ? { status: 500, body: 'no luck' } : { json: {} },
    );
    expect(failedByHiccup(await patient.delete(`${pods}/a`))).toBe(false);
    expect(seconds()).toBeLessThan(3);
  });

  test.each([
    [
      'oci://registry.test/xerv',
      'https://registry.test/v2/xerv',
      'helm cannot fetch the chart from registry.test.',
    ],
    [
      'team/xerv',
      'https://charts.test/index.yaml',
      'helm cannot fetch the chart from charts.test.',
    ],
    ['oci://registry.test/xerv', 'https://api.test/version', 'helm cannot reach the cluster.'],
  ])('with the chart %s, a closed port at %s says: %s', (chart, url, message) => {
    const context = { release: 'xerv', chart, server: 'https://api.test:443' };
    expect(classifyHelmError(`Error: Get "${url}": ${refusedText}`, context).message).toBe(message);
  });

  test('a cluster that has never answered fails at once', async () => {
    const transport = fakeTransport(() => refused);
    expect(failedByHiccup(await createApi(transport, 15_000).text(pods))).toBe(false);
    expect(transport.requests).toHaveLength(1);
  });

  test.each([
    [`uninstall: Release not loaded: xerv: Get "https://a/secrets": unexpected EOF`, true],
    ['create: failed to create: etcdserver: request timed out', true],
    [
      'create: failed to create: request declared a Content-Length of 906 but only wrote 0 bytes',
      true,
    ],
    ['deployments.apps "xerv" is forbidden: not yet ready to handle request', true],
    [`Patch "https://a/services/xerv-webhook": ${refusedText}`, true],
    [`failed calling webhook "a": Post "https://b": ${refusedText}`, false],
    [`error validating data: failed to download openapi: Get "https://a/openapi/v2": EOF`, true],
    ['Deployment.apps "a" is invalid: Invalid value: "https://b <<EOF"', false],
    ['Operation cannot be fulfilled on resourcequotas "a"', false],
    ['parse error at (xerv/templates/a.yaml:1): unexpected EOF', false],
  ])('helm says: %s', (message, expected) => {
    const { isHiccup = false } = classifyHelmError(`Error: ${message}`, { release: 'xerv' });
    expect(isHiccup).toBe(expected);
  });
});

describe('the budget', () => {
  test('is shared, and later requests get one try', async () => {
    const { patient, sent, seconds } = await connect(() => refused);
    await patient.text(pods);
    await patient.delete(`${pods}/a`);
    expect(seconds()).toBe(60);
    expect(sent.filter(({ method }) => method === 'DELETE')).toHaveLength(1);
  });

  test('starts over with each outage', async () => {
    const { patient, seconds } = await connect(
      ({ path }): ReturnType<Replies> => (seconds() < Number(path) ? refused : {}),
    );
    expect([await patient.text('50'), await patient.text('100')]).toMatchObject([
      { ok: true },
      { ok: true },
    ]);
  });

  test('is not renewed by reads while all writes fail', async () => {
    const { patient, seconds } = await connect(({ method }) => (method === 'GET' ? {} : busy));
    await patient.delete(`${pods}/a`);
    await patient.text(pods);
    await patient.delete(`${pods}/b`);
    expect(seconds()).toBe(60);
  });
});

describe('a repeated write that the server refuses', () => {
  /** Loses the first answer, refuses the repeat, and then shows the object. */
  const connectTo = (live: object, refusal = 409) =>
    connect((_, index) => [busy, status(refusal, 'refused'), { json: live }][index - 1] ?? {});

  test.each([
    { status: 'failed', ok: true },
    { status: 'deployed', ok: false },
  ])('patch: the object is $status', async ({ status: live, ok }) => {
    const { patient, sent } = await connectTo({
      metadata: { resourceVersion: '2', labels: { status: live } },
    });
    const body = { metadata: { resourceVersion: '1', labels: { status: 'failed' } } };
    expect(await patient.patch(pods, body, anything)).toMatchObject({ ok });
    expect(sent[2]?.body).toBe(JSON.stringify(body));
  });

  test.each([
    { content: 'ours', ok: true },
    { content: 'theirs', ok: false },
  ])('create in a full quota: the content is $content', async ({ content, ok }) => {
    const metadata = { name: 'a' };
    const { patient } = await connectTo(
      { metadata: { ...metadata, resourceVersion: '1' }, data: { key: btoa(content) } },
      403,
    );
    const created = await patient.post(pods, { metadata, stringData: { key: 'ours' } }, anything);
    expect(created).toMatchObject({ ok });
  });

  test.each([
    { live: { uid: 'old', deletionTimestamp: '2026-01-01T00:00:00Z' }, ok: true },
    { live: { uid: 'new' }, ok: true },
    { live: { uid: 'old' }, ok: false },
  ])('delete: the object has $live', async ({ live, ok }) => {
    const { patient } = await connectTo({ metadata: { name: 'a', ...live } });
    expect(await patient.delete(pods, { uid: 'old', resourceVersion: '1' })).toMatchObject({ ok });
  });
});

test.each([
  { server: 'answers', reply: { json: {} }, wordsTell: true, isHiccup: false },
  { server: 'is away', reply: refused, wordsTell: false, isHiccup: true },
])(
  'an exec that keeps failing while the server $server is a hiccup: $isHiccup',
  async ({ reply, wordsTell, isHiccup }) => {
    const { api } = await connect(() => reply);
    const failed = { ran: false, why: 'the stream ended', isHiccup: wordsTell } as const;
    const runInPod = retryingRunInPod(async () => failed, api);
    const command = { namespace: 'xerv', pod: 'a', container: 'xerv', command: [], readOnly: true };
    expect(await runInPod(command)).toMatchObject({ isHiccup });
  },
);
