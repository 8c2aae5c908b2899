import steps from '../../../charts/xerv/files/next-steps.json' with { type: 'json' };
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import {
  allRequireApiKey,
  describeOpenForeignRoute,
  describeUnverified,
  judgeProtection,
  needsClasses,
  podTemplatesOf,
  type Surroundings,
  type XervPodSpec,
} from '../../facts/access/protection.ts';
import { listIngressClasses } from '../../facts/reads/ingress-classes.ts';
import type { ObjectState } from './object-states.ts';

/** Who may call the API of a release. */
export interface Callers {
  /** In a few words; undefined if nothing is known to protect it. */
  readonly protection?: string;
  readonly warning?: string;
}

export async function readSurroundings(
  api: ReadApi,
  objects: readonly ManifestObject[],
  current: CurrentObjects,
  signal?: AbortSignal,
): Promise<Surroundings> {
  if (!needsClasses(objects, current)) return { current };
  const classes = await listIngressClasses(api, signal);
  return { current, classes: classes.ok ? classes.value : undefined };
}

/** Returns the objects as the cluster has them. A deleted policy protects nothing. */
export const liveObjectsOf = (states: readonly ObjectState[]): ManifestObject[] =>
  states
    .filter(
      ({ object, live, state }) =>
        live || state === 'unknown' || object.kind !== 'AuthorizationPolicy',
    )
    .map(({ live, object }) => live ?? object);

/** @param pods those that run: after a failed rollout, they lack what their template has */
export function callersOf(
  objects: readonly ManifestObject[],
  pods: readonly XervPodSpec[] = [],
  surroundings: Surroundings = {},
): Callers {
  const protections = judgeProtection(objects, surroundings);
  const open = protections.filter(({ level }) => level === 'open');
  const unverified = protections.filter(({ level }) => level === 'unverified');
  const limits = [...new Set(protections.map(({ text }) => text))].join(', or ');
  const outside = limits && open.length + unverified.length === 0 ? `; from outside ${limits}` : '';

  const templates = podTemplatesOf(objects);
  if (allRequireApiKey([...templates, ...pods]))
    return { protection: `need the API key${outside}` };
  const protection = outside ? { protection: `need no key${outside}` } : {};
  if (allRequireApiKey(templates))
    return { ...protection, warning: 'Old pods still answer without the API key.' };

  if (open.some(({ isForeign }) => !isForeign)) return { warning: steps.open };
  if (open.length > 0)
    return {
      warning: `${open.map(describeOpenForeignRoute).join(' ')} Require an API key, or add a login.`,
    };
  return unverified.length > 0
    ? { warning: `${describeUnverified(unverified)} Test the address, or require an API key.` }
    : protection;
}

/** Says in a sentence who can call the API, for the end of a change. */
export function describeCallers(
  objects: readonly ManifestObject[],
  pods: readonly XervPodSpec[] = [],
  surroundings: Surroundings = {},
): string[] {
  const { protection, warning } = callersOf(objects, pods, surroundings);
  return [...(protection ? [`Callers ${protection}.`] : []), ...(warning ? [warning] : [])];
}
