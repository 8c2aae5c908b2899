import type { TestProject } from 'vitest/node';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { ensureControlPlane } from '../../scripts/control-plane/programs.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import { ensureCrateServer } from './support/crate-server.ts';
import {
  ensureNodePrograms,
  findMissingPrograms,
  findUnmetPrecondition,
} from './support/programs.ts';
import { startRealCluster } from './support/real-cluster.ts';

/** One for each raft member. */
const nodes = 3;

/**
 * Starts one cluster for all tests in this folder. If it cannot run, they are skipped with the
 * reason.
 * @throws in CI, if the set-up fails on a machine that supports real nodes
 */
export default async function setUp(project: TestProject): Promise<(() => Promise<void>) | void> {
  const log = (line: string) => console.log(line);
  const skip = (reason: string) => {
    log(`Tests with real containers are skipped: ${reason}`);
    project.provide('cluster', { kind: 'skipped', reason });
  };
  const unmet = await findUnmetPrecondition();
  if (unmet) return skip(unmet);
  try {
    const missing = await findMissingPrograms();
    if (missing) throw new Error(missing);
    const [controlPlane, nodePrograms, tools] = await Promise.all([
      ensureControlPlane({ cacheDirectory: cacheDirectory(), log }),
      ensureNodePrograms(log),
      ensureTools({ log }),
      // Before the cluster starts, which would only take CPU time from the build.
      ensureCrateServer(log),
    ]);
    if (controlPlane.kind === 'unusable') throw new Error(controlPlane.reason);
    const { programs } = controlPlane;
    const { cluster, stop } = await startRealCluster({ programs, nodePrograms, tools, nodes });
    project.provide('cluster', cluster);
    return stop;
  } catch (error) {
    if (process.env.CI) throw error;
    const [reason = '', ...logs] = (error as Error).message.split('\n');
    for (const line of logs) log(line);
    return skip(reason);
  }
}
