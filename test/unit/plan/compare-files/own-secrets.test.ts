// A URL with a password and a pipeline reach the release as Secrets, so no file has their values.

import { expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';
import { outputOf } from '../../../support/memory/output-of.ts';
import { job, openTeam, read, remove, save } from '../../../support/memory/team.ts';

const url = (password: string) => `redis://:${password}@cache:6379`;

test.each([
  {
    source: 'an absent file',
    flags: '',
    advice: 'If that file has the URL instead, replace the URL.',
    row: 'dispatch.redis.url: changed, and its file is not here',
  },
  {
    source: 'the job’s variable',
    flags: `XERV_DEPLOY_REDIS_URL=${url('of-the-job')}`,
    advice: 'Give the same one to your job.',
    row: 'differs from the last deploy’s flag',
  },
])('a rotated URL is credited to $source', { tags: 'slow' }, async ({ flags, advice, row }) => {
  const lab = await openTeam();
  await save(lab, 'secrets.yaml', `dispatch: {backend: redis, redis: {url: "${url('first')}"}}`);
  await outputOf(lab, `${job} -f secrets.yaml --confirm=xerv:backend,data ${flags}`);
  await remove(lab, 'secrets.yaml');
  expect(await outputOf(lab, 'status')).not.toContain('differ');

  const rotation = `upgrade --yes XERV_DEPLOY_REDIS_URL=${url('second')}`;
  expect(await outputOf(lab, rotation)).toContain(advice);
  expect(await outputOf(lab, 'status')).toContain(row);
});

test('a folder without the files is not told to put a hotfix among the passwords', {
  tags: 'slow',
}, async () => {
  const lab = await openTeam();
  await save(lab, 'base.yaml', 'dispatch: {backend: redis}\npodLabels: {team: shop}');
  await save(lab, 'secrets.yaml', `dispatch: {redis: {url: "${url('first')}"}}`);
  await outputOf(lab, `${job} -f secrets.yaml --confirm=xerv:backend,data`);
  for (const name of ['base.yaml', 'prod.yaml', 'secrets.yaml']) await remove(lab, name);
  expect(await outputOf(lab, 'upgrade --log-level warn --yes')).toContain('prod.yaml is not here');
});

test('after an automatic rollback, the job’s pipeline is no difference', {
  tags: 'slow',
}, async () => {
  const lab = await openLab();
  await outputOf(lab, 'install --yes');
  await save(lab, 'orders.yaml', 'name: orders\ntriggers: []\nnodes: {}\n');
  const committed = await read(lab, 'xerv-values.yaml');
  const deploy = 'install -f xerv-values.yaml --pipeline orders.yaml --rollback-on-failure --yes';
  lab.env.CI = 'true';
  await outputOf(lab, deploy);

  await save(lab, 'xerv-values.yaml', `${committed}image: {pullPolicy: Never}\n`);
  await outputOf(lab, deploy, 4);
  expect(await outputOf(lab, 'status')).toContain(
    'differ in image.pullPolicy (failed in revision 3).',
  );
});
