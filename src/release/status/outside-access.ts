import { idOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { findXervExposures } from '../../facts/access/exposures.ts';
import { allRequireApiKey } from '../../facts/access/protection.ts';
import type { Addresses } from '../addresses/read-addresses.ts';
import { isPodReady, type Snapshot } from '../rollout/snapshot.ts';
import { podsOf, runningSpecs } from './status-pods.ts';

/** How callers outside the cluster reach the API. */
export interface OutsideAccess {
  /** Each is followed by `/api/v1`. A wildcard host keeps its `*`. */
  readonly urls: readonly string[];
  /** The objects that expose the API, but whose address is not known. */
  readonly withoutAddress: readonly string[];
  /** Whether every running pod requires the API key. */
  readonly requiresApiKey: boolean;
  readonly hasReadyPod: boolean;
}

/** @returns undefined if nothing exposes the API */
export function outsideAccessOf(
  objects: readonly ManifestObject[],
  namespace: string,
  addresses: Addresses,
  snapshot: Snapshot,
): OutsideAccess | undefined {
  const routes = findXervExposures(objects).map(({ object, text }) => ({
    text,
    urls: addresses.get(idOf(object, namespace))?.served ?? [],
  }));
  if (routes.length === 0) return undefined;
  return {
    urls: [...new Set(routes.flatMap(({ urls }) => urls))],
    withoutAddress: routes.filter(({ urls }) => urls.length === 0).map(({ text }) => text),
    requiresApiKey: allRequireApiKey(runningSpecs(snapshot)),
    hasReadyPod: podsOf(snapshot).some(isPodReady),
  };
}
