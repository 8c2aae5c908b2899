import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { killWhen, whenDone, withMajority } from '../support/guided.ts';
import { openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { deployPipeline, pipeline } from '../support/pipeline.ts';
import { openDependencies } from '../support/release.ts';

describeCluster('pipelines', (cluster) => {
  test('are listed before a restart that clears them, and not mentioned if there are none', {
    tags: 'extended',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, namespace);
    const install = [
      'install',
      '--no-require-api-key',
      '--preset',
      'evaluation',
      '--yes',
      '--output',
      'json',
    ];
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
    expect((await viewer.run(['status'])).stdout).toContain('not checked: you have no permission');

    const removed = await run(['uninstall', '--yes']);
    const file = /kept pipeline hello@v1 of .*: saved to (.*)/.exec(removed.stdout)?.[1] ?? '';
    expect(await readFile(join(directory, file), 'utf8')).toBe(pipeline);
  });

  async function installWith(name: string, ...flags: string[]) {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    await place.run(['install', '--no-require-api-key', ...flags, '--yes']);
    await deployPipeline(cluster, place.namespace, 'services/xerv:http', name);
    return place;
  }

  test('of a server that returns no definitions are lost only with the typed name', async () => {
    const { run, directory, namespace } = await installWith(
      'hello',
      '--image',
      'ghcr.io/ml-rust/xerv:0.1.0-crate',
    );
    for (const command of [['restart'], ['upgrade', '--log-level', 'warn']]) {
      const refused = await run([...command, '--yes']);
      expect(refused.code).toBe(2);
      expect(refused.stdout).toMatch(/hello@v1 cannot be saved[\s\S]* upgrade .*--pipeline FILE/);
      expect(refused.stdout).not.toContain('saved-pipelines');
    }

    await writeFile(join(directory, 'hello.yaml'), pipeline);
    const kept = await run(['upgrade', '--pipeline', 'hello.yaml', '--yes']);
    expect(kept.code, kept.stderr).toBe(0);
    expect(kept.stdout).not.toMatch(/clears the deployed|lose their pipelines/);

    await run(['upgrade', '--no-pipeline', '--yes']);
    await deployPipeline(cluster, namespace, 'services/xerv:http');
    const removed = await run(['uninstall', '--yes']);
    expect(removed.code, removed.stderr).toBe(0);
    expect(removed.stdout).toContain('hello@v1 cannot be saved');
    expect(removed.stdout).not.toContain('kept pipeline');
  });

  test('are saved and deployed again through exec if the proxy is forbidden', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, directory } = await installWith('hello');
    const resources =
      'pods,pods/exec,secrets,configmaps,services,serviceaccounts,pvc,*.apps,*.policy';
    await kubectl('create', 'role', 'no-proxy', '--verb=*', `--resource=${resources}`);
    await kubectl('create', 'rolebinding', 'no-proxy', '--role=no-proxy', '--user=ci');

    const restarted = await run(['restart', '--yes', '--as', 'ci']);
    expect(restarted.code, restarted.stdout).toBe(0);
    const removed = await run(['uninstall', '--yes', '--as', 'ci']);
    const file = /saved to (\.\/.*)/.exec(removed.stdout)?.[1] ?? removed.stderr;
    expect(await readFile(join(directory, file), 'utf8')).toBe(pipeline);
  });

  test('come back after a killed upgrade, also if the next one runs in another folder', async () => {
    const place = await installWith('orders');
    await killWhen(place, ['upgrade', '--log-level', 'debug'], whenDone('helm'));
    await place.kubectl('rollout', 'status', 'deployment/xerv');
    const { run, directory } = await openWorkplace(cluster, place.namespace);

    const finished = outcomeOf(await run(['upgrade', '--yes', '-o', 'json']));

    expect(finished).toMatchObject({ outcome: 'done', xerv: [{ pipelines: ['orders@v1'] }] });
    expect(await readdir(directory)).toEqual([]);
    expect(await run(['plan', '--detailed-exitcode'])).toMatchObject({ code: 0 });
  });

  test('return to their Raft members after a restart, and stay as files if no pod is free', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl, namespace, directory } = await openWorkplace(
      cluster,
      await makeNamespace(cluster),
    );
    const { api } = await openDependencies(cluster);
    await run(['install', '--no-require-api-key', '--backend', 'raft', '--replicas', '3', '--yes']);
    await deployPipeline(cluster, namespace, 'pods/xerv-0:8080', 'first');
    await deployPipeline(cluster, namespace, 'pods/xerv-2:8080', 'last');
    const uids = async () =>
      (await kubectl('get', 'pods', '-o', 'jsonpath={.items[*].metadata.uid}')).stdout.split(' ');
    expect(await run(['restart'])).toMatchObject({ code: 2 });

    for (const type of ['RollingUpdate', 'OnDelete']) {
      const before = await uids();
      const patch = JSON.stringify({ spec: { updateStrategy: { type, rollingUpdate: null } } });
      if (type === 'OnDelete') await kubectl('patch', 'statefulset/xerv', '-p', patch);
      const restarted = await withMajority(api, namespace, () =>
        run(['restart', '--yes', '-o', 'json']),
      );
      expect(outcomeOf(restarted)).toMatchObject({
        xerv: [['first@v1'], [], ['last@v1']].map((pipelines) => ({ pipelines })),
      });
      expect((await uids()).filter((uid) => before.includes(uid))).toEqual([]);
      if (type !== 'OnDelete')
        expect(await run(['plan', '--detailed-exitcode'])).toMatchObject({ code: 0 });
    }

    const fewer = await run([
      'upgrade',
      '--replicas',
      '1',
      '--manual-changes=overwrite',
      '--confirm=xerv',
    ]);
    expect(fewer.stdout).toContain('No pod will be free for last@v1');
    expect(fewer.stdout).not.toContain('deploy last@v1');
    expect(fewer.stdout).toMatch(
      /Not deployed again[\s\S]*--pipeline .\/xerv-private\/xerv-2-last@v1.yaml/,
    );

    const file = 'xerv-private/xerv-2-last@v1.yaml';
    expect((await stat(join(directory, file))).mode & 0o777).toBe(0o600);
    expect(await run(['upgrade', '--pipeline', file, '--yes'])).toMatchObject({ code: 0 });
    expect(await readFile(join(directory, file), 'utf8')).toContain('name: last');
  });
});
