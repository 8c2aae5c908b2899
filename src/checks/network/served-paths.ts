import { unique } from '../../base/text.ts';
import { findClass, ingressClassOf } from '../../cluster/objects/ingress-class.ts';
import { type Exposure, findApi, findExposures } from '../../facts/access/exposures.ts';
import { type Mount, mountsOf } from '../../facts/access/mounts.ts';
import { ingressClasses } from '../../facts/reads/ingress-classes.ts';
import { pass, skip, warn } from '../results.ts';
import type { Check } from '../types.ts';

const stripping: { readonly [kind in Exposure['kind']]?: string } = {
  Ingress:
    'Or let the controller strip the prefix, with its rewrite annotation or a Traefik middleware in ingress.annotations.',
  HTTPRoute:
    'Or strip the prefix with a filter in httpRoute.filters: URLRewrite, with replacePrefixMatch /.',
  VirtualService: 'Or strip the prefix: match it with a trailing slash, and set rewrite.uri to /.',
};

export const servedPathsCheck: Check = {
  id: 'XV-721',
  category: 'network',
  title: 'XERV serves the published paths',
  why: 'XERV serves its API at /api/v1 and has no setting for a prefix. A controller passes on a path such as /xerv unchanged, unless a rewrite strips it. XERV then answers every request with 404.',
  fix: 'Give XERV a host of its own with the path /, or let the controller strip the prefix.',
  reads:
    'the paths and rewrites of the release’s Ingresses, HTTPRoutes and VirtualServices; the IngressClasses',
  applies: ({ objects }) =>
    findExposures(objects).some((one) => mountsOf(one, findApi(objects)).length > 0),
  run: async ({ objects }, cluster) => {
    const exposures = findExposures(objects);
    const hasIngress = exposures.some(({ kind }) => kind === 'Ingress');
    const classes = hasIngress ? await cluster.hint(ingressClasses) : [];
    const mounts = exposures.flatMap((exposure) => {
      const controller = findClass(classes ?? [], ingressClassOf(exposure.object))?.controller;
      return mountsOf(exposure, findApi(objects), controller).map((one) => ({ ...one, exposure }));
    });
    const lost = mounts.filter(({ reaches }) => reaches === 'nothing');
    if (lost.length > 0)
      return warn(`XERV would answer 404 at ${placesOf(lost)}: it serves only /api/v1.`, {
        evidence: unique(
          lost.map(({ exposure, path }) => `${exposure.text}: nothing leads ${path} to /api/v1`),
        ),
        remedies: unique([
          'Give XERV a host of its own, with the path prefix / and no rewrite.',
          ...lost.flatMap(({ exposure }) => stripping[exposure.kind] ?? []),
        ]).map((text) => ({ text })),
      });
    const unclear = mounts.filter(({ reaches }) => reaches === 'unknown');
    return unclear.length > 0
      ? skip(`Whether the controller leads ${placesOf(unclear)} to /api/v1 was not checked.`)
      : pass('Every path leads to its API.');
  },
};

const placesOf = (mounts: readonly Mount[]): string =>
  unique(mounts.map(({ host, path }) => host + path)).join(', ');
