import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import { getNode } from '../../values/tree.ts';
import { apiPortsOf, type Exposure } from './exposures.ts';
import { findForeignRoutes } from './left-routes.ts';

/** Finds the routes to the API's port that are not the release's. */
export function findForeignExposures(
  current: CurrentObjects | undefined,
  wanted: readonly ManifestObject[],
): Exposure[] {
  if (!current?.foreign) return [];
  const foreign = current.foreign
    .filter((object) => !getNode(object, ['metadata', 'deletionTimestamp']))
    .filter((object) => object.kind !== 'Service' || targetsApi(object, wanted));
  return findForeignRoutes({ ...current, foreign }, wanted);
}

/** A Service may select XERV's pods for another port, such as that of a login proxy. */
function targetsApi(service: ManifestObject, wanted: readonly ManifestObject[]): boolean {
  return listAt(service, 'spec', 'ports')
    .map((port) => getNode(port, ['targetPort']) ?? getNode(port, ['port']))
    .some((port) => port === 'http' || apiPortsOf(wanted).includes(String(port)));
}
