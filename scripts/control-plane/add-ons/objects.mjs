// The objects that add-ons install, as far as the checks read them. The tests and the playground
// share these stand-ins.

/** @typedef {Readonly<Record<string, string>>} Labels */

/**
 * @param {string} name
 * @param {Labels} [labels]
 * @param {Labels} [annotations]
 */
export const namespaceObject = (name, labels = {}, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels, annotations },
});

/**
 * @param {{namespace: string, name: string, image: string, labels?: Labels,
 *   containers?: readonly object[]}} options
 */
export function deployment({
  namespace,
  name,
  image,
  labels = {},
  containers = [{ name: 'main', image }],
}) {
  const selector = { test: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace, name, labels },
    spec: {
      replicas: 1,
      selector: { matchLabels: selector },
      template: { metadata: { labels: selector }, spec: { containers } },
    },
  };
}

/**
 * @param {string} namespace
 * @param {string} name
 * @param {Readonly<Record<string, string>>} data
 */
export const configMapObject = (namespace, name, data) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace, name },
  data,
});

/**
 * A Service in front of the pods of `deployment`.
 * @param {string} namespace
 * @param {string} name
 * @param {number} port
 */
export const serviceObject = (namespace, name, port, portName = 'main') => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace, name },
  spec: { selector: { test: name }, ports: [{ name: portName, port }] },
});

export const podRule = {
  apiGroups: [''],
  apiVersions: ['v1'],
  operations: ['CREATE'],
  resources: ['pods'],
};

/**
 * @param {'Mutating' | 'Validating'} kind
 * @param {{name: string, labels?: Labels, clientConfig: object, namespaceSelector?: object,
 *   rules?: readonly object[], failurePolicy?: 'Fail' | 'Ignore',
 *   matchConditions?: readonly object[]}} options
 */
export const webhookObject = (
  kind,
  {
    name,
    labels = {},
    clientConfig,
    namespaceSelector = {},
    rules = [podRule],
    failurePolicy = 'Ignore',
    matchConditions = [],
  },
) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: `${kind}WebhookConfiguration`,
  metadata: { name, labels },
  webhooks: [
    {
      name: `${name}.example.com`,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy,
      clientConfig,
      namespaceSelector,
      rules,
      ...(matchConditions.length > 0 ? { matchConditions } : {}),
    },
  ],
});

/** istiod of a revision with its mesh configuration and its injector. */
export function istio({ revision = 'default', version = '1.30.4', mesh = '' } = {}) {
  const suffix = revision === 'default' ? '' : `-${revision}`;
  const namespace = 'istio-system';
  const labels = { app: 'istiod', 'istio.io/rev': revision };
  const service = { namespace, name: `istiod${suffix}`, path: '/inject' };
  return [
    namespaceObject(namespace),
    deployment({
      namespace,
      name: `istiod${suffix}`,
      image: `docker.io/istio/pilot:${version}`,
      labels,
    }),
    serviceObject(namespace, `istiod${suffix}`, 443),
    configMapObject(namespace, `istio${suffix}`, { mesh }),
    webhookObject('Mutating', {
      name: `istio-sidecar-injector${suffix}`,
      labels,
      clientConfig: { service },
      namespaceSelector:
        revision === 'default'
          ? { matchLabels: { 'istio-injection': 'enabled' } }
          : { matchLabels: { 'istio.io/rev': revision } },
    }),
  ];
}

export function keda() {
  const namespace = 'keda';
  const names = ['keda-operator', 'keda-operator-metrics-apiserver', 'keda-admission-webhooks'];
  return [
    namespaceObject(namespace),
    ...names.map((name) =>
      deployment({
        namespace,
        name,
        image: `ghcr.io/kedacore/keda:2.20.2`,
        labels: { 'app.kubernetes.io/name': name },
      }),
    ),
  ];
}

/**
 * A CRD whose objects may have any fields.
 * @param {string} group
 * @param {string} kind
 */
export const openCrd = (
  group,
  kind,
  {
    plural = `${kind.toLowerCase()}s`,
    version = 'v1',
    scope = 'Namespaced',
    hasStatus = false,
  } = {},
) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope,
    names: { kind, plural },
    versions: [
      {
        name: version,
        served: true,
        storage: true,
        ...(hasStatus && { subresources: { status: {} } }),
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
});

export const prometheusKind = openCrd('monitoring.coreos.com', 'Prometheus', {
  plural: 'prometheuses',
});

/** kube-prometheus-stack under the release name `kps`, with its Grafana. */
export function kubePrometheusStack() {
  const namespace = 'monitoring';
  const selected = { matchLabels: { release: 'kps' } };
  return [
    namespaceObject(namespace),
    deployment({
      namespace,
      name: 'kps-operator',
      image: 'quay.io/prometheus-operator/prometheus-operator:v0.93.1',
      labels: { 'app.kubernetes.io/component': 'prometheus-operator' },
    }),
    serviceObject(namespace, 'prometheus-operated', 9090, 'web'),
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'Prometheus',
      metadata: { namespace, name: 'kps' },
      spec: {
        serviceMonitorSelector: selected,
        serviceMonitorNamespaceSelector: {},
        ruleSelector: {
          matchExpressions: [{ key: 'release', operator: 'In', values: ['kps', 'other'] }],
        },
      },
    },
    deployment({
      namespace,
      name: 'kps-grafana',
      image: '',
      labels: { 'app.kubernetes.io/name': 'grafana' },
      containers: [
        {
          name: 'grafana-sc-dashboard',
          image: 'quay.io/kiwigrid/k8s-sidecar:2.10.1',
          env: [
            { name: 'LABEL', value: 'grafana_dashboard' },
            { name: 'LABEL_VALUE', value: '1' },
            { name: 'FOLDER', value: '/tmp/dashboards' },
            { name: 'NAMESPACE', value: 'ALL' },
          ],
        },
        {
          name: 'grafana-sc-datasources',
          image: 'quay.io/kiwigrid/k8s-sidecar:2.10.1',
          env: [{ name: 'LABEL', value: 'grafana_datasource' }],
        },
        { name: 'grafana', image: 'docker.io/grafana/grafana:13.2.0' },
      ],
    }),
  ];
}

/**
 * A Deployment of one pod, and a Service in front of it.
 * @param {string} namespace
 * @param {string} name
 * @param {number} port
 */
export const served = (namespace, name, port) => [
  deployment({ namespace, name, image: `${name}:1` }),
  serviceObject(namespace, name, port),
];

/**
 * An APIService whose Service leads to a server on this machine.
 * @param {string} group
 * @param {string} service as `namespace/name`
 * @param {number} port
 */
export const aggregatedApi = (group, service, port) => {
  const [namespace = '', name = ''] = service.split('/');
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace, name },
      spec: { type: 'ExternalName', externalName: 'localhost', ports: [{ port }] },
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: `v1beta1.${group}` },
      spec: {
        group,
        version: 'v1beta1',
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { namespace, name, port },
      },
    },
  ];
};
