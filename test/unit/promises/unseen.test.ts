import { expect, test, vi } from 'vitest';
import { clock } from '../../../src/base/clock.ts';
import { jobManifest, withObjects } from '../../support/hooks.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const upgrade = 'upgrade --log-level warn --timeout 20s --rollback-on-failure --yes';

/** Disturbs the requests after helm's run. */
function afterHelm({ api }: Lab, disturb: Lab['api']['onRequest']): void {
  api.before(/^helm upgrade/, () => {
    api.onRequest = disturb;
  });
}

const helmRuns = (writes: readonly string[]) => writes.filter((write) => write.startsWith('helm'));

test.each([
  { line: upgrade, fault: 'cut' },
  { line: upgrade, fault: 500 },
  { line: upgrade, fault: 403 },
  { line: upgrade, fault: 401 },
  { line: 'install --rollback-on-failure --yes', fault: 401, history: [] },
])('$line is not undone if it cannot read the pods ($fault)', async (row) => {
  const lab = await openLab(...(row.history ?? ['install']));
  afterHelm(lab, (request) => request === 'GET pods' && row.fault);
  const { code, stdout, writes } = await lab.run(`${row.line} --output json`);
  expect(code, stdout).toBe(4);
  expect(stdout).toContain('"rollback":{"result":"skipped"}');
  expect(helmRuns(writes)).toHaveLength(1);
});

test('a change is not undone if it cannot read its Job', async () => {
  const lab = await openLab('install');
  afterHelm(lab, (request) => request.startsWith('GET jobs') && 500);
  const job = withObjects(jobManifest({ name: 'seed' }));
  const { code, text, writes } = await lab.run(`${upgrade} ${job} --wait-for-jobs`);
  expect(text).toMatch(/The Jobs can no longer be watched.*No automatic rollback/s);
  expect([code, helmRuns(writes).length]).toEqual([4, 1]);
});

test('a watch explains refused credentials, and blames nobody else', async () => {
  const lab = await openLab('install');
  afterHelm(lab, () => 401);
  const { code, text } = await lab.run(upgrade);
  expect(code, text).toBe(4);
  expect(text).toMatch(/does not accept your credentials.*log in again/s);
  expect(text).not.toContain('someone else');
});

test.each([
  { when: 'an outage outlasts the time limit', outage: 60, sleeps: false },
  { when: 'the program sleeps through all its patience', outage: 200, sleeps: true },
])('a healthy upgrade succeeds if $when', async ({ outage, sleeps }) => {
  const lab = await openLab('install');
  if (sleeps)
    vi.spyOn(clock, 'asleep').mockImplementation(() => Math.min(lab.waited(), 197) * 1000);
  afterHelm(lab, (request) => request === 'GET pods' && lab.waited() < outage && 'cut');
  const { code, text } = await lab.run(upgrade);
  expect(code, text).toBe(0);
  expect(text.includes('The time limit has passed')).toBe(!sleeps);
});
