import { readdir } from 'node:fs/promises';
import { applyCrds } from '../../scripts/control-plane/crds.mjs';
import { clientOf, type SharedCluster } from './cluster.ts';

/**
 * Makes the kinds of every add-on known to a control plane. Nothing works on their objects: the
 * add-ons themselves are not there.
 */
export async function installCrds(cluster: SharedCluster): Promise<void> {
  const { crdsDirectory } = cluster;
  await applyCrds(await clientOf(cluster), crdsDirectory, await readdir(crdsDirectory));
}
