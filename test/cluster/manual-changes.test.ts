import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';

const repaired = 'ghcr.io/ml-rust/xerv:0.1.0-fix1';

describeCluster('a release that somebody changed with kubectl', (cluster) => {
  /** Image, log level and replicas of the live Deployment. */
  async function read({ kubectl }: Workplace) {
    const container = '.spec.template.spec.containers[0]';
    const fields = [`${container}.image`, `${container}.env[?(@.name=="RUST_LOG")].value`];
    const { stdout } = await kubectl(
      ...['get', 'deployment', 'xerv', '-o'],
      `jsonpath=${[...fields, '.spec.replicas'].map((field) => `{${field}}`).join(' ')}`,
    );
    return stdout.split(' ');
  }

  /** The command that the program printed with a choice, as arguments. */
  function printed(text: string, choice: string): string[] {
    const [, line = ''] =
      new RegExp(`create-xerv-deploy (.*--manual-changes ${choice}.*)`).exec(text) ?? [];
    return line.split(' ');
  }

  test('keeps or loses the changes as the user chooses', async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const { run, kubectl } = place;
    const redis = ['--backend', 'redis', '--redis-url', 'redis://redis.example.com:6379'];
    expect(await run(['install', ...redis, '--replicas', '3', '--yes'])).toMatchObject({ code: 0 });
    await kubectl('set', 'image', 'deployment/xerv', `xerv=${repaired}`);
    await kubectl('set', 'env', 'deployment/xerv', 'RUST_LOG=debug');
    await kubectl('scale', 'deployment/xerv', '--replicas=5');

    const refused = await run(['upgrade', '--log-level', 'warn', '--yes']);
    expect(refused.code, refused.stdout).toBe(3);
    expect(refused.stderr).toContain(`image is ${repaired} (set by kubectl-set); the release has`);
    expect(refused.stderr).toContain('replicas is 5 (set by kubectl); the release has 3');
    // The user overrides the log level.
    expect(refused.stderr).not.toContain('RUST_LOG');
    expect(await read(place)).toEqual([repaired, 'debug', '5']);

    const kept = await run(printed(refused.stderr, 'keep'));
    expect(kept.code, kept.stderr).toBe(0);
    expect(await read(place)).toEqual([repaired, 'xerv=warn', '5']);

    await kubectl('scale', 'deployment/xerv', '--replicas=4');
    const again = await run(['upgrade', '--yes']);
    expect(again.code).toBe(3);
    const overwritten = await run(printed(again.stderr, 'overwrite'));
    expect(overwritten.code, overwritten.stderr).toBe(0);
    expect(await read(place)).toEqual([repaired, 'xerv=warn', '5']);
  });

  test('rolls back with the changes, or without them', { tags: 'extended' }, async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster), { helm: 'helm3' });
    const { run, kubectl } = place;
    expect(await run(['install', '--yes'])).toMatchObject({ code: 0 });
    expect(await run(['upgrade', '--log-level', 'warn', '--yes'])).toMatchObject({ code: 0 });
    await kubectl('set', 'image', 'deployment/xerv', `xerv=${repaired}`);

    const refused = await run(['rollback', '--yes']);
    expect(refused.code, refused.stdout).toBe(3);
    const kept = await run(printed(refused.stderr, 'keep'));
    expect(kept.code, kept.stderr).toBe(0);
    expect(await read(place)).toEqual([repaired, 'xerv=info', '1']);

    const overwritten = await run(['rollback', '2', '--manual-changes=overwrite', '--yes']);
    expect(overwritten.code, overwritten.stderr).toBe(0);
    expect(await read(place)).toEqual(['ghcr.io/ml-rust/xerv:0.1.0', 'xerv=warn', '1']);
  });
});
