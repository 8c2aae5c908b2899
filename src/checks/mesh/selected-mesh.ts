import type { Values } from '../../values/schema/index.ts';
import { orElse } from '../results.ts';
import type { Remedy } from '../types.ts';

export type Provider = 'istio' | 'linkerd';

/** The mesh that the values select. */
export function providerOf({ serviceMesh }: Values): Provider | undefined {
  return serviceMesh.enabled && serviceMesh.provider !== '' ? serviceMesh.provider : undefined;
}

/** Whether the pods use Istio's ambient mode, which has no sidecars. */
export function isAmbient(values: Values): boolean {
  return providerOf(values) === 'istio' && values.serviceMesh.istio.ambient.enabled;
}

export function isIstioInjected(values: Values): boolean {
  const { istio } = values.serviceMesh;
  return providerOf(values) === 'istio' && istio.injection.enabled && !istio.ambient.enabled;
}

export function isLinkerdInjected(values: Values): boolean {
  return providerOf(values) === 'linkerd' && values.serviceMesh.linkerd.injection.enabled;
}

/** Whether a mesh injects a proxy into the pods. */
export const isInjected = (values: Values): boolean =>
  isIstioInjected(values) || isLinkerdInjected(values);

/**
 * Whether Linkerd splits traffic with a canary. The chart ignores this for raft, whose members are
 * fixed.
 */
export function isSplit(values: Values): boolean {
  return (
    providerOf(values) === 'linkerd' &&
    values.serviceMesh.linkerd.trafficSplit.enabled &&
    values.dispatch.backend !== 'raft'
  );
}

export const withoutMesh: Remedy = {
  ...orElse('run without a mesh.'),
  changes: [{ path: ['serviceMesh', 'enabled'], value: false }],
};

/** The namespaces that the NetworkPolicy opens for a control plane, as in `xerv.network.meshNamespaces`. */
export function allowedMeshNamespaces(
  { networkPolicy }: Values,
  provider: Provider,
): readonly string[] {
  if (networkPolicy.mesh.namespaces.length > 0) return networkPolicy.mesh.namespaces;
  return provider === 'istio' ? ['istio-system'] : ['linkerd', 'linkerd-viz'];
}
