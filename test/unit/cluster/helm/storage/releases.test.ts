import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { createApi } from '../../../../../src/cluster/api/api.ts';
import { createObjectStorage } from '../../../../../src/cluster/helm/storage/objects.ts';
import { decodeChart, decodeRelease } from '../../../../../src/cluster/helm/storage/record.ts';
import { readReleaseDriver } from '../../../../../src/cluster/helm/storage/releases.ts';
import { Manifest } from '../../../../../src/cluster/objects/manifest.ts';
import { fakeTransport } from '../../fake-transport.ts';

const record = (name: string, version: number, status: string, chart = 'xerv') => ({
  name,
  version,
  namespace: 'team',
  manifest: '---\nkind: Service\n',
  config: { replicas: 3 },
  info: {
    status,
    first_deployed: '2026-01-01T00:00:00Z',
    last_deployed: '2026-01-02T00:00:00Z',
    description: 'Upgrade complete',
  },
  chart: {
    metadata: { name: chart, version: '0.2.0', appVersion: '1.0' },
    values: { replicas: 1 },
  },
});
const encode = (value: unknown) => gzipSync(JSON.stringify(value)).toString('base64');

describe('decoding', () => {
  test('with gzip and without', async () => {
    const release = {
      name: 'xerv',
      namespace: 'team',
      revision: 2,
      status: 'deployed',
      chartName: 'xerv',
      chartVersion: '0.2.0',
      appVersion: '1.0',
      updated: '2026-01-02T00:00:00Z',
      values: { replicas: 3 },
      manifest: new Manifest('---\nkind: Service\n'),
      description: 'Upgrade complete',
      hooks: [],
      notes: '',
      chartValues: { replicas: 1 },
      installed: '2026-01-01T00:00:00Z',
    };
    const plain = record('xerv', 2, 'deployed');
    expect(await decodeRelease(encode(plain))).toEqual(release);
    const old = Buffer.from(JSON.stringify(plain)).toString('base64');
    expect(await decodeRelease(old)).toEqual(release);
  });

  test.each([
    ['nothing', ''],
    ['no JSON', Buffer.from('nonsense').toString('base64')],
    ['broken gzip', Buffer.from([0x1f, 0x8b, 0, 1, 2]).toString('base64')],
    ['something else', encode({ name: 'xerv' })],
    ['a bomb', gzipSync(Buffer.alloc(80 * 1024 * 1024)).toString('base64')],
  ])('%s is not a release', async (_, stored) => {
    expect(await decodeRelease(stored)).toBeUndefined();
  });

  test('the chart of a revision has no files outside its folder', async () => {
    const { chart, ...rest } = record('xerv', 1, 'deployed');
    const withFile = (name: string) =>
      encode({ ...rest, chart: { ...chart, templates: [{ name, data: btoa('kind: Pod') }] } });
    expect(await decodeChart(withFile('templates/pod.yaml'))).toEqual({
      'Chart.yaml': '{"name":"xerv","version":"0.2.0","appVersion":"1.0"}',
      'values.yaml': '{"replicas":1}\n',
      'templates/pod.yaml': 'kind: Pod',
    });
    for (const name of ['../.bashrc', 'templates/../../.bashrc', '/etc/passwd'])
      expect(await decodeChart(withFile(name)), name).toBeUndefined();
  });

  test('a release without values has none', async () => {
    const { config: _, ...rest } = record('xerv', 1, 'deployed');
    expect((await decodeRelease(encode(rest)))?.values).toEqual({});
    expect((await decodeRelease(encode({ ...rest, config: null })))?.values).toEqual({});
  });
});

type Stored = ReturnType<typeof record>;

function storageOf(records: readonly Stored[], gone: readonly string[] = []) {
  const objects = records.map((one) => ({
    metadata: {
      name: `sh.helm.release.v1.${one.name}.v${one.version}`,
      namespace: one.namespace,
      labels: { owner: 'helm', name: one.name, version: `${one.version}`, status: one.info.status },
    },
    data: { release: Buffer.from(encode(one)).toString('base64') },
  }));
  let left = objects;
  const transport = fakeTransport(({ path }) => {
    if (path.includes('?')) return { json: { items: left } };
    const found = left.find(({ metadata }) => path.endsWith(`/${metadata.name}`));
    if (found && !gone.includes(found.metadata.name)) return { json: found };
    left = left.filter((one) => one !== found);
    return { status: 404, json: { kind: 'Status', reason: 'NotFound', message: 'gone' } };
  });
  return { storage: createObjectStorage(createApi(transport, 1_000), 'secrets'), transport };
}

describe('the history', () => {
  const name = { namespace: 'team', name: 'xerv' };

  test('comes from labels, and only the newest record is read', async () => {
    const { storage, transport } = storageOf([
      record('xerv', 9, 'deployed'),
      record('xerv', 10, 'failed'),
      record('xerv', 8, 'superseded'),
    ]);
    const history = await storage.history(name);
    expect(history).toMatchObject({
      ok: true,
      value: {
        newest: { revision: 10, status: 'failed' },
        deployedRevision: 9,
        revisions: [
          { revision: 10, status: 'failed' },
          { revision: 9, status: 'deployed' },
          { revision: 8, status: 'superseded' },
        ],
      },
    });
    expect(transport.requests).toHaveLength(2);
  });

  test.each([
    [2, 2],
    [1, 3],
    [3, 3],
  ])('is the same if revision %i is expected, in %i requests', async (expected, requests) => {
    const { storage, transport } = storageOf([
      record('xerv', 1, 'superseded'),
      record('xerv', 2, 'deployed'),
    ]);
    const history = storage.history({ ...name, expected });
    // Both are sent before either is answered.
    expect(transport.requests).toHaveLength(2);
    expect(await history).toMatchObject({ value: { newest: { revision: 2 } } });
    expect(transport.requests).toHaveLength(requests);
  });

  test('is undefined without a release', async () => {
    expect(await storageOf([]).storage.history(name)).toEqual({ ok: true, value: undefined });
  });

  test('is read again if helm has just removed the newest revision', async () => {
    const { storage } = storageOf(
      [record('xerv', 1, 'deployed'), record('xerv', 2, 'uninstalling')],
      ['sh.helm.release.v1.xerv.v2'],
    );
    expect(await storage.history(name)).toMatchObject({ value: { newest: { revision: 1 } } });
  });

  test('fails if it cannot be read', async () => {
    const broken = { ...record('xerv', 1, 'deployed'), chart: undefined };
    const { storage } = storageOf([broken as unknown as Stored]);
    expect(await storage.history(name)).toMatchObject({
      ok: false,
      failure: { message: expect.stringContaining('release xerv, revision 1') },
    });
  });
});

test('revisions keep their mark of having run, although helm 3.12 removes the labels', async () => {
  const ran = { 'create-xerv-deploy/ran-revision': '1' };
  const revision = (version: number, labels: object) => ({
    metadata: {
      name: `sh.helm.release.v1.xerv.v${version}`,
      namespace: 'team',
      labels: { owner: 'helm', name: 'xerv', version: `${version}`, ...labels },
    },
  });
  let items = [revision(1, ran)];
  const transport = fakeTransport(({ method }) => ({
    json: method === 'PATCH' ? revision(1, ran) : { items },
  }));
  const storage = createObjectStorage(createApi(transport, 1_000), 'secrets');

  const markAgain = await storage.rememberMarks({ namespace: 'team', name: 'xerv' });
  items = [revision(1, {}), revision(2, {})];
  await markAgain();
  items = [revision(1, ran), revision(2, {})];
  await markAgain();

  const writes = transport.requests.filter(({ method }) => method !== 'GET');
  expect(writes.map(({ path, body }) => [path, JSON.parse(body ?? '')])).toEqual([
    ['/api/v1/namespaces/team/secrets/sh.helm.release.v1.xerv.v1', { metadata: { labels: ran } }],
  ]);
});

test('the list has the newest revision of each release of the chart', async () => {
  const { storage } = storageOf([
    record('one', 1, 'superseded'),
    record('one', 2, 'pending-upgrade'),
    record('other', 1, 'deployed', 'redis'),
    record('another', 1, 'deployed'),
  ]);
  const listed = await storage.list({ chartName: 'xerv' });
  if (!listed.ok) throw new Error(listed.failure.message);
  expect(listed.value.map(({ name, revision }) => `${name} ${revision}`)).toEqual([
    'another 1',
    'one 2',
  ]);
});

test.each([
  [undefined, 'secret'],
  ['', 'secret'],
  ['secrets', 'secret'],
  ['configmap', 'configmap'],
  ['sql', 'sql'],
])('HELM_DRIVER=%s', (HELM_DRIVER, driver) => {
  expect(readReleaseDriver({ HELM_DRIVER })).toBe(driver);
});

test('refuses an unknown driver', () => {
  expect(() => readReleaseDriver({ HELM_DRIVER: 'constructor' })).toThrow('"constructor"');
});
