import { MissingGo } from '../programs/go.mjs';
import { ensureTestedPrograms } from '../programs/programs.mjs';

/**
 * @typedef {{kind: 'ready', programs: string}} Ready
 * @typedef {{kind: 'unusable', reason: string}} Unusable
 */

/**
 * The programs of a control plane: etcd, kube-apiserver, kube-controller-manager, kube-scheduler.
 * The first call installs them into the cache folder.
 * @param {Parameters<typeof ensureTestedPrograms>[0]} options
 * @returns {Promise<Ready | Unusable>} programs: their folder; unusable: what the user has to
 *   install first
 */
export async function ensureControlPlane(options) {
  try {
    return { kind: 'ready', programs: await ensureTestedPrograms(options) };
  } catch (error) {
    if (error instanceof MissingGo) return { kind: 'unusable', reason: error.message };
    throw error;
  }
}
