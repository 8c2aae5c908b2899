import steps from '../../../charts/xerv/files/next-steps.json' with { type: 'json' };
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { findExposures } from '../../facts/access/exposures.ts';
import {
  describeOpenForeignRoute,
  findOpenForeignRoutes,
} from '../../facts/access/foreign-routes.ts';
import {
  allRequireApiKey,
  knownAddresses,
  loginOf,
  podTemplatesOf,
  type XervPodSpec,
} from '../../facts/access/protection.ts';

/** Who may call the API of a release. */
export interface Callers {
  /** In a few words; undefined if nothing is known to protect it. */
  readonly protection?: string;
  readonly warning?: string;
}

/**
 * @param pods those that run: after a failed rollout, they lack what their template has
 * @param current holds the routes that are not the release's
 */
export function callersOf(
  objects: readonly ManifestObject[],
  pods: readonly XervPodSpec[] = [],
  current?: CurrentObjects,
): Callers {
  // Istio may guard the pods, whichever route leads to them.
  const hasPolicy = objects.some(({ kind }) => kind === 'AuthorizationPolicy');
  const foreign = hasPolicy ? [] : findOpenForeignRoutes(current, objects);
  const exposures = findExposures(objects);
  const open = exposures.filter((one) => knownAddresses(one).length === 0);
  const ranges =
    open.length + foreign.length === 0 ? exposures.flatMap(knownAddresses).join(', ') : '';
  const templates = podTemplatesOf(objects);
  if (allRequireApiKey([...templates, ...pods]))
    return { protection: `need the API key${ranges && `; from outside only ${ranges}`}` };
  const protection = ranges ? { protection: `need no key; from outside only ${ranges}` } : {};
  if (allRequireApiKey(templates))
    return { ...protection, warning: 'Old pods still answer without the API key.' };
  if (foreign.length > 0 && open.every(loginOf))
    return {
      warning: `${foreign.map(describeOpenForeignRoute).join(' ')} Require an API key, or add a login.`,
    };
  if (open.length === 0) return protection;
  return {
    warning: open.every(loginOf)
      ? 'Only the Ingress’s annotation protects the API: test that it asks for a login.'
      : steps.open,
  };
}

/** Says in a sentence who can call the API, for the end of a change. */
export function describeCallers(
  objects: readonly ManifestObject[],
  pods: readonly XervPodSpec[] = [],
): string[] {
  const { protection, warning } = callersOf(objects, pods);
  return [...(protection ? [`Callers ${protection}.`] : []), ...(warning ? [warning] : [])];
}
