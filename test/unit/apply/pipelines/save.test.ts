import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { savePipelines } from '../../../../src/apply/pipelines/save.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { createCleanup } from '../../../../src/files/cleanup.ts';
import { makePod } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const api = createApi(
  fakeTransport(({ path }) => {
    if (path.endsWith('/xerv-0')) return { json: makePod('xerv-0') };
    return path.endsWith('/hello@v1') ? { body: 'name: hello' } : { status: 404 };
  }),
  1000,
);

const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;

async function save(pipeline: string) {
  const file = join(await mkdtemp(join(tmpdir(), 'xerv-pipelines-')), 'saved.yaml');
  const known = { pod: 'xerv-0', pipeline, path: `/${pipeline}`, file, save: '', deploy: '' };
  const { problem } = await savePipelines({ api, runInPod, cleanup: createCleanup() }, 'xerv', [
    known,
  ]);
  return { problem, saved: await readFile(file, 'utf8').catch(() => undefined) };
}

test('a pipeline is saved as XERV has it', async () => {
  expect(await save('hello@v1')).toEqual({ problem: undefined, saved: 'name: hello' });
});

test('one that was replaced since the review stops the change, which would lose the new one', async () => {
  expect(await save('hello@v0')).toMatchObject({
    problem: { message: expect.stringContaining('hello@v0 of xerv-0') },
  });
});
