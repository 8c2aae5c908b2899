import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { kubectl, type SharedCluster } from '../../support/cluster.ts';
import type { Workplace } from '../../support/on-cluster.ts';
import type { Slip } from '../../support/slips.ts';

/**
 * Creates the objects that a slip needs, and writes its values file.
 * @returns the file's path
 */
export async function prepareSlip(
  cluster: SharedCluster,
  { directory }: Workplace,
  { name, values, objects = [] }: Slip,
): Promise<string> {
  for (const object of objects) {
    const input = JSON.stringify(object);
    const { code, stderr } = await kubectl(cluster, ['apply', '-f', '-'], { input });
    if (code !== 0) throw new Error(stderr);
  }
  const file = join(directory, `${name}.yaml`);
  await writeFile(file, stringify(values));
  return file;
}

/**
 * Installs a release that works.
 * @returns the program's arguments for the upgrade that brings in the slip
 */
export async function upgradeWith(
  cluster: SharedCluster,
  place: Workplace,
  slip: Slip,
): Promise<string[]> {
  const { code, stdout, stderr } = await place.run(['install', '--yes']);
  if (code !== 0) throw new Error(stdout + stderr);
  const file = await prepareSlip(cluster, place, slip);
  const skips = slip.check ? [`--skip-check=${slip.check}=the node shall find it`] : [];
  return ['upgrade', '-f', file, ...skips, '--yes', '--output=json'];
}
