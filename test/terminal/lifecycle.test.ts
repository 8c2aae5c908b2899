import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';

describeCluster('the life of a release', (cluster) => {
  it('the preset redis installs, and an uninstall leaves nothing', {
    tags: 'strict',
  }, async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    const get = async (...args: string[]) => (await kubectl('get', ...args)).stdout;
    const redis = ['--preset', 'redis', '--redis-url', 'redis://redis.example:6379'];

    const installed = await run(['install', ...redis, '--yes', '-o', 'json']);
    expect(installed).toMatchObject({ code: 0, stderr: '' });
    expect(outcomeOf(installed)).toMatchObject({ type: 'outcome', outcome: 'done' });
    expect(await get('deployment', 'xerv', '-o', 'jsonpath={.status.readyReplicas}')).toBe('10');

    expect(await run(['uninstall', '--yes'])).toMatchObject({ code: 0, stderr: '' });
    const left = await get('all,pvc,configmap,secret,pdb,serviceaccount', '-o', 'name');
    expect(left).toBe('configmap/kube-root-ca.crt\nserviceaccount/default\n');
  });
});
