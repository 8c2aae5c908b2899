/** The stand-ins for add-ons: those of the playground, and those that only tests need. */
import {
  configMapObject,
  deployment,
  namespaceObject,
  webhookObject,
} from '../../scripts/control-plane/add-ons/objects.mjs';

export * from '../../scripts/control-plane/add-ons/objects.mjs';

export const daemonSet = (options: Parameters<typeof deployment>[0]) => {
  const { spec, ...rest } = deployment(options);
  const { replicas: _, ...others } = spec;
  return { ...rest, kind: 'DaemonSet', spec: others };
};

/** The webhook that `istioctl tag set` creates. */
export const istioTag = (tag: string, revision: string) =>
  webhookObject('Mutating', {
    name: `istio-revision-tag-${tag}`,
    labels: { 'istio.io/tag': tag, 'istio.io/rev': revision },
    clientConfig: { service: { namespace: 'istio-system', name: `istiod-${revision}` } },
    namespaceSelector: { matchLabels: { 'istio.io/rev': tag } },
  });

export function linkerd() {
  const namespace = 'linkerd';
  const proxy = { name: 'linkerd-proxy', image: 'cr.l5d.io/linkerd/proxy:edge-26.8.1' };
  const part = (component: string) =>
    deployment({
      namespace,
      name: `linkerd-${component}`,
      image: '',
      labels: { 'linkerd.io/control-plane-component': component },
      containers: [proxy, { name: component, image: 'cr.l5d.io/linkerd/controller:edge-26.8.1' }],
    });
  const values = [
    'clusterDomain: cluster.test',
    'cniEnabled: true',
    'proxy:',
    '  opaquePorts: 25,4222',
    '  defaultInboundPolicy: deny',
  ].join('\n');
  return [
    namespaceObject(namespace),
    ...['destination', 'identity', 'proxy-injector'].map(part),
    configMapObject(namespace, 'linkerd-config', { values }),
  ];
}

/** As its own manifests create it: without labels. */
export const vpa = () =>
  ['vpa-recommender', 'vpa-updater', 'vpa-admission-controller'].map((name) =>
    deployment({
      namespace: 'kube-system',
      name,
      image: `registry.k8s.io/autoscaling/${name}:1.7.1`,
    }),
  );
