import { expect, test } from 'vitest';
import { clock } from '../../../src/base/clock.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';

const upgrade = 'upgrade --log-level warn';
const history = [`${raft} --require-api-key`, 'upgrade --log-level debug'];
const pass = (seconds: number) => void clock.sleep(seconds * 1000);

const failMember = (api: MemoryApi) =>
  api.patch('Pod', 'xerv-0', { status: { conditions: [{ type: 'Ready', status: 'False' }] } });
const deleteKey = (api: MemoryApi) => api.remove('Secret', 'xerv-api-key');
const deleteOwnSecret = (api: MemoryApi) => api.remove('Secret', 'mine');
const postUnsaved = (api: MemoryApi) => postPipeline(api, 'xerv-0', 'Order Processing');
const goAway = (api: MemoryApi) => Object.assign(api, { gateway: () => 503 });

test.each([
  { line: upgrade, meanwhile: failMember, said: 'Raft would have no majority' },
  { line: 'rollback', meanwhile: failMember, said: 'Raft would have no majority' },
  { line: 'restart', meanwhile: deleteKey, said: 'Secret xerv-api-key no longer exists' },
  {
    line: 'upgrade --set extraEnvFrom[0].secretRef.name=mine',
    meanwhile: deleteOwnSecret,
    said: 'XV-202',
  },
  { line: upgrade, meanwhile: postUnsaved, said: 'loses pipeline Order Processing' },
  { line: 'restart', meanwhile: goAway, said: 'could not be checked again' },
])('a late yes to $line writes nothing: $said', async ({ line, meanwhile, said }) => {
  const { api, run, onPrompt } = await openLab(...history);
  api.put({ kind: 'Secret', metadata: { name: 'mine' }, data: {} });
  onPrompt(() => {
    meanwhile(api);
    pass(61);
  });

  const { code, writes, stderr } = await run(line, ['y']);

  expect([code, writes], stderr).toEqual([3, []]);
  expect(stderr).toContain(said);
  expect(stderr).toContain('did not start');
});

test.each([
  { line: history[0] ?? '', before: [], seconds: 61, checksAgain: true },
  { line: upgrade, prepare: failMember, seconds: 61, checksAgain: true },
  { line: upgrade, seconds: 30, checksAgain: false },
])('a yes to $line after $seconds s applies a plan that still holds', async (row) => {
  const { api, run, onPrompt } = await openLab(...(row.before ?? history));
  row.prepare?.(api);
  onPrompt(() => pass(row.seconds));

  const { code, text } = await run(row.line, ['y']);

  expect([code, text.includes('Checking again')], text).toEqual([0, row.checksAgain]);
});

test('a late yes does without an optional read that is slow', async () => {
  const { api, run, onPrompt } = await openLab();
  api.onRequest = (request) => request === 'GET resourcequotas' && 504;
  onPrompt(() => pass(61));

  const { code, text } = await run('install', ['y']);

  expect([code, text.includes('Checking again')], text).toEqual([0, true]);
});

test('a late yes to a first install stops if the API server is away', async () => {
  const { api, run, onPrompt } = await openLab();
  onPrompt(() => {
    api.before(/^GET nodes/, () => goAway(api));
    pass(61);
  });

  expect(await run('install', ['y'])).toMatchObject({ code: 3, writes: [] });
});

test.each([
  { keys: ['Review my changes'], seconds: 61, said: 'the cluster changed' },
  { keys: ['Review my changes'], seconds: 601, said: 'the review was over ten minutes old' },
  { keys: ['Restart'], seconds: 61, said: 'the cluster changed' },
  { keys: ['Roll back', 'enter'], seconds: 61, said: 'the cluster changed' },
])(
  'after $keys, the wizard shows a new review because $said',
  { tags: 'slow' },
  async ({ keys, seconds, said }) => {
    const { api, wizard } = await openLab(...history);
    const left = [...keys, 'y'];

    const { writes, last } = await wizard(() => {
      if (left.length === 1) {
        failMember(api);
        pass(seconds);
      }
      return left.shift();
    }, '--log-level warn');

    expect(writes).toEqual([]);
    expect(last?.text).toMatch(new RegExp(`^Not started, because ${said}.*\nRaft would have no`));
  },
);
