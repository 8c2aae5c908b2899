import { chartDefaults } from './chart-values.ts';
import { pullSecretName } from './global.ts';
import { printPath } from './path.ts';
import { getNode, isList, isTree, leaves, type Node, type Path, type Tree } from './tree.ts';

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
  'image.tag': ['imageTag', 'tag', 'image.version'],
  commonLabels: ['labels', 'additionalLabels', 'extraLabels', 'customLabels'],
  commonAnnotations: ['annotations', 'additionalAnnotations'],
  extraEnv: ['env', 'envVars', 'extraEnvs', 'extraEnvVars'],
  extraEnvFrom: ['envFrom', 'extraEnvVarsCM', 'extraEnvVarsSecret'],
  extraVolumes: ['volumes'],
  extraVolumeMounts: ['volumeMounts'],
  extraContainers: ['sidecars'],
  initContainers: ['extraInitContainers'],
  extraObjects: ['extraDeploy', 'extraManifests', 'extraResources'],
  securityContext: ['containerSecurityContext'],
  podDisruptionBudget: ['pdb'],
  'podDisruptionBudget.enabled': ['podDisruptionBudget.create'],
  'podAntiAffinity.type': ['podAntiAffinityPreset'],
  autoscaling: ['hpa'],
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
  'ingress.hosts': ['ingress.hostname', 'ingress.host', 'ingress.extraHosts'],
  'persistence.storageClass': ['persistence.storageClassName'],
  'serviceAccount.automount': [
    'automountServiceAccountToken',
    'serviceAccount.automountServiceAccountToken',
  ],
  'monitoring.logging.level': ['logLevel'],
  'monitoring.alerts': ['prometheusRule', 'metrics.prometheusRule'],
};

/** Our name for a value of other charts. */
export function ourNameFor(path: Path): Path | undefined {
  const name = printPath(path);
  return Object.entries(foreignNames)
    .find(([, names]) => names.includes(name))?.[0]
    .split('.');
}

/** A value that the chart accepts, but does not read. */
interface IgnoredValue {
  readonly message: string;
  readonly next: string;
}

/** `global` accepts any key, because a parent chart shares it with other charts. */
export function findIgnoredValues(values: Tree): readonly IgnoredValue[] {
  if (!isTree(values.global)) return [];
  const found = [...leaves(values.global)]
    .filter(({ node }) => !isEmpty(node))
    .flatMap(({ path }) => describeGlobal(path, values) ?? []);
  return [...new Map(found.map((one) => [one.message, one])).values()];
}

const isEmpty = (node: Node): boolean =>
  node === null ||
  node === '' ||
  ((isList(node) || isTree(node)) && Object.keys(node).length === 0);

function describeGlobal(path: Path, values: Tree): IgnoredValue | undefined {
  const ignored = (part: Path, next: string): IgnoredValue => ({
    message: `${printPath(['global', ...part])} has no effect on XERV.`,
    next,
  });
  const top = path.slice(0, 1);
  const whole = getNode(values, ['global', ...top]);
  if (path[0] === 'imageRegistry')
    return typeof whole === 'string' ? undefined : ignored(top, 'Write the registry as text.');
  if (path[0] === 'imagePullSecrets')
    return [whole].flat().every(pullSecretName)
      ? undefined
      : ignored(top, 'Write a list of Secret names.');
  for (const part of [path.slice(0, 2), top]) {
    const ours = ourNameForGlobal(part, values);
    if (!ours) continue;
    // The user has followed the advice, and keeps the global value for other charts.
    if (!isEmpty(getNode(values, ours) ?? null)) return undefined;
    return ignored(part, `Set ${printPath(ours)} instead.`);
  }
  return ignored(top, 'Remove it, unless other charts or your own templates read it.');
}

function ourNameForGlobal(path: Path, values: Tree): Path | undefined {
  if (/^(default)?storageClass(Name)?$/i.test(printPath(path)))
    return getNode(values, ['dispatch', 'backend']) === 'raft'
      ? ['storage', 'class']
      : ['persistence', 'storageClass'];
  return getNode(chartDefaults, path) === undefined ? ourNameFor(path) : path;
}
