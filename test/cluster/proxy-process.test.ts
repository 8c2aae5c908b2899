import { type ChildProcess, spawn } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { versionInfo } from '../../src/cluster/objects/objects.ts';
import { describeCluster, eventually, type SharedCluster } from '../support/cluster.ts';
import { connect, makeDirectory, value } from '../support/cluster-connection.ts';
import { findProcesses } from '../support/processes.ts';

/** A separate process that connects, prints "connected", and then waits or exits. */
async function startParent(
  cluster: SharedCluster,
  temporaryDirectory: string,
  endsByItself: boolean,
): Promise<ChildProcess> {
  const directory = await makeDirectory();
  const outfile = join(directory, 'parent.mjs');
  await build({
    stdin: {
      contents: `
        import { openApi } from './src/cluster/api/connection.ts';
        import { versionInfo } from './src/cluster/objects/objects.ts';
        const [, , kubeconfig, kubectl, temporaryDirectory, ends] = process.argv;
        const access = { kubeconfig, impersonateGroups: [], requestTimeoutMilliseconds: 9000 };
        const api = openApi(access, { kubectl, env: process.env, temporaryDirectory });
        console.log(await api.get('/version', versionInfo));
        if (ends !== 'true') setInterval(() => {}, 1000);
      `,
      resolveDir: process.cwd(),
      loader: 'ts',
    },
    bundle: true,
    platform: 'node',
    format: 'esm',
    // For the CommonJS packages among the bundled ones.
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
    outfile,
    logLevel: 'silent',
  });
  const { kubeconfigs, tools } = cluster;
  const args = [kubeconfigs.admin, tools.kubectl, temporaryDirectory, String(endsByItself)];
  const child = spawn(process.execPath, [outfile, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
  });
  return child;
}

describeCluster('the proxy process', (cluster) => {
  test('serves many requests on one process and is gone after close', async () => {
    const temporaryDirectory = await makeDirectory();
    const api = await connect(cluster, { temporaryDirectory });
    await value(api.get('/version', versionInfo));
    const mine = findProcesses(temporaryDirectory);
    // The shell, its watcher and kubectl.
    expect(mine).toHaveLength(3);
    const onSpawn = vi.fn();
    subscribe('child_process', onSpawn);
    onTestFinished(() => void unsubscribe('child_process', onSpawn));
    for (let i = 0; i < 50; i += 1) await value(api.get('/version', versionInfo));
    expect(onSpawn).not.toHaveBeenCalled();
    expect(findProcesses(temporaryDirectory)).toEqual(mine);
    await api.close();
    await eventually(async () => findProcesses(temporaryDirectory).length === 0 || undefined);
    expect(await readdir(temporaryDirectory)).toEqual([]);
  });

  describe.each(['SIGKILL', 'SIGTERM', 'SIGINT', 'forgotten close'] as const)('%s', (how) => {
    test('leaves no process and no directory behind', async () => {
      const temporaryDirectory = await makeDirectory();
      const parent = await startParent(cluster, temporaryDirectory, how === 'forgotten close');
      await once(parent.stdout as NodeJS.ReadableStream, 'data');
      if (how !== 'forgotten close') {
        expect(findProcesses(temporaryDirectory).length).toBeGreaterThanOrEqual(3);
        parent.kill(how);
      }
      if (parent.exitCode === null && parent.signalCode === null) await once(parent, 'exit');
      await eventually(async () => findProcesses(temporaryDirectory).length === 0 || undefined);
      await eventually(async () => (await readdir(temporaryDirectory)).length === 0 || undefined);
    });
  });
});
