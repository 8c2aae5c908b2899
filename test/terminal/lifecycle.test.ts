import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { describeCluster, kubectl } from '../support/cluster.ts';
import { type HelmName, openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { makeStrict } from '../support/strict-namespace.ts';

describeCluster('the life of a release', (cluster) => {
  /** The program, which must succeed and say so. It creates the namespace if that is missing. */
  async function open(
    namespace: string,
    helm: HelmName,
    { expect, onTestFinished: onFinished }: TestContext,
  ) {
    const place = await openWorkplace(cluster, namespace, { helm, onFinished });
    onFinished(async () => {
      await kubectl(cluster, ['delete', 'namespace', namespace, '--wait=false']);
    });
    const get = async (...args: string[]) => (await place.kubectl('get', ...args)).stdout;
    return {
      directory: place.directory,
      get,
      run: async (...args: string[]) => {
        const result = await place.run(args);
        expect(result).toMatchObject({ code: 0, stderr: '' });
        return result;
      },
      expectNothingLeft: async () => {
        const left = await get('all,pvc,configmap,secret,pdb,serviceaccount', '-o', 'name');
        expect(left.trim().split('\n').sort()).toEqual([
          'configmap/kube-root-ca.crt',
          'serviceaccount/default',
        ]);
      },
    };
  }

  // Side by side, since each waits for pods most of the time.
  it.concurrent('the preset redis installs, and an uninstall leaves nothing', {
    tags: 'journey',
  }, async (context) => {
    await makeStrict(cluster, 'life-redis');
    const { run, get, expectNothingLeft } = await open('life-redis', 'helm4', context);
    const { expect } = context;
    const redis = ['--preset', 'redis', '--redis-url', 'redis://redis.example:6379'];

    const installed = await run('install', ...redis, '--yes', '-o', 'json');
    expect(outcomeOf(installed)).toMatchObject({ type: 'outcome', outcome: 'done' });
    expect(await get('deployment', 'xerv', '-o', 'jsonpath={.status.readyReplicas}')).toBe('10');

    await run('uninstall', '--yes');
    await expectNothingLeft();
  });

  it.concurrent('raft is installed, upgraded, uninstalled, installed again, and deleted with its data', async (context) => {
    const raft = await open('life-raft', 'helm3', context);
    const { run, get, directory } = raft;
    const { expect } = context;
    const ready = () => get('sts', 'xerv', '-o', 'jsonpath={.status.readyReplicas}');
    const volumes = async () =>
      (await get('pvc', '-o', 'jsonpath={.items[*].status.phase}')).match(/Bound/g)?.length;

    await run('install', '--preset', 'production-raft', '--yes');
    expect([await ready(), await volumes()]).toEqual(['5', 5]);
    const file = join(directory, 'xerv-values.yaml');
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    const status = await run('status', '-o', 'json');
    expect(JSON.parse(status.stdout)).toMatchObject({
      health: 'healthy',
      release: { revision: 1 },
    });

    const image = 'ghcr.io/ml-rust/xerv:0.1.1';
    const upgraded = await run('upgrade', '--replicas', '6', '--image', image, '--yes');
    expect(upgraded.stdout).toContain('6 of 6 ready');
    expect([await ready(), await volumes()]).toEqual(['6', 6]);
    const path = 'jsonpath={.spec.template.spec.containers[0].image}';
    expect(await get('sts', 'xerv', '-o', path)).toBe(image);
    expect(await readFile(file, 'utf8')).toContain('0.1.1');
    expect(await readdir(directory)).not.toContain('xerv-values.yaml.1');

    const removed = await run('uninstall', '--keep-data', '--yes');
    expect([await get('sts'), await volumes()]).toEqual(['', 6]);

    const [, again = ''] = /kept data: create-xerv-deploy (.*)/.exec(removed.stdout) ?? [];
    await run(...again.split(' '), '--yes');
    expect(await ready()).toBe('6');

    await run('uninstall', '--delete-data', '--confirm=xerv', '--yes');
    await raft.expectNothingLeft();
  });
});
