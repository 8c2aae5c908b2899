// @module-tag slow
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';

const install = 'install --plan plan.json --yes';

async function planUpgrade() {
  const lab = await openLab(raft);
  const { writes } = await lab.run('plan --reuse-values --log-level warn --out plan.json');
  expect(writes).toEqual([]);
  return lab;
}

test('a plan applies its own values, and only once', async () => {
  const { run } = await planUpgrade();
  const { code, writes } = await run(`${install} XERV_DEPLOY_LOG_LEVEL=debug`);
  expect([code, writes]).toEqual([0, expect.arrayContaining(['helm upgrade xerv'])]);
  expect((await run('get values')).stdout).toContain('warn');
  expect(await run(install)).toMatchObject({ code: 0, writes: [] });
});

test.each<{
  when: string;
  arrange?: (lab: Lab) => unknown;
  flags?: string;
  says: string;
  code?: number;
}>([
  {
    when: 'a colleague has upgraded',
    arrange: ({ api }) => upgradeAsColleague(api),
    says: 'now it is at revision 2',
  },
  {
    when: 'an object was edited',
    arrange: ({ api }) => api.patch('Service', 'xerv', { spec: { type: 'NodePort' } }),
    says: 'Service/xerv was changed',
  },
  {
    when: 'an object was deleted',
    arrange: ({ api }) => api.remove('Service', 'xerv'),
    says: 'Service/xerv existed',
  },
  {
    when: 'the cluster is another one',
    arrange: ({ api }) => api.patch('Namespace', 'kube-system', { metadata: { uid: 'new' } }),
    says: 'another one is there now',
  },
  {
    when: 'a flag names another release',
    flags: '--release other',
    says: 'The plan is for release xerv',
  },
  { when: 'a flag sets a value', flags: '--replicas 5', says: 'already has its values', code: 2 },
])('a plan writes nothing if $when', async ({ arrange, flags = '', says, code = 3 }) => {
  const lab = await planUpgrade();
  arrange?.(lab);
  const text = expect.stringContaining(says);
  expect(await lab.run(`${install} ${flags}`)).toMatchObject({ code, text, writes: [] });
  expect(readdirSync(lab.directory).sort()).toEqual(['home', 'plan.json']);
});

test('a plan writes nothing if a check fails by now', async () => {
  const { api, run } = await openLab();
  await run(`${raft.replace('install', 'plan')} --out plan.json`);
  api.remove('StorageClass', 'standard');
  expect(await run(install)).toMatchObject({ code: 3, writes: [] });
});
