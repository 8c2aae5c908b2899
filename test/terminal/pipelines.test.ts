import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { deployPipeline, pipeline } from '../support/pipeline.ts';

describeCluster('pipelines', (cluster) => {
  test('are named before a restart that forgets them, and nothing is said without any', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, namespace);
    const install = ['install', '--preset', 'evaluation', '--yes', '--output', 'json'];
    const installed = outcomeOf(await run(install));
    expect(installed).toMatchObject({ xerv: [{ answered: true, pipelines: [] }] });
    const plan = async (...args: string[]) =>
      JSON.parse((await run(['plan', '--reuse-values', ...args, '--output', 'json'])).stdout);
    const restart = ['--log-level', 'debug'];
    expect(await plan(...restart)).not.toHaveProperty('forgotten');

    await deployPipeline(cluster, namespace, 'services/xerv:http');

    expect(await plan(...restart)).toMatchObject({
      forgotten: { pipelines: [{ pipeline: 'hello@v1' }], isComplete: true },
    });
    expect(await plan('--set', 'service.type=NodePort')).not.toHaveProperty('forgotten');
    const viewer = await openWorkplace(cluster, namespace, { user: 'viewer' });
    expect((await viewer.run(['status'])).stdout).toContain('not asked: you have no permission');

    const removed = await run(['uninstall', '--yes']);
    const file = /kept pipeline hello@v1 of .*: saved to (.*)/.exec(removed.stdout)?.[1] ?? '';
    expect(await readFile(join(directory, file), 'utf8')).toBe(pipeline);
  });

  async function installWith(name: string) {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    await place.run(['install', '--yes']);
    await deployPipeline(cluster, place.namespace, 'services/xerv:http', name);
    return place;
  }

  test('that XERV does not hand out are named, and --confirm accepts their loss', async () => {
    const { run } = await installWith('Order Processing');
    for (const command of [['upgrade', '--log-level', 'warn'], ['uninstall']]) {
      const refused = await run([...command, '--yes']);
      expect(refused.code).toBe(2);
      expect(refused.stderr).toMatch(/loses pipeline Order Processing@v1[\s\S]*--confirm=xerv/);
    }
    expect(await run(['uninstall', '--confirm=xerv'])).toMatchObject({ code: 0 });
  });

  test('are saved through exec where the proxy is closed', async () => {
    const { run, kubectl, directory } = await installWith('hello');
    const resources =
      'pods,pods/exec,secrets,configmaps,services,serviceaccounts,pvc,*.apps,*.policy';
    await kubectl('create', 'role', 'no-proxy', '--verb=*', `--resource=${resources}`);
    await kubectl('create', 'rolebinding', 'no-proxy', '--role=no-proxy', '--user=ci');

    const removed = await run(['uninstall', '--yes', '--as', 'ci']);
    const file = /saved to (\.\/.*)/.exec(removed.stdout)?.[1] ?? removed.stderr;
    expect(await readFile(join(directory, file), 'utf8')).toBe(pipeline);
  });

  test('stay in the old pod through a failed upgrade and its rollback', async () => {
    const { run } = await installWith('execute-orders');
    const failed = await run([
      'upgrade',
      '--image',
      'ghcr.io/unpullable/xerv:1',
      '--timeout',
      '3s',
      '--yes',
    ]);
    expect(failed.code).toBe(4);
    expect(failed.stdout).not.toContain('Deploy the saved pipelines again');
    expect((await run(['rollback', '--yes'])).stdout).not.toContain('forget');
    expect((await run(['status'])).stdout).toContain('pipelines: execute-orders@v1');
  });

  test('survive a restart through the commands that plan and review print', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory, paste } = await openWorkplace(cluster, namespace);
    await run(['install', '--preset', 'evaluation', '--yes']);
    await deployPipeline(cluster, namespace, 'services/xerv:http');

    const plan = await run(['plan', '--reuse-values', '--log-level', 'debug']);
    const [save = 'false', deploy = 'false'] = plan.stdout.match(/kubectl .*--raw .*/g) ?? [];
    const readSaved = () => readFile(join(directory, deploy.split(' ').at(-1) ?? ''), 'utf8');
    expect(await paste(save)).toMatchObject({ code: 0 });
    expect(await readSaved()).toBe(pipeline);

    const upgraded = await run(['upgrade', '--log-level', 'debug', '--yes']);
    expect(upgraded.stdout).toContain(save);
    // Pasted too late, it must not empty the only copy.
    expect(await paste(save)).toMatchObject({ code: 1 });
    expect(await readSaved()).toBe(pipeline);
    expect(await paste(deploy)).toMatchObject({ code: 0 });
    expect((await run(['status'])).stdout).toContain('pipelines: hello@v1');
  });
});
