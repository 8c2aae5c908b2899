import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { ensureOldestKubernetes, OLDEST_KUBERNETES } from '../../scripts/programs/programs.mjs';
import { describeCluster } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { startOwnCluster } from '../support/own-cluster.ts';

describeCluster('the oldest Kubernetes', (shared) => {
  test('matches the chart’s kubeVersion', async () => {
    const minor = OLDEST_KUBERNETES.replace(/\.\d+$/, '');
    expect(await readFile('charts/xerv/Chart.yaml', 'utf8')).toContain(
      `kubeVersion: ">=${minor}.0-0"`,
    );
  });

  test('supports install, upgrade, rollback and uninstall with the oldest helm', async ({
    skip,
  }) => {
    const programs = await ensureOldestKubernetes(cacheDirectory());
    if (!programs) return skip('needs Linux x64 and a conda client');
    const tools = {
      ...shared.tools,
      helm3: shared.tools.oldestHelm,
      kubectl: join(programs, 'kubectl'),
    };
    const cluster = await startOwnCluster({ ...shared, programs, tools });
    onTestFinished(cluster.stop);
    const { run, kubectl } = await openWorkplace(cluster, 'flows', { helm: 'helm3' });
    expect((await kubectl('get', '--raw', '/version')).stdout).toContain(`v${OLDEST_KUBERNETES}`);
    const logLevelAfter = async (...args: string[]) => {
      const { code, stdout, stderr } = await run([...args, '--yes']);
      expect(code, stdout + stderr).toBe(0);
      const path = 'jsonpath={.items[*]..env[?(@.name=="RUST_LOG")].value}';
      return (await kubectl('get', 'deployments', '-o', path)).stdout;
    };
    expect(await logLevelAfter('install')).toBe('xerv=info');
    expect(await logLevelAfter('upgrade', '--log-level', 'warn')).toBe('xerv=warn');
    expect(await logLevelAfter('rollback')).toBe('xerv=info');
    expect(await logLevelAfter('uninstall')).toBe('');
  });
});
