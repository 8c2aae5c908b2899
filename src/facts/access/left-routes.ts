import { ownLabels } from '../../base/labels.ts';
import { type CurrentObjects, stayingBehind } from '../../cluster/objects/current-objects.ts';
import { apiWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import { selectsPodsOf } from '../../cluster/objects/xerv-objects.ts';
import { getNode } from '../../values/tree.ts';
import { type Exposure, findExposures } from './exposures.ts';
import { mountsOf } from './mounts.ts';

/** Finds the objects that stay behind beside a manifest, and lead to its API from outside. */
export function findLeftRoutes(
  current: CurrentObjects | undefined,
  wanted: readonly ManifestObject[],
): Exposure[] {
  return routesAmong(current ? stayingBehind(current, wanted) : [], wanted);
}

/** Finds the routes to the API that someone else has made. */
export const findForeignRoutes = (
  { foreign = [] }: CurrentObjects,
  wanted: readonly ManifestObject[],
): Exposure[] => routesAmong(foreign, wanted);

function routesAmong(
  staying: readonly ManifestObject[],
  wanted: readonly ManifestObject[],
): Exposure[] {
  const services = [...wanted, ...staying].filter((object) => servesApi(object, wanted));
  const ports = services.flatMap((service) =>
    listAt(service, 'spec', 'ports').map((port) => ({
      name: service.metadata.name,
      port: Number(getNode(port, ['port'])),
    })),
  );
  return findExposures(staying).filter(
    (exposure) =>
      services.includes(exposure.object) ||
      ports.some((port) => mountsOf(exposure, port).length > 0),
  );
}

/** Returns a manifest's objects, and those that lead to its API although it lacks them. */
export const withLeftRoutes = (
  current: CurrentObjects | undefined,
  wanted: readonly ManifestObject[],
): ManifestObject[] => [...wanted, ...findLeftRoutes(current, wanted).map(({ object }) => object)];

export const describeLeftRoute = ({ text }: Exposure): string =>
  `${text} leads to the API from outside, although the values do not ask for it. helm does not remove it.`;

export const describeUnlisted = (kinds: readonly string[]): string =>
  `Could not list ${kinds.join(', ')}: whether the release has left such objects is unknown.`;

function servesApi(object: ManifestObject, wanted: readonly ManifestObject[]): boolean {
  if (object.kind !== 'Service' || object.metadata.labels[ownLabels.service] === 'metrics')
    return false;
  return apiWorkloadsOf(wanted).some((workload) => selectsPodsOf(object, workload.object));
}
