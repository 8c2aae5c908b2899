// @module-tag slow
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { deployedValues, editRecord } from '../../support/memory/helm.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { expectNoSecret } from '../../support/secrets.ts';

test('a plan lists changed fields, restarting pods and values without effect', async () => {
  const lab = await openLab('install');
  const password = 'canary-s3cret';
  await writeFile(
    join(lab.directory, 'values.yaml'),
    `extraEnv: [{name: DB_PASSWORD, value: ${password}}]\nkeda: {pollingInterval: 7}\n`,
  );
  const plan = await outputOf(lab, 'plan -f values.yaml --detailed-exitcode', 5);
  expect(plan).toMatch(/\+ spec\.template\.spec\.containers\[xerv\]\.env\[DB_PASSWORD\]/);
  expect(plan).toMatch(/Disruption:\n.*1 pod/);
  expect(plan).toMatch(/No effect:\n.*keda\.pollingInterval changes no object/);

  // An install says the same before it asks.
  const review = await outputOf(lab, 'install -f values.yaml --dry-run');
  expect(review).toMatch(/Changes +.*\/xerv/);
  expect(review).toMatch(/Pods +1 pod restarts/);
  expectNoSecret([plan, review], password);

  // Placeholders for passwords that go into Secrets are not compared.
  const { stdout } = await lab.run(
    `XERV_DEPLOY_REDIS_URL=rediss://:${password}@redis.example:6380 plan --backend redis`,
  );
  expect(stdout).toContain('Plan: ');
  expect(stdout).not.toContain('No effect');
});

test('upgrade --reset-values removes the objects that it planned to remove', async () => {
  const lab = await openLab('install --set monitoring.dashboards.enabled=true');
  expect(await outputOf(lab, 'upgrade --reset-values --yes -o json')).toContain(
    '"object":"ConfigMap/xerv-dashboard","action":"removed"',
  );
  expect(lab.api.names('ConfigMap')).toEqual([]);
});

test('plan and check say whether they keep the live values', async () => {
  const { run } = await openLab(raft);
  expect((await run('plan --replicas 5 --reset-values')).stdout).toMatch(
    /As install would: live values not given.*StatefulSet\/xerv \(removed\)/s,
  );
  expect((await run('plan --reuse-values --replicas 5')).stdout).toMatch(
    /As upgrade would: the given values on top of the live ones.*spec\.replicas: 3 (?:->|→) 5/s,
  );
  expect(await run('check --reuse-values --replicas 5')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^.*\n.*As upgrade would/),
  });
});

test.each(['upgrade --log-level=warn', 'rollback'])(
  '%s restarts a bundled server with XERV if their password is gone',
  async (line) => {
    const lab = await openLab(
      'install --backend redis --redis-bundled',
      'upgrade --log-level debug',
    );
    // Only a container that has started can hold the old password.
    for (const { status } of lab.api.all('Pod'))
      for (const { state } of status.containerStatuses)
        state.running.startedAt = '2020-01-01T00:00:00Z';
    const templates = () =>
      lab.api.all('Deployment').map(({ spec }) => JSON.stringify(spec.template));
    const before = templates();
    lab.api.remove('Secret', 'xerv-bundled-redis');

    const review = await outputOf(lab, `${line} --yes`);
    expect(review).toMatch(/Redis restarts and loses its data.*Redis gets a new password/s);
    expect(review).not.toMatch(/after the pods started/);
    expect(templates().filter((one) => before.includes(one))).toEqual([]);
  },
);

describe('an uninstall', () => {
  test('removes the Secret of a failed install, which has shown no password', async () => {
    const lab = await openLab();
    const install = `XERV_DEPLOY_REDIS_URL=redis://:canary@redis.example:6379 install --backend redis ${unpullable} --yes`;
    const shown = [
      await outputOf(lab, install, 4),
      deployedValues(lab.api),
      await readFile(join(lab.directory, 'xerv-values.yaml'), 'utf8'),
      await outputOf(lab, 'uninstall --keep-data --yes'),
    ];
    expectNoSecret(shown, 'canary');
    expect(lab.api.names('Secret')).toEqual([]);
  });

  test('lists the Secrets that it deletes', async () => {
    const lab = await openLab(
      'XERV_DEPLOY_NATS_URL=nats://user:canary@nats.example.com:4222 install --backend nats',
    );
    const review = await outputOf(lab, 'uninstall --dry-run');
    expect(review).toMatch(/Secret xerv-nats-\w+/);
    expectNoSecret(review, 'canary');
    expect(await outputOf(lab, 'uninstall --yes')).toMatch(/removed Secret xerv-nats-\w+/);
  });

  test('leaves the user’s Secret with the URL, of which the install made no copy', async () => {
    const lab = await openLab();
    const stringData = { url: 'redis://:canary@redis.example:6379' };
    const mine = structuredClone(
      lab.api.put({ kind: 'Secret', metadata: { name: 'mine' }, stringData }),
    );
    for (const line of ['install --backend redis --redis-secret mine/url', 'uninstall']) {
      expectNoSecret(await outputOf(lab, `${line} --yes`), 'canary');
      const others = lab.api
        .all('Secret')
        .filter(({ data }) => !data.release && !data.record && !data['api-key']);
      expect(others).toEqual([mine]);
    }
  });
});

test('the plan warns of old volumes before Raft members come back', async () => {
  const lab = await openLab('install --backend raft --replicas 5', 'upgrade --replicas 3');
  const plan = () => outputOf(lab, 'plan --reuse-values --replicas 5');
  const withData = await plan();
  expect(withData).toMatch(/data-xerv-3 +10Gi +is used again, with its old data/);
  expect(withData).toContain('New members would start with the data of earlier ones.');
  expect(withData).toMatch(/kubectl --context lab -n xerv delete pvc data-xerv-3 data-xerv-4$/m);

  for (const name of ['data-xerv-3', 'data-xerv-4']) lab.api.remove('PersistentVolumeClaim', name);
  const empty = await plan();
  expect(empty).toMatch(/data-xerv-3 +10Gi +new and empty/);
  expect(empty).not.toContain('New members would start');
});

test('a skipped check needs a reason, which goes into helm’s record', async () => {
  const lab = await openLab();
  const install = `${raft} --set storage.accessMode=ReadOnlyMany --yes`;
  expect(await outputOf(lab, install, 3)).toContain('(XV-302)');
  expect(await outputOf(lab, `${install} --skip-check XV-302`, 2)).toContain(
    'Give a reason to skip XV-302',
  );

  expect(await outputOf(lab, `${install} --skip-check xv-302=tried -o json`)).toContain(
    'XV-302 skipped (tried)',
  );
  editRecord(lab.api, 1, ({ info }) =>
    expect(info.description).toBe('Skipped checks: XV-302 (tried)'),
  );
});

test('a release that helm cannot change hides no other failure', async () => {
  const { api, run } = await openLab('install');
  editRecord(api, 1, ({ info }) => Object.assign(info, { status: 'pending-upgrade' }));
  const { stdout } = await run('check -o json --set extraEnvFrom[0].secretRef.name=gone');
  for (const check of ['XV-901', 'XV-202'])
    expect(JSON.parse(stdout).findings).toContainEqual(
      expect.objectContaining({ check, status: 'fail' }),
    );
});

test.each([
  { flags: '--preset production-raft --storage-class gold', says: /gold.*standard/s },
  { flags: '--preset redis', says: /The preset redis needs a Redis/ },
  { flags: '--backend redis --redis-secret absent', says: /absent/ },
])('install $flags names what the cluster lacks, and writes nothing', async ({ flags, says }) => {
  const { run, directory } = await openLab();
  expect(await run(`install ${flags} --yes`)).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(says),
    writes: [],
  });
  expect(await readdir(directory)).toEqual(['home']);
});
