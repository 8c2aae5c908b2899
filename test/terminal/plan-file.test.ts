// @module-tag extended
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownLabels } from '../../src/base/labels.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { stepsDone } from '../support/guided.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { expectNoSecret } from '../support/secrets.ts';

const password = 'canary-s3cret';
const url = `redis://user:${password}@redis.example:6379`;
/** One pod, and no waiting for it. */
const apply = ['--yes', '--timeout', '3s', '-o', 'json'];

describeCluster('a saved plan', (cluster) => {
  const place = async () => openWorkplace(cluster, await makeNamespace(cluster));

  /** Returns the variable for a helm that kills the program instead of changing the release. */
  async function killBeforeHelm(directory: string) {
    const path = join(directory, 'helm');
    const script = `[ "$1" = upgrade ] && exec kill -9 $PPID\nexec '${cluster.tools.helm4}' "$@"`;
    await writeFile(path, `#!/bin/sh\n${script}`, { mode: 0o755 });
    return { XERV_DEPLOY_HELM: path };
  }

  test('is applied exactly as planned and only once, even from another folder', async () => {
    const { run, kubectl, directory, namespace } = await place();
    await writeFile(
      join(directory, 'xerv-values.yaml'),
      'replicaCount: 1 # as small as can be\nmonitoring:\n  logging:\n    level: debug\n',
    );
    const planned = await run(['plan', '-f', 'xerv-values.yaml', '--out', 'plan.json']);
    expect(planned).toMatchObject({ code: 0 });
    expect(planned.stderr).toContain('install --plan plan.json');
    const file = join(directory, 'plan.json');
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(JSON.parse(await readFile(file, 'utf8'))).toMatchObject({
      version: 1,
      values: { replicaCount: 1 },
      binding: { target: { namespace } },
    });

    // The namespace comes from the plan.
    const elsewhere = { env: { XERV_DEPLOY_NAMESPACE: '' } };
    const asked = await run(['install', '--plan', 'plan.json'], elsewhere);
    expect(asked).toMatchObject({ code: 2 });
    expect(asked.stderr).toContain('No terminal to ask on');
    const done = await run(['install', '--plan', 'plan.json', ...apply], elsewhere);
    expect(outcomeOf(done)).toMatchObject({ type: 'outcome', outcome: 'done' });
    const set = await kubectl('get', 'deploy,statefulset', '-o', 'json');
    expect(set.stdout).toContain('debug');
    const written = await readFile(join(directory, 'xerv-values.yaml'), 'utf8');
    expect(written).toContain('replicaCount: 1 # as small as can be');

    const repeated = await run(['install', '--plan', 'plan.json', ...apply]);
    expect(outcomeOf(repeated)).toMatchObject({ outcome: 'done', revision: 1 });

    await run(['upgrade', '--log-level', 'warn', '--yes']);
    const again = await run(['install', '--plan', 'plan.json', ...apply]);
    expect(again).toMatchObject({ code: 3 });
    expect(again.stderr).toMatch(/was not installed, now it is at revision 2/);
    expect(again.stderr).toMatch(/did not exist; now it does/);
    expect(again.stderr).toContain(
      'Make a new plan, with the flags that this one had: create-xerv-deploy plan',
    );
  });

  test('is refused if an object was changed by hand, and names who did it', async () => {
    const { run, kubectl } = await place();
    expect(outcomeOf(await run(['install', ...apply]))).toMatchObject({ outcome: 'done' });
    const plan = ['plan', '--set', 'monitoring.logging.level=debug', '--out', 'plan.json'];
    expect(await run(plan)).toMatchObject({ code: 0 });
    await kubectl('label', 'service', 'xerv', 'by=hand');
    const stale = await run(['install', '--plan', 'plan.json', ...apply]);
    expect(stale).toMatchObject({ code: 3 });
    expect(stale.stderr).toMatch(/Service\/xerv was changed since: by kubectl-label at 20/);
    expect(await run(plan)).toMatchObject({ code: 0 });
    const done = await run(['install', '--plan', 'plan.json', ...apply]);
    expect(outcomeOf(done)).toMatchObject({ outcome: 'done' });
  });

  test('cannot be combined with flags that change its values', async () => {
    const { run } = await place();
    const planned = await run(['plan', '--out', 'the plan.json']);
    expect(planned).toMatchObject({ code: 0 });
    expect(planned.stderr).toContain(
      "create-xerv-deploy install --plan 'the plan.json' --context test-cluster -n ",
    );
    const given = ['--replicas', '3', '--set', 'a=b', '--preset', 'istio', '--chart', '.'];
    const both = await run(['install', '--plan', 'the plan.json', ...given, ...apply]);
    expect(both).toMatchObject({ code: 2 });
    for (const flag of ['--replicas', '--set', '--preset', '--chart'])
      expect(both.stderr).toContain(`it cannot be combined with ${flag}.`);
    const none = await run(['install', '--plan', 'nowhere.json', ...apply]);
    expect(none).toMatchObject({ code: 2 });
    expect(none.stderr).toContain('Cannot read nowhere.json');
  });

  test('contains no password: the install needs the same URL again', async () => {
    const { run, kubectl, directory } = await place();
    const secret = { env: { XERV_DEPLOY_REDIS_URL: url } };
    const plan = ['plan', '--backend', 'redis', '--out', 'plan.json'];
    const planned = await run(plan, secret);
    expect(planned).toMatchObject({ code: 0 });
    const text = await readFile(join(directory, 'plan.json'), 'utf8');
    for (const shown of [text, planned]) expectNoSecret(shown, password);

    const install = ['install', '--plan', 'plan.json', ...apply];
    const without = await run(install);
    expect(without).toMatchObject({ code: 2 });
    expect(without.stderr).toContain('environment variable XERV_DEPLOY_REDIS_URL');
    const other = await run(install, {
      env: { XERV_DEPLOY_REDIS_URL: url.replace('redis.example:6379', 'b') },
    });
    expect(other).toMatchObject({ code: 2 });

    const done = await run(install, secret);
    expect(outcomeOf(done)).toMatchObject({ type: 'outcome' });
    const { name, key } = JSON.parse(text).secrets[0];
    const stored = await kubectl('get', 'secret', name, '-o', `jsonpath={.data.${key}}`);
    expect(Buffer.from(stored.stdout, 'base64').toString()).toBe(url);

    await writeFile(
      join(directory, 'values.yaml'),
      `extraEnv:\n  - name: DB_PASSWORD\n    value: ${password}\n`,
    );
    const refused = await run([
      'plan',
      '-f',
      'values.yaml',
      '--reuse-values',
      '--out',
      'second.json',
    ]);
    expect(refused).toMatchObject({ code: 2 });
    expect(refused.stderr).toMatch(
      /The plan is not saved, because the values may hold a password: extraEnv/,
    );
    expectNoSecret(refused.stderr, password);
  });

  test('continues after a run that was killed once it had created the Secret', async () => {
    const { run, kubectl, directory } = await place();
    const secret = { env: { XERV_DEPLOY_REDIS_URL: url } };
    await run(['plan', '--backend', 'redis', '--out', 'plan.json'], secret);
    const saved = JSON.parse(await readFile(join(directory, 'plan.json'), 'utf8'));
    const { name, key } = saved.secrets[0];
    await kubectl('create', 'secret', 'generic', name, `--from-literal=${key}=${url}`);
    const ours = ['managed-by=create-xerv-deploy', 'instance=xerv'];
    await kubectl('label', 'secret', name, ...ours.map((label) => `app.kubernetes.io/${label}`));

    const install = ['install', '--plan', 'plan.json', ...apply];
    const other = await run(install, {
      env: { XERV_DEPLOY_REDIS_URL: url.replace(password, 'another') },
    });
    expect(other).toMatchObject({ code: 3, stderr: expect.stringContaining('Make a new plan') });
    expect(outcomeOf(await run(install, secret))).toMatchObject({ outcome: 'done' });
  });

  test.each([
    ['a NATS password', ['--backend=nats']],
    ['a bundled server', ['--backend=redis', '--redis-bundled']],
  ])('with %s runs again after kill -9 just before helm', async (_, backend) => {
    const namespace = `${await makeNamespace(cluster)}-new`;
    const { run, kubectl, directory } = await openWorkplace(cluster, namespace);
    await writeFile(join(directory, 'hello.yaml'), pipeline);
    const natsUrl = `nats://user:${password}@nats.example:4222`;
    const env = backend.includes('--backend=nats') ? { XERV_DEPLOY_NATS_URL: natsUrl } : {};
    const flags = [...backend, '--pipeline=hello.yaml', '--require-api-key', '--out=plan.json'];
    expect(await run(['plan', ...flags], { env })).toMatchObject({ code: 0 });
    // Only the second run gets as far as helm's record and the record of the last deploy.
    const withoutRecords = `owner!=helm,!${ownLabels.lastDeployOf}`;
    const secrets = async () =>
      (await kubectl('get', 'secrets', '-l', withoutRecords, '-o', 'jsonpath={..uid}')).stdout;

    const install = ['install', '--plan', 'plan.json', '--yes', '-o', 'json'];
    await run(install, { env: { ...env, ...(await killBeforeHelm(directory)) } });
    const left = await secrets();
    const again = await run(install, { env });

    expect(left.split(' ')).toHaveLength(3);
    expect(again.code, again.stderr).toBe(0);
    expect(await secrets()).toBe(left);
  });

  test('of an upgrade runs again beside the reservations and the trial pod of a killed run', async () => {
    const { run, kubectl, directory } = await place();
    await run(['install', '--persistence', '--require-api-key', '--yes']);
    await writeFile(join(directory, 'hello.yaml'), pipeline);
    await run(['plan', '--reuse-values', '--pipeline=hello.yaml', '--out=plan.json']);
    const install = ['install', '--plan', 'plan.json', '--yes', '-o', 'json'];
    await run(install, { env: await killBeforeHelm(directory) });
    const label = '--labels=create-xerv-deploy/trial-of=xerv';
    await kubectl('run', 'xerv-trial-left', '--image=unpullable', '--restart=Never', label);
    const key = await kubectl('get', 'secret', 'xerv-api-key', '-o', 'jsonpath={.metadata}');

    const again = await run(install);

    expect(key.stdout).toContain('reserved-by-');
    expect(again.code, again.stderr).toBe(0);
    expect(stepsDone(again.stdout)[0]).toBe('try the new pipeline in a short-lived pod');
  });

  test('is not saved if a check fails', async () => {
    const { run, directory } = await place();
    const wrong = ['--preset', 'production-raft', '--set', 'storage.class=gold'];
    const failed = await run(['plan', ...wrong, '--out', 'plan.json']);
    expect(failed).toMatchObject({ code: 3 });
    expect(failed.stderr).toContain('cannot be applied, so none was saved');
    await expect(stat(join(directory, 'plan.json'))).rejects.toThrow();
  });
});
