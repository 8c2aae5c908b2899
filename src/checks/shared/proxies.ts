interface Marks {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** How a pod or its template asks for each mesh's proxy. In Istio's ambient mode, it asks for none. */
export const asksForProxy = {
  'istio-proxy': ({ labels }: Marks) => labels['sidecar.istio.io/inject'] === 'true',
  'linkerd-proxy': ({ annotations }: Marks) =>
    ['enabled', 'ingress'].includes(annotations['linkerd.io/inject'] ?? ''),
};

/**
 * Whether a pod that asks for the proxy should get it. Asking alone proves nothing, because teams
 * share labels between clusters with and without a mesh.
 * @param provider the mesh that the values select, or `none`; undefined without helm's record
 * @param isInUse whether a pod has the proxy
 */
export const isProxyExpected = (
  proxy: string,
  provider: string | undefined,
  isInUse: boolean,
): boolean => isInUse || provider === undefined || proxy === `${provider}-proxy`;
