import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DeployError } from '../../../src/base/errors.ts';
import {
  factsOf,
  parseFactsFile,
  readFactsFile,
  type SavedFacts,
  writeFactsFile,
} from '../../../src/facts/facts-file.ts';
import { apis } from '../../../src/facts/reads/apis.ts';
import { secrets } from '../../../src/facts/reads/secrets.ts';
import {
  known,
  openClusterReader,
  type Read,
  savedClusterReader,
} from '../../../src/facts/reads.ts';
import { createCleanup } from '../../../src/files/cleanup.ts';
import { makeSubject } from '../../support/facts.ts';

const snapshot: SavedFacts = {
  version: 1,
  takenAt: '2026-01-31T10:00:00Z',
  target: { context: 'c', server: 's', identity: 'i', namespace: 'n', release: 'r' },
  facts: {
    secrets: { state: 'known', value: { redis: { exists: true, type: 'Opaque', keys: ['url'] } } },
    nodes: { state: 'unknown', reason: 'forbidden', detail: 'no' },
  },
};

test('saves and reads facts in a private file', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-snapshot-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const path = join(directory, 'facts.json');
  await writeFactsFile(path, snapshot, createCleanup());
  expect(await readFactsFile(path, { stdin: process.stdin })).toEqual(snapshot);
  expect(await readFile(path, 'utf8')).toMatch(/\}\n$/);
  if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600);
});

test('a file of release 0.1.0 still opens', async () => {
  const path = new URL('../../fixtures/release-0.1.0/facts.json', import.meta.url);
  const { version, facts } = parseFactsFile(await readFile(path, 'utf8'), 'facts.json');
  expect(version).toBe(1);
  expect(facts.nodes).toMatchObject({ state: 'known', value: { total: expect.any(Number) } });
});

test('never writes unknown fields', async () => {
  const leaking = { redis: { exists: true, type: 'Opaque', keys: ['url'], data: { url: 'x' } } };
  const { signal } = new AbortController();
  const cluster = openClusterReader(
    { api: {} as never, subject: makeSubject(), signal },
    { secrets: async () => leaking },
  );
  await expect(factsOf(cluster, [secrets as Read<unknown>])).rejects.toThrow(/data/);
});

test('a malformed entry is unknown, and the error says where', async () => {
  const cluster = savedClusterReader({ apis: known('v1') });
  expect(await cluster.fact(apis)).toMatchObject({
    state: 'unknown',
    detail: expect.stringContaining('facts.apis'),
  });
});

test.each([
  ['not JSON', '{', 'It is not JSON.'],
  ['another version', '{"version": 2}', 'version 2'],
  ['another file', '{"kind": "List"}', 'version'],
])('%s is refused with the reason', (_, text, why) => {
  try {
    parseFactsFile(text, 'facts.json');
    expect.unreachable();
  } catch (error) {
    if (!(error instanceof DeployError)) throw error;
    expect(error.message).toBe("facts.json is not a snapshot of a cluster's facts.");
    expect(error.problems[0]?.why).toContain(why);
  }
});
