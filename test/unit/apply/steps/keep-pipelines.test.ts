import { readdir } from 'node:fs/promises';
import { expect, test, vi } from 'vitest';
import { Xerv } from '../../../../scripts/control-plane/simulation/xerv.mjs';
import * as saving from '../../../../src/apply/pipelines/save.ts';
import type { StepsInput } from '../../../../src/plan/steps/steps-input.ts';
import { failed, openChange } from '../../../support/memory/change.ts';
import { openLab, raft } from '../../../support/memory/lab.ts';
import { postPipeline } from '../../../support/memory/others.ts';
import { xervIn } from '../../../support/memory/workloads.ts';

const stash = 'xerv-saved-pipelines';

async function open() {
  const lab = await openLab(raft);
  postPipeline(lab.api);
  return lab;
}

test.each([
  { line: 'upgrade --log-level warn', stopsPods: 'helm upgrade xerv' },
  { line: 'restart', stopsPods: 'PATCH statefulsets/xerv' },
])(
  '$line saves the pipelines before pods stop, and deletes the copy last',
  async ({ line, stopsPods }) => {
    const { writes } = await (await open()).run(`${line} --yes`);
    const expected = [`POST secrets/${stash}`, stopsPods, `DELETE secrets/${stash}`];
    expect(writes.filter((write) => expected.includes(write))).toEqual(expected);
  },
);

test('a pipeline that XERV refuses stays saved, and the next change deploys it', async () => {
  const { api, run } = await open();
  const { answer } = Xerv.prototype;
  const refusing = vi.spyOn(Xerv.prototype, 'answer').mockImplementation(function (
    this: Xerv,
    request,
    body,
  ) {
    return request.method === 'POST' ? { status: 400, body: {} } : answer.call(this, request, body);
  });
  expect(await run('upgrade --log-level warn --yes')).toMatchObject({ code: 4 });
  expect(api.names('Secret')).toContain(stash);
  refusing.mockRestore();
  expect(await run('restart --yes')).toMatchObject({ code: 0 });
  expect(
    xervIn(api, 'xerv-0').answer({ method: 'GET', url: '/api/v1/pipelines' }, '').body,
  ).toMatchObject({ count: 1 });
});

test('the pipelines go to a file if their Secret is refused', async () => {
  const { api, run } = await open();
  api.refuse(new RegExp(`^POST secrets/${stash}`));
  expect((await run('restart --yes')).text).toMatch(/the pipelines are in \S*hello\S*\.yaml/);
});

test('no pod stops if a reviewed pipeline can no longer be fetched', async () => {
  const atRisk = {
    pipelines: [{ pod: 'gone', pipeline: 'hello@v1' }],
  } as StepsInput['change']['atRisk'];
  const returning = [
    { pod: 'gone', pipeline: 'hello@v1' } as StepsInput['pipelines']['returning'][number],
  ];
  const { run, sent } = await openChange({ change: { atRisk } });
  expect(
    await run('save ', { pipelines: { returning, leftOut: [], hasStash: false, answered: [] } }),
  ).toMatchObject(failed);
  expect(sent).toEqual([]);
});

test('an unreadable Secret is not overwritten, and no pod stops if the file fails, too', async () => {
  const { api, run } = await open();
  api.refuse(new RegExp(`^GET secrets/${stash}`));
  const problem = { message: 'The disk is full.' };
  vi.spyOn(saving, 'writeFiles').mockResolvedValue({ files: new Map(), problem });
  expect(await run('restart --yes')).toMatchObject({
    writes: [],
    text: expect.stringContaining(problem.message),
  });
});

test('after Ctrl+C, the saved pipelines are also in a file', async () => {
  const { api, run, pressCtrlC, directory } = await open();
  api.before(/^PATCH statefulsets\//, pressCtrlC);
  await run('restart --yes');
  expect(api.names('Secret')).toContain(stash);
  expect((await readdir(`${directory}/xerv-private`)).join()).toContain('hello');
});
