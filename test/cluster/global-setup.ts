import { mkdtemp, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { ensureCrds } from '../../scripts/control-plane/collect-crds.mjs';
import { ensureControlPlane } from '../../scripts/control-plane/programs.mjs';
import { startControlPlane } from '../../scripts/control-plane/start.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import type { SharedCluster, SkippedCluster } from '../support/cluster.ts';

/**
 * Starts a control plane for one vitest project. `cluster` has the CRDs of every add-on. `terminal`
 * has none, because the wizard asks more questions if they are installed.
 */
export default async function setUp(project: TestProject): Promise<() => Promise<void>> {
  const { provided, stop } = await start({ hasCrds: project.name === 'cluster' });
  project.provide('cluster', provided);
  return stop;
}

interface Started {
  readonly provided: SharedCluster | SkippedCluster;
  readonly stop: () => Promise<void>;
}

/** @throws in CI, where Go is required */
async function start({ hasCrds }: { hasCrds: boolean }): Promise<Started> {
  const log = (message: string) => console.log(message);
  const options = { cacheDirectory: cacheDirectory(), log };
  const found = await ensureControlPlane(options);
  if (found.kind === 'unusable') {
    if (process.env.CI) throw new Error(found.reason);
    log(`Tests that need the control plane are skipped: ${found.reason}`);
    return { provided: { kind: 'skipped', reason: found.reason }, stop: async () => {} };
  }
  const context = 'test-cluster';
  const { programs } = found;
  const directory = await mkdtemp(join(tmpdir(), 'xerv-cluster-'));
  const [tools, crdsDirectory] = await Promise.all([ensureTools({ log }), ensureCrds(options)]);
  const nodes = { count: 6, zones: 3 };
  const crds = hasCrds ? await readdir(crdsDirectory) : [];
  const cluster = await startControlPlane({
    programs,
    directory,
    name: context,
    nodes,
    crds,
    crdsDirectory,
  });
  return {
    provided: {
      kind: 'running',
      server: cluster.server,
      context,
      tools,
      programs,
      crdsDirectory,
      kubeconfigs: {
        admin: cluster.kubeconfigFor('admin'),
        viewer: cluster.kubeconfigFor('viewer'),
        editor: cluster.kubeconfigFor('editor'),
        nobody: cluster.kubeconfigFor('nobody'),
        expired: cluster.kubeconfigFor('expired'),
      },
    },
    stop: () => cluster.stop(),
  };
}
