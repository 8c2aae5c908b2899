import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { bundledChart, runHelm } from '../support/release.ts';

interface Strategy {
  readonly type: string;
  readonly rollingUpdate?: unknown;
}

const rolling = {
  type: 'RollingUpdate',
  rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' },
};
const onScratch = ['--set', 'persistence.enabled=false'];
const onClaim = ['--set', 'persistence.enabled=true'];

/** The chart before it spelled out Kubernetes' RollingUpdate defaults. */
async function makeOldChart(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-chart-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await cp(bundledChart, directory, { recursive: true });
  const file = join(directory, 'templates', '_workloads.tpl');
  const template = await readFile(file, 'utf8');
  const old = template.replace(/\{\{- include "xerv.strategy".*/, 'type: RollingUpdate');
  expect(old).not.toBe(template);
  await writeFile(file, old);
  return directory;
}

describeCluster('the strategy of a Deployment, with helm alone', (cluster) => {
  const strategyIn = async (namespace: string) => {
    const get = ['get', 'deployment', 'xerv', '-n', namespace];
    return (await kubectlJson<{ spec: { strategy: Strategy } }>(cluster, get)).spec.strategy;
  };

  test('changes to Recreate and back', async () => {
    const namespace = await makeNamespace(cluster);
    const release = ['xerv', bundledChart, '-n', namespace];
    await runHelm(cluster, 'helm4', ['install', ...release, ...onScratch]);
    expect(await strategyIn(namespace)).toEqual(rolling);
    await runHelm(cluster, 'helm4', ['upgrade', ...release, ...onClaim]);
    expect(await strategyIn(namespace)).toEqual({ type: 'Recreate' });
    await runHelm(cluster, 'helm4', ['upgrade', ...release, ...onScratch]);
    expect(await strategyIn(namespace)).toEqual(rolling);
  });

  test('changes in a release of helm 3 that left the numbers to Kubernetes', async () => {
    const namespace = await makeNamespace(cluster);
    await runHelm(cluster, 'helm3', ['install', 'xerv', await makeOldChart(), '-n', namespace]);
    expect(await strategyIn(namespace)).toEqual(rolling);
    const upgrade = ['upgrade', 'xerv', bundledChart, '-n', namespace];
    await runHelm(cluster, 'helm3', [...upgrade, ...onClaim]);
    expect(await strategyIn(namespace)).toEqual({ type: 'Recreate' });
  });

  test('changes in a helm 4 release after the README’s kubectl patch', async () => {
    const namespace = await makeNamespace(cluster);
    const upgrade = ['upgrade', 'xerv', bundledChart, '-n', namespace];
    await runHelm(cluster, 'helm4', ['install', 'xerv', await makeOldChart(), '-n', namespace]);
    // No manager owns these numbers, and a server-side apply removes only what helm owns.
    await expect(runHelm(cluster, 'helm4', [...upgrade, ...onClaim])).rejects.toThrow(
      "spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'",
    );
    expect(await kubectl(cluster, await readPatch(namespace))).toMatchObject({ code: 0 });
    await runHelm(cluster, 'helm4', [...upgrade, ...onClaim]);
    expect(await strategyIn(namespace)).toEqual({ type: 'Recreate' });
  });
});

/** The arguments of the README's `kubectl patch deployment`. */
async function readPatch(namespace: string): Promise<string[]> {
  const readme = await readFile(join(bundledChart, 'README.md'), 'utf8');
  const [, patch = ''] = /patch deployment xerv --type=merge -p '(.*)'/.exec(readme) ?? [];
  return ['-n', namespace, 'patch', 'deployment', 'xerv', '--type=merge', '-p', patch];
}
