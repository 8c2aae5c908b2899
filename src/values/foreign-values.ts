import { serverNames, servers } from '../base/backends.ts';
import { chartDefaults } from './chart-values.ts';
import { pullSecretName } from './global.ts';
import { printPath } from './path.ts';
import { getNode, isList, isTree, leaves, type Path, type Tree, type TreeNode } from './tree.ts';

/** Our values, and what other charts call them. */
const foreignNames: Readonly<Record<string, readonly string[]>> = {
  'global.imageRegistry': [
    'image.registry',
    'imageRegistry',
    'registry',
    'hub',
    'systemDefaultRegistry',
  ],
  imagePullSecrets: ['image.pullSecrets', 'image.pullSecret', 'imagePullSecret', 'pullSecrets'],
  'image.pullPolicy': ['imagePullPolicy'],
  'image.repository': ['image.name'],
  'image.tag': ['imageTag', 'tag', 'image.version', 'version', 'appVersion'],
  commonLabels: ['labels', 'additionalLabels', 'extraLabels', 'customLabels'],
  commonAnnotations: ['annotations', 'additionalAnnotations'],
  extraEnv: ['env', 'envVars', 'environment', 'extraEnvs', 'extraEnvVars'],
  extraEnvFrom: ['envFrom', 'extraEnvVarsCM', 'extraEnvVarsSecret'],
  extraVolumes: ['volumes'],
  extraVolumeMounts: ['volumeMounts'],
  extraContainers: ['sidecars'],
  initContainers: ['extraInitContainers'],
  extraObjects: ['extraDeploy', 'extraManifests', 'extraResources', 'extraTemplates'],
  extraPorts: ['service.extraPorts', 'extraContainerPorts'],
  affinity: ['podAffinityPreset', 'nodeAffinityPreset'],
  livenessProbe: ['customLivenessProbe'],
  readinessProbe: ['customReadinessProbe'],
  startupProbe: ['customStartupProbe'],
  'service.nodePort': ['service.nodePorts'],
  'httpRoute.matches': ['httpRoute.rules'],
  'persistence.accessMode': ['persistence.accessModes'],
  'storage.retentionPolicy': ['persistentVolumeClaimRetentionPolicy'],
  'networkPolicy.clients': ['networkPolicy.allowExternal'],
  'ingress.tls': ['ingress.extraTls', 'ingress.tlsSecret'],
  'autoscaling.targetCPUUtilizationPercentage': ['autoscaling.targetCPU'],
  'autoscaling.targetMemoryUtilizationPercentage': ['autoscaling.targetMemory'],
  vpa: ['autoscaling.vpa'],
  securityContext: ['containerSecurityContext'],
  podDisruptionBudget: ['pdb'],
  'podDisruptionBudget.enabled': ['podDisruptionBudget.create'],
  'podAntiAffinity.type': ['podAntiAffinityPreset'],
  autoscaling: ['hpa', 'autoscaling.hpa'],
  updateStrategy: ['strategy', 'deploymentStrategy'],
  resources: ['resourcesPreset'],
  lifecycle: ['lifecycleHooks'],
  'server.apiPort': [
    'service.port',
    'service.ports',
    'service.targetPort',
    'containerPort',
    'containerPorts',
  ],
  'ingress.className': ['ingress.ingressClassName', 'ingress.class'],
  'ingress.hosts': [
    'ingress.hostname',
    'ingress.host',
    'ingress.extraHosts',
    'ingress.extraPaths',
    'ingress.extraRules',
  ],
  'persistence.storageClass': ['persistence.storageClassName'],
  'serviceAccount.automount': [
    'automountServiceAccountToken',
    'serviceAccount.automountServiceAccountToken',
  ],
  'monitoring.logging.level': ['logLevel', 'image.debug'],
  'monitoring.alerts': ['prometheusRule', 'metrics.prometheusRule'],
};
const namePairs = Object.entries(foreignNames);

/** Our name for a value of other charts. */
export function ourNameFor(path: Path): Path | undefined {
  const name = printPath(path);
  return namePairs.find(([, names]) => names.includes(name))?.[0].split('.');
}

const probes = ['livenessProbe', 'readinessProbe', 'startupProbe'];

/** What to do about values of other charts and tools that have no single counterpart here. */
const advice: readonly (readonly [names: readonly string[], next: string])[] = [
  [
    ['namespace', 'namespaceOverride', 'createNamespace'],
    'Remove it, and name the namespace with -n.',
  ],
  [['name', 'releaseName'], 'Remove it, and name the release with --release.'],
  [
    ['kubeVersion', 'apiVersions', 'ingress.apiVersion'],
    'Remove it: the cluster reports its own version and APIs. render takes --kube-version and --api-versions.',
  ],
  [
    ['condition', 'dependencies', 'import-values', 'alias'],
    "Remove it: it belongs in a parent chart's Chart.yaml.",
  ],
  [
    ['redis', 'externalRedis', 'valkey'],
    'Use --backend redis with --redis-url, --redis-secret or --redis-bundled.',
  ],
  [
    ['nats', 'externalNats'],
    'Use --backend nats with --nats-url, --nats-secret or --nats-bundled.',
  ],
  ...serverNames.map((name): [string[], string] => [
    ['persistence', 'storage'].flatMap((key) => [
      `dispatch.${name}.${key}`,
      `dispatch.${name}.bundled.${key}`,
    ]),
    `Remove it: the bundled ${servers[name].product} has no volume. To keep data, turn it off, and name your own server with --${name}-url or --${name}-secret.`,
  ]),
  [
    ['postgresql', 'mysql', 'mariadb', 'mongodb', 'externalDatabase'],
    'Remove it: XERV uses no database.',
  ],
  [
    ['rbac'],
    'Remove it: XERV does not call the Kubernetes API. A Role of your own goes into extraObjects.',
  ],
  [
    ['containerSecurityContext'],
    "Move its keys to securityContext, and the pod's keys, such as fsGroup, to podSecurityContext.",
  ],
  [['crds', 'installCRDs'], 'Remove it: XERV has no CRDs.'],
  [
    [
      ...['apiKey', 'key', 'token', 'password', 'rootPassword', 'username', 'user', 'database'],
      ...['sentinel', 'usePasswordFiles', 'secretKeys', 'existingSecretPasswordKey'],
    ].map((key) => `auth.${key}`),
    'Remove it: auth is the API key of XERV, which is never a value. Use --require-api-key, or --api-key-secret NAME/KEY for your own. The password of Redis or NATS is part of its URL.',
  ],
  [
    ['tls', 'ingress.selfSigned', 'ingress.secrets', 'ingress.certManager'],
    'Remove it, and name the Secret of a certificate in ingress.tls.',
  ],
  [['architecture'], 'Remove it, and set dispatch.backend and replicaCount.'],
  [
    ['diagnosticMode'],
    'Remove it, and set command and args. Each probe has its own switch, enabled.',
  ],
  [['extraArgs', 'extraFlags'], 'Set args instead, which replaces all arguments.'],
  [
    ['config', 'configuration', 'existingConfigmap', 'existingSecret', 'secrets'],
    'XERV reads environment variables: set extraEnv or extraEnvFrom instead. A pipeline goes in with --pipeline.',
  ],
  [
    [
      'persistence.mountPath',
      'persistence.subPath',
      'persistence.selector',
      'persistence.dataSource',
    ],
    'Remove it. For a volume that you have prepared, set persistence.existingClaim.',
  ],
  [
    ['volumePermissions.image', 'volumePermissions.resources'],
    'Remove it: the chart sets up that container itself.',
  ],
  [
    probes.flatMap((probe) =>
      ['httpGet', 'tcpSocket', 'exec', 'grpc', 'successThreshold'].map((key) => `${probe}.${key}`),
    ),
    'Remove it: the chart knows how to probe XERV. You can set the timing.',
  ],
];

export function adviceFor(path: Path): string | undefined {
  const name = printPath(path);
  return advice.find(([names]) => names.includes(name))?.[1];
}

/** A value that the chart accepts, but does not read. */
interface IgnoredValue {
  readonly message: string;
  readonly next: string;
}

/**
 * Finds the values under `global` that the chart does not read. The schema accepts any key there,
 * because a parent chart shares `global` with other charts.
 */
export function findIgnoredValues(values: Tree): readonly IgnoredValue[] {
  if (!isTree(values.global)) return [];
  const found = [...leaves(values.global)]
    .filter(({ node }) => !isEmpty(node))
    .flatMap(({ path }) => describeGlobal(path, values) ?? []);
  return [...new Map(found.map((ignored) => [ignored.message, ignored])).values()];
}

/** Whether a value holds nothing, at any depth. */
export const isEmpty = (node: TreeNode): boolean =>
  node === null ||
  node === '' ||
  ((isList(node) || isTree(node)) && Object.values<TreeNode>(node).every(isEmpty));

function describeGlobal(path: Path, values: Tree): IgnoredValue | undefined {
  const ignored = (part: Path, next: string): IgnoredValue => ({
    message: `${printPath(['global', ...part])} has no effect on XERV.`,
    next,
  });
  const topPath = path.slice(0, 1);
  const topValue = getNode(values, ['global', ...topPath]);
  if (path[0] === 'imageRegistry')
    return typeof topValue === 'string'
      ? undefined
      : ignored(topPath, 'Write the registry as text.');
  if (path[0] === 'imagePullSecrets')
    return [topValue].flat().every(pullSecretName)
      ? undefined
      : ignored(topPath, 'Write a list of Secret names.');
  for (const part of [path.slice(0, 2), topPath]) {
    const ourPath = ourNameForGlobal(part, values);
    if (!ourPath) continue;
    // The user has followed the advice, and keeps the global value for other charts.
    if (!isEmpty(getNode(values, ourPath) ?? null)) return undefined;
    return ignored(part, `Set ${printPath(ourPath)} instead.`);
  }
  return ignored(topPath, 'Remove it, unless other charts or your own templates read it.');
}

function ourNameForGlobal(path: Path, values: Tree): Path | undefined {
  if (/^(default)?storageClass(Name)?$/i.test(printPath(path)))
    return getNode(values, ['dispatch', 'backend']) === 'raft'
      ? ['storage', 'class']
      : ['persistence', 'storageClass'];
  return getNode(chartDefaults, path) === undefined ? ourNameFor(path) : path;
}
