import { expect, test } from 'vitest';
import { jobManifest, withObjects } from '../../support/hooks.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { openChange } from '../../support/memory/change.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { raftSet } from '../../support/memory/manifests.ts';

// The real helm adds this label. Without it, the Job would differ from its dry run in every plan.
const job = jobManifest({ name: 'seed', labels: { 'app.kubernetes.io/managed-by': 'Helm' } });
const expiring = jobManifest({ name: 'seed' }, '1', { ttlSecondsAfterFinished: 0 });

const endAs = (type: string) => (api: MemoryApi) =>
  api.patch('Job', 'seed', { status: { conditions: [{ type, status: 'True' }] } });

/** @param reasons how each Job of that name has ended, the oldest first */
const removeAfter =
  (...reasons: string[]) =>
  (api: MemoryApi) => {
    api.remove('Job', 'seed');
    for (const [index, reason] of reasons.entries())
      api.put({
        kind: 'Event',
        metadata: { name: reason },
        involvedObject: { uid: reason },
        lastTimestamp: `2026-01-01T00:00:0${index}Z`,
        reason,
      });
  };

test.each([
  { that: 'completes', act: endAs('Complete'), passes: true },
  { that: 'fails', act: endAs('Failed') },
  { that: 'outlasts the time that the pods have left', act: () => {}, second: 12 },
  { that: 'is deleted', act: removeAfter() },
  { that: 'cannot be read', act: (api: MemoryApi) => api.refuse(/GET jobs/) },
  { that: 'expires unseen', object: expiring, act: removeAfter(), passes: true, warnings: 1 },
  { that: 'fails and expires', object: expiring, act: removeAfter('BackoffLimitExceeded') },
  {
    that: 'completes and expires, after an earlier one failed',
    object: expiring,
    act: removeAfter('BackoffLimitExceeded', 'Completed'),
    passes: true,
  },
])(
  'the wait for a Job that $that',
  async ({ object = job, act, passes = false, second = 5, warnings = 0 }) => {
    const change = await openChange({ from: [raftSet(), object], change: { jobsSeconds: 20 } });
    change.progress.watchedSeconds = 8;
    change.at(5, () => act(change.api));
    const end = await change.run('wait for Job/seed');
    expect([end === undefined, change.second(), change.warnings.length]).toEqual([
      passes,
      second,
      warnings,
    ]);
  },
);

test('an endless Job triggers the automatic rollback, which waits for no Job', {
  tags: 'slow',
}, async () => {
  const { run, api, waited } = await openLab(`install ${withObjects(job)}`);
  const { code, text } = await run(
    'upgrade --log-level debug --wait-for-jobs --timeout 40s --atomic --yes',
  );
  expect(text).toMatch(/Job seed did not finish within 40 s.*is rolled back/s);
  expect(code).toBe(4);
  expect(waited()).toBeLessThan(60);
  expect((await run('history')).stdout).toMatch(/^2 .* undone .*\n3 .* ran /m);

  editRecord(api, 3, ({ info }) => Object.assign(info, { description: 'Rollback to 1' }));
  const again = await run('rollback --yes');
  expect(again, again.text).toMatchObject({ code: 0, writes: [] });
  expect((await run('rollback 2 --dry-run')).text).toContain('Revision 2 failed after');
});

test('a Job that only an injected container keeps running needs no more time', async () => {
  const { run, api } = await openLab(`install ${withObjects(job)}`);
  api.patch('Job', 'seed', { metadata: { uid: 'seed' } });
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'seed', uid: 'seed' }];
  const containerStatuses = [
    { name: 'migrate', state: { terminated: { exitCode: 0 } } },
    { name: 'istio-proxy', state: { running: {} } },
  ];
  api.put({
    kind: 'Pod',
    metadata: { name: 'seed-a', labels: { 'job-name': 'seed' }, ownerReferences },
    spec: {},
    status: { containerStatuses },
  });
  const { text } = await run('upgrade --log-level debug --wait-for-jobs --timeout 40s --yes');
  expect(text).toMatch(/injected container istio-proxy.*delete job\/seed/s);
  expect(text).not.toContain('raise --timeout');
});

test('a saved plan keeps --wait-for-jobs, and a suspended Job needs no log or more time', async () => {
  const { run } = await openLab();
  const suspended = jobManifest({ name: 'seed' }, '1', { suspend: true });
  await run(`plan ${withObjects(suspended)} --wait-for-jobs --out plan.json`);
  const { code, text } = await run('install --plan plan.json --timeout 40s --yes');
  expect(code, text).toBe(4);
  expect(text).toMatch(/is suspended.*delete job\/seed/s);
  expect(text).not.toMatch(/logs job|raise --timeout/);
});

test.each([
  { object: expiring, isMissing: false },
  { object: job, isMissing: true },
])(
  'status misses a removed Job only if it has no TTL: $isMissing',
  async ({ object, isMissing }) => {
    const { run, api } = await openLab(`install ${withObjects(object)}`);
    api.remove('Job', 'seed');
    const { code, text } = await run('status');
    expect([code, /Job.seed/.test(text)]).toEqual([Number(isMissing), isMissing]);
  },
);
