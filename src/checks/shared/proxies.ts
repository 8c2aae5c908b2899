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
