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
