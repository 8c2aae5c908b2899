// Which value of the chart makes which field. test/chart/value-table.slow.test.ts proves the rows with helm.
//
// A row is `field: value`, and the longest field that matches counts.
// - `#` is the index of a list item, and `*` is the key of a map. The value gets the same one.
// - An item that the chart adds to a list goes by its name, as in `env.RUST_LOG`.
// - `+` says that the chart passes the value on unchanged, so the rest of the field is part of it.
// - `a|b` is `a` if the user has set it, and otherwise `b`. An empty value says that no value makes the field.
// - `$backend` is the pod's backend, such as `redis`.

export type Rows = Readonly<Record<string, string>>;

/** Rows for values that have the name of their field. */
const sameName = (field: string, value: string, names: string): Rows =>
  Object.fromEntries(names.split(' ').map((name) => [field + name, `${value}${name}+`]));

const variables = (section: string, values: Rows): Rows =>
  Object.fromEntries(Object.entries(values).map(([name, key]) => [`env.${name}`, section + key]));

const metadata = (labels: string, annotations: string): Rows => ({
  'metadata.labels.*': `${labels}.*|commonLabels.*|`,
  'metadata.annotations.*': `${annotations}.*|commonAnnotations.*|`,
});

const bundled = 'dispatch.$backend.bundled';
const canary = 'serviceMesh.linkerd.trafficSplit.canary';
export const canaryImage = `${canary}.image`;
const name = 'fullnameOverride|nameOverride|';
const nameLabel = { 'metadata.labels.app\\.kubernetes\\.io/name': 'nameOverride|' };
const url = `${bundled}.enabled|dispatch.$backend.existingSecret|dispatch.$backend.url`;
const password = { 'env.BUNDLED_PASSWORD': `${bundled}.existingSecret|${bundled}` };
const hook = 'lifecycle.postStart.exec.command';
const xervImage = { image: 'image', imagePullPolicy: 'image.pullPolicy' };
const ports = {
  'ports.http': 'server.apiPort',
  'ports.grpc': 'server.grpcPort',
  'ports.metrics': 'metrics.port',
  'ports.#': 'extraPorts.#+',
};

const everyPod = {
  ...nameLabel,
  'metadata.labels.*': 'commonLabels.*|',
  'spec.imagePullSecrets.#': 'imagePullSecrets.#+|global.imagePullSecrets|imagePullSecrets',
  ...sameName('spec.', '', 'nodeSelector tolerations'),
  'spec.affinity': 'affinity+',
};

const asXerv = {
  'metadata.labels.istio\\.io/rev': 'serviceMesh.istio.injection.revision',
  'spec.serviceAccountName': `serviceAccount.name|${name}serviceAccount`,
  'spec.securityContext': 'podSecurityContext+',
};

/** The fields of pods. */
export const podRows = {
  xerv: {
    ...everyPod,
    ...asXerv,
    'metadata.labels.*': 'podLabels.*|commonLabels.*|',
    'metadata.annotations.*': 'podAnnotations.*|',
    'metadata.annotations.prometheus\\.io/port': 'metrics.port',
    'metadata.annotations.prometheus\\.io/path': 'metrics.path',
    'spec.automountServiceAccountToken': 'serviceAccount.automount',
    ...sameName('spec.', '', 'affinity topologySpreadConstraints priorityClassName schedulerName'),
    ...sameName('spec.', '', 'dnsPolicy dnsConfig hostAliases runtimeClassName initContainers'),
    'spec.terminationGracePeriodSeconds': 'terminationGracePeriodSeconds',
    'spec.affinity.podAntiAffinity': 'affinity.podAntiAffinity+|podAntiAffinity',
    'spec.containers.#': 'extraContainers.#+',
    'spec.volumes.#': 'extraVolumes.#+',
    'spec.volumes.data': 'persistence.existingClaim|persistence',
    'spec.volumes.pipeline': 'pipeline.existingSecret',
    'spec.volumes.pipeline.secret.items': 'pipeline.existingSecretKey',
    'spec.volumes.config': '',
    'spec.volumes.state': '',
    'spec.volumes.tmp': '',
  },
  raft: { 'spec.volumes.data': 'storage' },
  scratch: { 'spec.volumes.data': '' },
  bundled: {
    ...everyPod,
    'spec.priorityClassName': 'priorityClassName',
  },
  test: { ...everyPod, ...asXerv, 'metadata.annotations.*': 'commonAnnotations.*|' },
} satisfies Record<string, Rows>;

/** The fields of the chart's own containers. The empty field is the container itself. */
export const containerRows = {
  xerv: {
    ...xervImage,
    ...ports,
    ...sameName('', '', 'command args resources securityContext lifecycle'),
    ...sameName('', '', 'startupProbe livenessProbe readinessProbe'),
    'lifecycle.postStart': 'lifecycle.postStart+|pipeline.existingSecret|lifecycle.postStart+',
    // The hook that loads a pipeline puts its own arguments first, so the indexes differ.
    [hook]: `${hook}|pipeline.existingSecret|${hook}`,
    'lifecycle.preStop': 'lifecycle.preStop+|shutdownDelaySeconds',
    'ports.#.containerPort': 'extraPorts.#.targetPort|extraPorts.#.port',
    envFrom: 'extraEnvFrom+',
    'volumeMounts.#': 'extraVolumeMounts.#+',
    'volumeMounts./etc/xerv-pipeline\\.yaml': 'pipeline.existingSecret',
    'volumeMounts./config': '',
    'volumeMounts./data': '',
    'volumeMounts./tmp': '',
    'volumeMounts./tmp/xerv': '',
    'volumeMounts./var/lib/xerv': '',
    'env.#': 'extraEnv.#+',
    ...password,
    ...variables('', {
      POD_NAME: '',
      XERV_DATA_DIR: '',
      XERV_DISPATCH_BACKEND: 'dispatch.backend',
      XERV_DISPATCH_RAFT_LISTEN_ADDR: 'server',
      XERV_DISPATCH_REDIS_URL: url,
      XERV_DISPATCH_NATS_URL: url,
      'XERV_DISPATCH_REDIS_URL.valueFrom.secretKeyRef.key': 'dispatch.redis.existingSecretKey',
      'XERV_DISPATCH_NATS_URL.valueFrom.secretKeyRef.key': 'dispatch.nats.existingSecretKey',
      XERV_MAX_CONCURRENT_NODES: 'executor.maxConcurrentNodes',
      XERV_MAX_CONCURRENT_TRACES: 'executor.maxConcurrentTraces',
      XERV_NODE_TIMEOUT_MS: 'executor.nodeTimeoutMs',
      XERV_METRICS_ENABLED: 'metrics.enabled',
      XERV_METRICS_PORT: 'metrics.port',
      XERV_LOG_FORMAT: 'monitoring.logging.format',
      RUST_LOG: 'monitoring.logging.filter|monitoring.logging.level',
    }),
    ...variables('dispatch.', {
      XERV_DISPATCH_RAFT_ELECTION_TIMEOUT_MS: 'raft.electionTimeoutMs',
      XERV_DISPATCH_RAFT_HEARTBEAT_INTERVAL_MS: 'raft.heartbeatIntervalMs',
      XERV_DISPATCH_REDIS_POOL_SIZE: 'redis.poolSize',
      XERV_DISPATCH_REDIS_STREAMS: 'redis.useStreams',
      XERV_DISPATCH_REDIS_USE_STREAMS: 'redis.useStreams',
      XERV_DISPATCH_REDIS_CONSUMER_GROUP: 'redis.consumerGroup',
      XERV_DISPATCH_NATS_JETSTREAM: 'nats.useJetstream',
      XERV_DISPATCH_NATS_USE_JETSTREAM: 'nats.useJetstream',
      XERV_DISPATCH_NATS_STREAM: 'nats.streamName',
    }),
    ...variables('monitoring.tracing.', {
      OTEL_ENABLED: 'enabled',
      OTEL_SERVICE_NAME: 'serviceName',
      OTEL_EXPORTER_OTLP_ENDPOINT: 'endpoint',
      OTEL_EXPORTER_OTLP_PROTOCOL: 'protocol',
      OTEL_EXPORTER_OTLP_HEADERS: 'headersSecret',
      'OTEL_EXPORTER_OTLP_HEADERS.valueFrom.secretKeyRef.key': 'headersSecretKey',
      OTEL_TRACES_SAMPLER: 'sampler',
      OTEL_TRACES_SAMPLER_ARG: 'samplerArgument',
      OTEL_RESOURCE_ATTRIBUTES: 'resourceAttributes',
    }),
  },
  canary: { image: `${canaryImage}|image` },
  auth: {
    '': 'auth',
    ...sameName('', 'auth.', 'image resources'),
    ...sameName('', '', 'securityContext readinessProbe'),
    livenessProbe: 'probeEveryContainer',
    'lifecycle.preStop': 'shutdownDelaySeconds',
    'ports.http': 'server.apiPort',
    'env.API_KEY': 'auth.existingSecret|auth',
    'env.API_KEY.valueFrom.secretKeyRef.key': 'auth.existingSecretKey',
    'env.LISTEN_ADDRESS': 'server',
  },
  'volume-permissions': { '': 'volumePermissions', ...xervImage, resources: 'resources+' },
  bundled: {
    '': bundled,
    ...sameName('', `${bundled}.`, 'image resources'),
    ...password,
    livenessProbe: 'probeEveryContainer',
  },
  test: {
    '': 'tests',
    ...xervImage,
    image: 'tests.image|image',
    resources: 'tests.resources+',
    securityContext: 'securityContext+',
  },
} satisfies Record<string, Rows>;

/** These values go into a pod as a part of other fields. */
export const partialValues = [
  'global.imageRegistry',
  'metrics.onApiPort',
  'metrics.scrapeAnnotations',
  'serviceMesh.enabled',
  'serviceMesh.provider',
  'serviceMesh.istio.ambient',
  'serviceMesh.istio.injection',
  'serviceMesh.linkerd.injection',
  `${canary}.canarySuffix`,
];

const path = 'spec.rules.#.http.paths.#';
const givenPath = 'ingress.hosts.#.paths.#';

/** The fields of the other objects. */
export const objectRows = {
  every: {
    ...nameLabel,
    'metadata.name': name,
    'metadata.labels.*': 'commonLabels.*|',
    'metadata.annotations.*': 'commonAnnotations.*|',
  },
  workload: {
    ...sameName('spec.', '', 'revisionHistoryLimit minReadySeconds podManagementPolicy'),
    'spec.replicas': 'replicaCount',
    'spec.strategy': 'updateStrategy+',
    'spec.updateStrategy': 'updateStrategy+',
    'spec.persistentVolumeClaimRetentionPolicy': 'storage.retentionPolicy+',
    'spec.volumeClaimTemplates': 'storage',
    'spec.volumeClaimTemplates.#.spec.accessModes': 'storage.accessMode',
    'spec.volumeClaimTemplates.#.spec.storageClassName': 'storage.class',
    'spec.volumeClaimTemplates.#.spec.resources': 'storage.size',
  },
  canary: { 'spec.replicas': `${canary}.replicas` },
  everyService: {
    ...Object.fromEntries(Object.entries(ports).map(([field, value]) => [`spec.${field}`, value])),
    ...sameName('spec.', 'service.', 'ipFamilies ipFamilyPolicy'),
    'spec.ports.http.appProtocol': 'service.appProtocol',
    'spec.ports.http.nodePort': 'service.nodePort',
    'spec.ports.#.targetPort': 'extraPorts.#.name',
  },
  service: {
    ...metadata('service.labels', 'service.annotations'),
    ...sameName('spec.', 'service.', 'type clusterIP externalIPs publishNotReadyAddresses'),
    ...sameName('spec.', 'service.', 'internalTrafficPolicy externalTrafficPolicy'),
    ...sameName('spec.', 'service.', 'trafficDistribution sessionAffinity loadBalancerClass'),
    ...sameName('spec.', 'service.', 'loadBalancerIP loadBalancerSourceRanges'),
    'spec.allocateLoadBalancerNodePorts': 'service.allocateLoadBalancerNodePorts',
    'spec.clusterIPs': 'service.clusterIP',
    'spec.sessionAffinityConfig': 'service.sessionAffinityTimeoutSeconds',
  },
  ingress: {
    ...metadata('ingress.labels', 'ingress.annotations'),
    'spec.ingressClassName': 'ingress.className',
    'spec.tls': 'ingress.tls+',
    'spec.tls.#.hosts': 'ingress.tls.#.hosts+|ingress.hosts',
    'spec.rules.#': 'ingress.hosts.#',
    'spec.rules.#.host': 'ingress.hosts.#.host|ingress.hosts.#',
    [`${path}.path`]: `${givenPath}.path|${givenPath}|ingress.path`,
    [`${path}.pathType`]: `${givenPath}.pathType|ingress.pathType`,
    [`${path}.backend`]: `${givenPath}.port|server.apiPort`,
    [`${path}.backend.service.name`]: name,
  },
  httpRoute: { 'spec.hostnames': 'httpRoute.hostnames+' },
} satisfies Record<string, Rows>;
