// The clients that Istio's STRICT mTLS refuses. XV-505, the outcome and `status` share this rule.

import type { Exposure } from '../../facts/access/exposures.ts';

/** The first mode that is set, given the port's and then the pod's. Undefined if the mesh decides. */
export const effectiveMode = (...modes: (string | null | undefined)[]): string | undefined =>
  modes.find((mode) => mode && mode !== 'UNSET') ?? undefined;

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
