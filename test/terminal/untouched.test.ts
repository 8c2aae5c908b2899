import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

const typo = ['upgrade', '--xerv-version', '0.1.1-unpullable', '--yes'];

describeCluster('the mark of a failed trial', (cluster) => {
  test('gives no success over a failing release, and ends with the next change', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const marked = async () =>
      (await kubectl('get', 'secrets', '-l', 'create-xerv-deploy/untouched-revision', '-o', 'name'))
        .stdout;
    expect(await run(['install', '--persistence', '--yes'])).toMatchObject({ code: 0 });
    expect(await run(['upgrade', '--log-level', 'debug', '--yes'])).toMatchObject({ code: 0 });

    // The pod is still ready, but nobody reaches it.
    await kubectl('delete', 'service', 'xerv');
    const atomic = await run([...typo, '--rollback-on-failure', '-o', 'json']);
    const refused = await run(['rollback', '--yes']);
    expect.soft(outcomeOf(atomic), atomic.stderr).toMatchObject({
      rollback: { result: 'skipped', revision: 1 },
      next: expect.arrayContaining([expect.stringContaining('rollback 1 ')]),
    });
    expect.soft(refused.code).toBe(3);
    expect.soft(refused.stderr).toMatch(/Service xerv[\s\S]*create-xerv-deploy rollback 1 /);

    expect(await run(['restart'])).toMatchObject({ code: 2 });
    expect(await marked()).toContain('xerv.v2');
    const restarted = await run(['restart', '--yes']);
    expect(await marked(), restarted.stdout).toBe('');
  });
});
