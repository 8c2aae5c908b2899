import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { requiresApiKey, xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import { admitsEveryone } from '../../values/address-ranges.ts';
import type { Exposure } from './exposures.ts';

/** What protects the API. It is read from the objects, because values can promise what no object does. */

export type XervPodSpec = Parameters<typeof requiresApiKey>[0];

export const runsXerv = (spec: XervPodSpec): boolean => xervContainerOf(spec) !== undefined;

/** Whether there is a pod of XERV, and each asks for the API key. */
export function allRequireApiKey(specs: readonly XervPodSpec[]): boolean {
  const own = specs.filter(runsXerv);
  return own.length > 0 && own.every(requiresApiKey);
}

export const podTemplatesOf = (objects: readonly ManifestObject[]): readonly XervPodSpec[] =>
  workloadsOf(objects).map(({ object }) => object.spec.template?.spec);

export const hasApiKey = (objects: readonly ManifestObject[]): boolean =>
  allRequireApiKey(podTemplatesOf(objects));

/** The only addresses that a load balancer lets in; empty if it lets everyone in. */
export function knownAddresses({ object }: Exposure): readonly string[] {
  const ranges = listAt(object, 'spec', 'loadBalancerSourceRanges').map(String);
  return textAt(object, 'spec', 'type') === 'LoadBalancer' && !admitsEveryone(ranges) ? ranges : [];
}

/**
 * Annotations that make ingress controllers authenticate callers. Sources: the pages on
 * authentication of ingress-nginx, Traefik, HAProxy, the AWS load balancer controller and Kong.
 */
const loginAnnotations =
  /^(nginx\.ingress\.kubernetes\.io\/auth-(url|type|secret|tls-secret)|traefik\.ingress\.kubernetes\.io\/router\.middlewares|haproxy(-ingress)?\.(org|github\.io)\/auth-.*|alb\.ingress\.kubernetes\.io\/auth-type|konghq\.com\/plugins)$/;

/** The annotation of an Ingress that may ask for a login. Only a request shows whether it does. */
export function loginAnnotation(annotations: Readonly<Record<string, unknown>>) {
  return Object.keys(annotations).find(
    (key) => loginAnnotations.test(key) && !['', 'none'].includes(String(annotations[key])),
  );
}

export const loginOf = ({ kind, object }: Exposure): string | undefined =>
  kind === 'Ingress' ? loginAnnotation(object.metadata.annotations) : undefined;
