import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from './cache.mjs';
import { ensureAddOns } from './control-plane/add-ons/install.mjs';
import { withLock } from './control-plane/lock.mjs';
import { readControlPlane, stopControlPlane } from './control-plane/playground.mjs';
import { say } from './setup.mjs';

/** The folder of the playground's state and kubeconfig. @param {string} cache */
const playgroundIn = (cache) => join(cache, 'playground');
/** Keeps the wizard's saved sessions apart from those for the user's own clusters. @param {string} cache */
const sessionsIn = (cache) => join(cache, 'playground-state');

/**
 * Starts the playground unless it runs: 6 nodes in 3 zones, the StorageClasses standard (default)
 * and fast-ssd, and simulated add-ons. Never reads the user's own kubeconfig.
 * @param {{programs: string, helm4: string, kubectl: string}} tools
 * @param {(line: string) => void} log
 * @param {{cache?: string, detached?: boolean}} [options] detached: it outlives this process
 * @returns {Promise<Record<string, string>>} the variables that lead kubectl and the program there
 */
export async function bringUpPlayground(
  tools,
  log,
  { cache = cacheDirectory(), detached = true } = {},
) {
  const directory = playgroundIn(cache);
  const start = async () => {
    log('Starting the playground: a real Kubernetes API with 6 simulated nodes');
    const { startControlPlane } = await import('./control-plane/start.mjs');
    return startControlPlane({
      programs: tools.programs,
      directory,
      profile: 'playground',
      name: 'playground',
      nodes: { count: 6, zones: 3 },
      detached,
    });
  };
  // Two runs at the same time must not start two playgrounds.
  const { kubeconfig } = await withLock(`${directory}.lock`, async () => {
    const running = (await readControlPlane(directory)) ?? (await start());
    await ensureAddOns(directory, log);
    return running;
  });
  return {
    KUBECONFIG: kubeconfig,
    // Printed commands then name the playground's kubeconfig, and ours begin with `npm start`.
    XERV_DEPLOY_KUBECONFIG: kubeconfig,
    // The folder of the values file. --values-out would replace the edits that people try.
    XERV_PLAYGROUND: directory,
    XERV_DEPLOY_HELM: tools.helm4,
    XERV_DEPLOY_KUBECTL: tools.kubectl,
    XDG_STATE_HOME: sessionsIn(cache),
  };
}

/**
 * Stops the playground and removes its files.
 * @returns {Promise<number>} an exit code
 */
export async function stopPlayground() {
  const cache = cacheDirectory();
  const directory = playgroundIn(cache);
  const wasRunning = (await readControlPlane(directory)) !== undefined;
  await stopControlPlane(directory);
  await rm(sessionsIn(cache), { recursive: true, force: true });
  say(wasRunning ? 'The playground has stopped.' : 'No playground is running.');
  return 0;
}
