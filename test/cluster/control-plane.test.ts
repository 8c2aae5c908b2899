import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../scripts/control-plane/api.mjs';
import { readKubeconfig } from '../../scripts/control-plane/kubeconfig.mjs';
import { readControlPlane, stopControlPlane } from '../../scripts/control-plane/playground.mjs';
import { findOwnProcesses } from '../../scripts/control-plane/processes.mjs';
import { LAYOUT } from '../../scripts/control-plane/roles.mjs';
import { startControlPlane } from '../../scripts/control-plane/start.mjs';
import { describeCluster, eventually } from '../support/cluster.ts';

describeCluster('a control plane of its own', ({ programs }) => {
  const makeDirectory = async () => {
    const directory = await mkdtemp(join(tmpdir(), 'xerv-own-cluster-'));
    onTestFinished(async () => {
      await stopControlPlane(directory);
      await rm(directory, { recursive: true, force: true });
    });
    return directory;
  };

  /** Runs a program that starts a control plane, says so and then waits. */
  const launch = async (directory: string, detached: boolean): Promise<ChildProcess> => {
    const script = `
      const { startControlPlane } = await import(${JSON.stringify(
        new URL('../../scripts/control-plane/start.mjs', import.meta.url).href,
      )});
      await startControlPlane(${JSON.stringify({ programs, directory, detached, nodes: { count: 1 } })});
      console.log('started');
      ${detached ? '' : 'setInterval(() => {}, 1000);'}
    `;
    const launcher = spawn(process.execPath, ['--input-type=module', '-e', script], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => {
      launcher.kill('SIGKILL');
    });
    await new Promise<void>((resolve, reject) => {
      launcher.stdout?.once('data', () => resolve());
      launcher.once('exit', (code) => reject(new Error(`the launcher ended with ${code}`)));
    });
    return launcher;
  };

  const readState = async (
    directory: string,
  ): Promise<{ readonly pids: Readonly<Record<string, number>> }> =>
    JSON.parse(await readFile(join(directory, 'control-plane.json'), 'utf8'));

  test('keeps running without its launcher when detached, and is replaced once a part has died', {
    tags: 'extended',
  }, async () => {
    const directory = await makeDirectory();
    const launcher = await launch(directory, true);
    await eventually(async () => (launcher.exitCode === 0 ? true : undefined));
    const running = await readControlPlane(directory);
    expect(running?.kubeconfig).toBe(join(directory, 'kubeconfigs', 'admin.yaml'));
    const { pids } = await readState(directory);
    process.kill(pids['kube-scheduler'] ?? 0, 'SIGKILL');
    await eventually(async () =>
      (await readControlPlane(directory)) === undefined ? true : undefined,
    );

    const second = await launch(directory, false);

    expect(await readControlPlane(directory)).toBeDefined();
    expect(await findOwnProcesses(Object.values(pids), directory)).toEqual([]);
    // One that is not detached ends with its launcher, however that ends.
    const others = Object.values((await readState(directory)).pids);
    expect(await findOwnProcesses(others, directory)).toHaveLength(5);
    second.kill('SIGKILL');
    await eventually(async () =>
      (await findOwnProcesses(others, directory)).length === 0 ? true : undefined,
    );
    expect(await stopControlPlane(directory)).toBe(true);
    expect(existsSync(directory)).toBe(false);
    expect(await stopControlPlane(directory)).toBe(false);
  });

  test('keeps the watches of its simulation open while nothing happens', {
    tags: 'extended',
  }, async () => {
    const directory = await makeDirectory();
    const { kubeconfig } = await startControlPlane({ programs, directory, nodes: { count: 1 } });
    const client = createClient(await readKubeconfig(kubeconfig));
    onTestFinished(client.close);
    // The API server counts a request when it ends.
    const countEndedWatches = async (): Promise<string[]> => {
      const { body } = await client.get('/metrics');
      return (body as string)
        .split('\n')
        .filter((line) => /^apiserver_request_total\{.*verb="WATCH"/.test(line))
        .filter((line) => /resource="(nodes|pods|persistentvolume(claim)?s)"/.test(line));
    };
    const readLog = () => readFile(LAYOUT.log(directory, 'simulation'), 'utf8');
    const before = [await countEndedWatches(), await readLog()];

    // The API server gives up after 3 s on a watch that waits for its cache.
    await sleep(7_000);

    expect([await countEndedWatches(), await readLog()]).toEqual(before);
  });

  test('says why it does not start', async () => {
    const directory = await makeDirectory();
    const broken = await makeDirectory();
    for (const name of await readdir(programs))
      await symlink(join(programs, name), join(broken, name));
    const server = join(broken, 'kube-apiserver');
    await rm(server);
    await writeFile(server, "#!/bin/sh\necho 'no room for it' >&2; exit 7", { mode: 0o755 });
    await expect(startControlPlane({ programs: broken, directory })).rejects.toThrow(
      /kube-apiserver ended \(7\)\s+no room for it/,
    );
  });
});
