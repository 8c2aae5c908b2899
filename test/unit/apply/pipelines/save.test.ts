import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  fetchPipelines,
  replaceInStash,
  writeDefinition,
  writeStash,
} from '../../../../src/apply/pipelines/save.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { createCleanup } from '../../../../src/files/cleanup.ts';
import { readStash, stashType } from '../../../../src/release/pipelines/stash.ts';
import { expectMode } from '../../../support/file-mode.ts';
import { foldersWith } from '../../../support/folders.ts';
import { makePod } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';
import { storeRelease, target } from '../stored-release.ts';

const counters = '{"metrics":{"traces_started":0},"pipeline_id":"counted@v1","state":"running"}';
const api = createApi(
  fakeTransport(({ path }) => {
    if (path.endsWith('/xerv-0')) return { json: makePod('xerv-0') };
    if (path.endsWith('/counted@v1')) return { body: counters };
    return path.endsWith('/hello@v1') ? { body: 'name: hello' } : { status: 404 };
  }),
  1000,
);

const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;

const fetchOne = (pipeline: string) =>
  fetchPipelines({ api, runInPod }, 'xerv', [
    { pod: 'xerv-0', pipeline, path: '', file: '', save: '', deploy: '' },
  ]);

test('a pipeline is saved as XERV has it', async () => {
  expect(await fetchOne('hello@v1')).toMatchObject({ fetched: [{ definition: 'name: hello' }] });
});

test.for([
  ['was replaced since the review', 'hello@v0'],
  ['comes without its definition', 'counted@v1'],
] as const)('one that %s stops the change', async ([, id]) => {
  expect(await fetchOne(id)).toMatchObject({
    problem: { message: expect.stringContaining(`${id} of xerv-0`) },
  });
});

test('a file with other content is never replaced', async () => {
  const usual = join(await mkdtemp(join(tmpdir(), 'xerv-pipelines-')), 'saved.yaml');
  const write = (text: string) => writeDefinition(createCleanup(), usual, text);
  expect(await write('name: first')).toEqual({ file: usual });
  expect(await write('name: second')).toEqual({ file: usual.replace('.yaml', '-2.yaml') });
  expect(await write('name: first')).toEqual({ file: usual });
  expect(await readFile(usual, 'utf8')).toBe('name: first');
});

test('a file that Git checked out with CRLF gets no copy, and stays as it is', async () => {
  const usual = join(await mkdtemp(join(tmpdir(), 'xerv-pipelines-')), 'saved.yaml');
  await writeFile(usual, 'name: first\r\n');
  expect(await writeDefinition(createCleanup(), usual, 'name: first\n')).toEqual({ file: usual });
  expect(await readFile(usual, 'utf8')).toBe('name: first\r\n');
});

const stashOf = (answer: Parameters<typeof fakeTransport>[0]) =>
  readStash(createApi(fakeTransport(answer), 1000), { namespace: 'xerv', release: 'xerv' });

test('only a missing Secret counts as empty', async () => {
  expect(await stashOf(() => ({ status: 404 }))).toEqual({ pipelines: [], exists: false });
  expect(await stashOf(() => ({ status: 403 }))).toHaveProperty('unreadable');
});

test('the counters that release 0.4.0 saved are not treated as a pipeline', async () => {
  const saved = [{ pod: 'xerv-0', process: '', pipeline: 'counted@v1', definition: counters }];
  const data = { pipelines: btoa(JSON.stringify(saved)) };
  const json = { metadata: { name: 'xerv-saved-pipelines' }, type: stashType, data };
  expect(await stashOf(() => ({ json }))).toEqual({ pipelines: [], exists: true });
});

test('the Secret is deleted only if no other command has added a pipeline', async () => {
  const entry = (process: string) => ({
    pod: 'p',
    process,
    pipeline: 'a@v1',
    definition: 'name: a',
  });
  const data = { pipelines: btoa(JSON.stringify([entry('ours'), entry('theirs')])) };
  const json = { metadata: { name: 'xerv-saved-pipelines' }, type: stashType, data };
  const writes: (string | undefined)[] = [];
  const transport = fakeTransport(({ method, body }) => {
    if (method !== 'GET') writes.push(JSON.parse(body ?? '{}').stringData?.pipelines ?? method);
    return { json };
  });
  await replaceInStash(createApi(transport, 1000), target, ['ours'], []);
  await replaceInStash(createApi(transport, 1000), target, ['ours', 'theirs'], []);
  expect(writes).toEqual([JSON.stringify([entry('theirs')]), 'DELETE']);
});

test('a saved definition is private, because it may hold passwords', async () => {
  const file = join((await foldersWith()).workingDirectory, 'saved.yaml');
  await writeDefinition(createCleanup(), file, 'name: a');
  expectMode(file, 0o600);
});

const pipelines = [{ pod: 'xerv-0', process: 'ours', pipeline: 'a@v1', definition: 'name: a' }];

test('the patch of an existing Secret names our type, so that it fails on a user’s Secret', async () => {
  const { api, deps, sent } = await storeRelease();
  api.put({ kind: 'Secret', type: stashType, metadata: { name: 'xerv-saved-pipelines' } });
  expect(await writeStash(deps.api, target, pipelines)).toBe(true);
  const body = { type: stashType, stringData: { pipelines: JSON.stringify(pipelines) } };
  expect(sent).toMatchObject([
    { method: 'POST', body },
    { method: 'PATCH', body },
  ]);
  // With our managed-by label, the next change would delete the Secret as unused.
  expect(sent[0]?.body.metadata.labels).toEqual({ 'app.kubernetes.io/instance': 'xerv' });
});

test.each([
  { write: 'a refused save', saved: pipelines, status: 403, isDone: false },
  { write: 'a refused deletion', saved: [], status: 403, isDone: false },
  { write: 'the deletion of a missing Secret', saved: [], status: 404, isDone: true },
])('$write counts as done: $isDone', async ({ saved, status, isDone }) => {
  const { api, deps } = await storeRelease();
  api.refuse(/saved-pipelines/, status);
  expect(await writeStash(deps.api, target, saved)).toBe(isDone);
});

test('a Secret that cannot be read is neither replaced nor deleted', async () => {
  const { api, deps, sent } = await storeRelease();
  api.refuse(/^GET/);
  expect(await replaceInStash(deps.api, target, ['ours'], pipelines)).toBe(false);
  expect(await replaceInStash(deps.api, target, ['ours'], [])).toBe(false);
  expect(sent).toEqual([]);
});
