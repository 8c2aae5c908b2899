import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';

const bundled = ['--backend=redis', '--redis-bundled'];

describeCluster('a bundled server', (cluster) => {
  test('keeps its password until the uninstall, and never shows it', async () => {
    const { run, kubectl, directory } = await openWorkplace(cluster, await makeNamespace(cluster));
    const shown: string[] = [];
    const succeed = async (...args: string[]) => {
      const result = await run(args);
      expect(result).toMatchObject({ code: 0 });
      shown.push(result.stdout, result.stderr);
      return result.stdout;
    };
    const readPassword = async () =>
      atob(
        (await kubectl('get', 'secret/xerv-bundled-redis', '-o=jsonpath={.data.password}')).stdout,
      );
    const fromFile = ['install', '-f', 'xerv-values.yaml', '--yes'];

    await succeed('plan', ...bundled, '--out=plan.json');
    expect(await succeed('install', '--plan=plan.json', '--yes')).toContain('1 of 1 ready');
    const password = await readPassword();
    expect(password).toHaveLength(48);
    expect(await succeed(...fromFile)).toContain('Already up to date');

    const image = 'dispatch.redis.bundled.image=';
    // A rollback of a URL would leave these changes in the file, which the last install reads.
    const upgrade = ['upgrade', '--values-out=/dev/null', '--yes'];
    const failed = await run([...upgrade, `--set=${image}redis:unpullable`, '-o', 'json']);
    expect(failed.stdout).toContain('Redis restarts and loses its data');
    expect(outcomeOf(failed)).toMatchObject({
      diagnoses: [{ cause: 'image-pull', next: expect.stringContaining(image) }],
    });
    await succeed(...upgrade, '--redis-url=redis://redis.example');
    expect((await kubectl('get', 'deployments', '-o=name')).stdout).not.toContain('bundled');
    expect(await succeed('rollback', '--yes')).toContain('Revision 1 is restored');
    expect(await readPassword()).toBe(password);
    for (const file of ['plan.json', 'xerv-values.yaml'])
      shown.push(await readFile(join(directory, file), 'utf8'));
    expectNoSecret(shown, password);

    await kubectl('scale', 'deployment/xerv-bundled-redis', '--replicas=0');
    expect((await run(['status', '-o', 'json'])).stdout).toMatch(
      /"failing".*Redis is not running/s,
    );

    await succeed('uninstall', '--yes');
    expect((await kubectl('get', 'pods,secrets', '-o=name')).stdout).toBe('');
    await succeed(...fromFile);
    expect(await readPassword()).toHaveLength(48);
  }, 300_000);

  test(
    'restarts with XERV for a new password, so that no pod keeps the old one',
    { tags: 'extended' },
    async () => {
      const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
      const succeed = async (...args: string[]) => {
        const result = await run(args);
        expect(result).toMatchObject({ code: 0 });
        return result.stdout;
      };
      await succeed('install', ...bundled, '--yes');
      const readPods = async () =>
        (await kubectl('get', 'pods', '-o=name')).stdout.trim().split('\n');
      for (const command of ['restart', 'upgrade']) {
        const before = await readPods();
        await kubectl('delete', 'secret/xerv-bundled-redis');
        const review = await succeed(command, '--yes');
        expect(review).toMatch(/Redis restarts and loses its data.*Redis gets a new password/s);
        expect(review).not.toMatch(/after the pods started/);
        expect((await readPods()).filter((pod) => before.includes(pod))).toEqual([]);
      }

      await kubectl('delete', 'secret/xerv-bundled-redis');
      expect(await succeed('status')).toMatch(
        /A restart generates a new password.*deploy restart/s,
      );
      await kubectl(
        'create',
        'secret',
        'generic',
        'xerv-bundled-redis',
        '--from-literal=password=mine',
      );
      expect(await succeed('upgrade')).toContain('Restart the pods');
      expect(await succeed('upgrade', '--log-level=warn', '--dry-run')).toMatch(
        /restart the pods of Deployment xerv-bundled-redis.*need the same password/s,
      );
    },
    400_000,
  );

  test('cannot be combined with an address, unless that comes from a variable', async () => {
    const { run } = await openWorkplace(cluster, 'team');
    const both = await run(['render', ...bundled, '--redis-secret=mine']);
    expect(both).toMatchObject({ code: 2, stderr: expect.stringContaining('Leave out one') });
    const rendered = await run(['render', ...bundled], {
      env: { XERV_DEPLOY_REDIS_URL: 'redis://cache' },
    });
    expect(rendered.stderr).toContain('create secret generic xerv-bundled-redis');
  });
});
