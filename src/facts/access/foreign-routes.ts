import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { admitsEveryone } from '../../values/address-ranges.ts';
import { getNode } from '../../values/tree.ts';
import type { Exposure } from './exposures.ts';
import { findForeignRoutes } from './left-routes.ts';
import { knownAddresses, loginOf, podTemplatesOf } from './protection.ts';

/** Finds the routes to the API that are not the release's, and show neither a login nor known addresses. */
export function findOpenForeignRoutes(
  current: CurrentObjects | undefined,
  wanted: readonly ManifestObject[],
): Exposure[] {
  if (!current?.foreign) return [];
  const foreign = current.foreign
    .filter((object) => !getNode(object, ['metadata', 'deletionTimestamp']))
    .filter((object) => object.kind !== 'Service' || targetsApi(object, wanted));
  return findForeignRoutes({ ...current, foreign }, wanted).filter(
    (route) => !hasLogin(route) && !hasKnownAddresses(route),
  );
}

export const describeOpenForeignRoute = ({ text }: Exposure): string =>
  `${text} is not part of the release, and leads from outside to the API, which asks for no key.`;

/** A Service may select XERV's pods for another port, such as that of a login proxy. */
function targetsApi(service: ManifestObject, wanted: readonly ManifestObject[]): boolean {
  const apiPorts = podTemplatesOf(wanted)
    .flatMap((spec) => listAt(spec, 'containers'))
    .flatMap((container) => listAt(container, 'ports'))
    .filter((port) => textAt(port, 'name') === 'http')
    .map((port) => getNode(port, ['containerPort']));
  return listAt(service, 'spec', 'ports')
    .map((port) => getNode(port, ['targetPort']) ?? getNode(port, ['port']))
    .some((port) => port === 'http' || apiPorts.includes(port));
}

/** These filters of an HTTPRoute may ask for a login. Only a request shows whether they do. */
const loginFilters = ['ExternalAuth', 'ExtensionRef'];

function hasLogin(route: Exposure): boolean {
  const filters = listAt(route.object, 'spec', 'rules').flatMap((rule) => listAt(rule, 'filters'));
  return (
    loginOf(route) !== undefined ||
    filters.some((one) => loginFilters.includes(textAt(one, 'type')))
  );
}

/** With these annotations, ingress-nginx, HAProxy and the clouds' load balancers admit only certain addresses. */
const addressAnnotations =
  /\/((white|allow)list-source-range|allow-list|whitelist|inbound-cidrs|load-balancer-source-ranges)$/;

function hasKnownAddresses(route: Exposure): boolean {
  const annotated = Object.entries(route.object.metadata.annotations)
    .filter(([key]) => addressAnnotations.test(key))
    .flatMap(([, ranges]) => ranges.split(/[\s,]+/).filter(Boolean));
  return knownAddresses(route).length > 0 || (annotated.length > 0 && !admitsEveryone(annotated));
}
