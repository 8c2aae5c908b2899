import { MissingGo } from '../programs/go.mjs';
import { ensurePrograms } from '../programs/programs.mjs';

/**
 * @typedef {{kind: 'ready', programs: string}} Ready
 * @typedef {{kind: 'unusable', reason: string}} Unusable
 */

/**
 * The programs of a control plane: etcd, kube-apiserver, kube-controller-manager, kube-scheduler.
 * The first call installs them into the cache folder.
 * @param {Parameters<typeof ensurePrograms>[1]} options
 * @returns {Promise<Ready | Unusable>} programs: their folder; unusable: what the user has to
 *   install first
 */
export async function ensureControlPlane(options) {
  try {
    return { kind: 'ready', programs: await ensurePrograms('playground', options) };
  } catch (error) {
    if (error instanceof MissingGo) return { kind: 'unusable', reason: error.message };
    throw error;
  }
}
