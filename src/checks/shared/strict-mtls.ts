// The clients that Istio's STRICT mTLS refuses. XV-505, the outcome and `status` share this rule.

import * as z from 'zod/mini';
import { mapOf, objectMetadata, optionalText } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { Exposure } from '../../facts/access/exposures.ts';

/** The first mode that is set, given the port's and then the pod's. Undefined if the mesh decides. */
export const effectiveMode = (...modes: (string | null | undefined)[]): string | undefined =>
  modes.find((mode) => mode && mode !== 'UNSET') ?? undefined;

const mtls = z.nullish(z.looseObject({ mode: optionalText }));
export const peerAuthentication = z.looseObject({
  spec: z.nullish(
    z.looseObject({
      selector: z.nullish(z.looseObject({ matchLabels: mapOf(z.string()) })),
      mtls,
      portLevelMtls: z.nullish(z.record(z.string(), mtls)),
    }),
  ),
});
type PeerAuthentication = z.infer<typeof peerAuthentication>;
const livePolicy = z.extend(peerAuthentication, { metadata: objectMetadata });

export const listPeerAuthentications = (api: ReadApi, namespace: string, signal?: AbortSignal) =>
  api.list(
    `/apis/security.istio.io/v1/namespaces/${encodeURIComponent(namespace)}/peerauthentications`,
    livePolicy,
    signal,
  );

export const portMode = (
  { spec }: PeerAuthentication,
  port: number | undefined,
): string | undefined => effectiveMode(spec?.portLevelMtls?.[String(port)]?.mode, spec?.mtls?.mode);

/** The mode for a port of the pods with these labels. A policy that selects them wins over one for all pods. */
export function modeForPods(
  policies: readonly PeerAuthentication[],
  labels: Readonly<Record<string, string>>,
  port: number | undefined,
): string | undefined {
  const selectorOf = ({ spec }: PeerAuthentication) =>
    Object.entries(spec?.selector?.matchLabels ?? {});
  const modes = policies
    .filter((policy) => selectorOf(policy).every(([key, value]) => labels[key] === value))
    .sort((one, other) => selectorOf(other).length - selectorOf(one).length)
    .map((policy) => portMode(policy, port));
  return effectiveMode(...modes);
}

/** Only Istio's own controllers are known to be in the mesh. */
export const isIstioController = (controller: string | null | undefined): boolean =>
  controller?.startsWith('istio.io/') ?? false;

/** A VirtualService has no entry, because its gateway is always in the mesh. */
export const strictRefusals = {
  Service: 'Istio refuses every client outside the mesh.',
  Ingress: 'Istio refuses requests from the ingress controller unless it is in the mesh.',
  HTTPRoute: 'Istio refuses requests from the gateway unless it is in the mesh.',
} satisfies Partial<Record<Exposure['kind'], string>>;

/** The subject of a finding that STRICT mTLS refuses outside callers. */
export const strictMtls = 'strictMtls';
