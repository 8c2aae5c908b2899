// @module-tag slow
import { expect, test } from 'vitest';
import { withObjects } from '../../support/hooks.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab, raft } from '../../support/memory/lab.ts';

const hook = (kind: string, events: string, policy = 'before-hook-creation') => ({
  apiVersion: 'v1',
  kind,
  metadata: {
    name: 'db',
    annotations: { 'helm.sh/hook': events, 'helm.sh/hook-delete-policy': policy },
  },
});
const readsSecret =
  '--set-json=extraEnv=[{"name":"DB","valueFrom":{"secretKeyRef":{"name":"db","key":"url"}}}]';

test.each([
  { events: 'pre-install', isComing: true },
  { events: 'pre-install', flag: '--no-hooks' },
  { events: 'pre-install', policy: 'hook-failed,hook-succeeded' },
  { events: 'post-install,pre-upgrade' },
])(
  'an install counts on a hook’s Secret only if it precedes the pods and stays: %j',
  async ({ events, policy, flag = '--yes', isComing = false }) => {
    const { run } = await openLab();
    const secret = withObjects(hook('Secret', events, policy));
    const { code, text } = await run(`install ${readsSecret} ${secret} ${flag} --dry-run`);
    expect([code, text.includes('XV-202')], text).toEqual([isComing ? 0 : 3, !isComing]);
  },
);

test('admission still judges a pod whose ServiceAccount comes from a pre-hook', async () => {
  const { run, api } = await openLab('install');
  const missing = 'error looking up service account xerv/db: serviceaccount "db" not found';
  const account = withObjects(hook('ServiceAccount', 'pre-upgrade'));
  const upgrade = `upgrade --set serviceAccount.create=false,serviceAccount.name=db ${account} --dry-run`;
  api.admit = ({ spec }) => (spec.serviceAccountName === 'db' ? missing : undefined);
  expect(await run(upgrade)).toMatchObject({ code: 0 });
  api.admit = ({ spec }) =>
    spec.serviceAccountName === 'db'
      ? missing
      : 'violates PodSecurity "restricted:latest": hostPort';
  expect((await run(upgrade)).text).toContain('hostPort');
});

test('only a command that runs the hook counts on its Secret', async () => {
  const { run, api } = await openLab();
  const secret = hook('Secret', 'pre-install,pre-upgrade,pre-rollback');
  await run(`install ${readsSecret} ${withObjects(secret)} --yes`);
  expect((await run('upgrade --yes')).text).toContain('XV-202');
  expect(await run('upgrade --log-level debug --yes')).toMatchObject({ code: 0 });

  const hooks = [{ events: ['pre-rollback'], manifest: JSON.stringify(secret) }];
  editRecord(api, 1, (record) => Object.assign(record, { hooks }));
  expect(await run('rollback --dry-run')).toMatchObject({ code: 0 });
  expect(await run('rollback --dry-run --no-hooks')).toMatchObject({ code: 3 });
});

test('a pull Secret that a pre-hook has yet to create rules out the trial', async () => {
  const { run, api } = await openLab(raft);
  const secret = hook('Secret', 'pre-upgrade');
  const upgrade = `upgrade --xerv-version 0.1.1 --set imagePullSecrets[0].name=db ${withObjects(secret)} --dry-run`;
  const untried = expect.stringMatching(/may\s+need\s+Secret\s+db/);
  expect(await run(upgrade)).toMatchObject({ code: 0, text: untried });

  const hooks = [{ events: ['pre-upgrade'], manifest: JSON.stringify(secret) }];
  editRecord(api, 1, (record) => Object.assign(record, { hooks }));
  expect((await run(upgrade)).text).not.toEqual(untried);
});
