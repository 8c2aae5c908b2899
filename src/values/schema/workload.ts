import * as z from 'zod/mini';
import { section, sectionOf, setting, value } from './documented.ts';
import { object, objects, optionalName, quantity, stringMap, strings, whole } from './formats.ts';

const named = z.array(z.looseObject({ name: z.string().check(z.minLength(1)) }));

/** How pods are created, replaced and stopped. */
export const workloadSettings = {
  podAnnotations: value(stringMap, {}, 'Annotations for the pods.'),
  podLabels: setting(value(stringMap, {}, 'Labels for the pods.')),
  podManagementPolicy: value(
    z.enum(['Parallel', 'OrderedReady']),
    'Parallel',
    'How a raft StatefulSet starts its pods. Plain helm cannot change it on a running release, but create-xerv-deploy upgrade can. Releases of the 0.1.0 chart use OrderedReady, where one pod that is not ready keeps the later ones from starting.',
  ),
  updateStrategy: value(
    z.looseObject({ type: z.optional(z.enum(['RollingUpdate', 'Recreate', 'OnDelete'])) }),
    {},
    'Update strategy of the Deployment or StatefulSet. Empty: RollingUpdate, or Recreate if one pod must release the volume before the next can use it.',
    { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } },
  ),
  revisionHistoryLimit: value(whole(0), 10, 'Number of old workload revisions to keep.'),
  minReadySeconds: value(
    whole(0),
    10,
    'Seconds for which a new pod of XERV must stay ready before the rollout continues. A death that the node reports in that time stops a rolling update. 0: no pause.',
  ),
  terminationGracePeriodSeconds: value(
    whole(0),
    30,
    'Seconds that a pod has to stop; longer than shutdownDelaySeconds.',
  ),
  shutdownDelaySeconds: value(
    whole(0),
    5,
    'Seconds that a stopping pod still serves while clients are directed elsewhere. Then it gets SIGINT: XERV exits immediately on SIGINT and ignores SIGTERM.',
  ),
  lifecycle: value(
    object,
    {},
    "Container lifecycle hooks; they replace the chart's preStop hook. With a pipeline, postStart runs after it is loaded and replaces nothing.",
  ),
  command: value(
    strings,
    [],
    'Replaces the command. With raft it must then set the node id and the peers itself. Not with auth.enabled.',
  ),
  args: value(
    strings,
    [],
    'Replaces the arguments of XERV: serve, with --host and --port. Not with auth.enabled.',
  ),
  initContainers: value(
    named,
    [],
    'Containers that run before XERV starts. One with restartPolicy Always is a sidecar that outlives the others (Kubernetes 1.29 and newer). Templates in them are resolved.',
    [
      {
        name: 'wait',
        image: 'busybox:1.37',
        command: ['sh', '-c', 'until nc -z redis 6379; do sleep 1; done'],
      },
    ],
  ),
  extraContainers: value(
    named,
    [],
    'Containers that run alongside XERV, in the same pod. Templates in them are resolved.',
  ),
  hostAliases: value(objects, [], 'Lines for /etc/hosts.', [
    { ip: '10.0.0.5', hostnames: ['redis.internal'] },
  ]),
  dnsPolicy: value(
    z.enum(['', 'ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None']),
    '',
    "DNS policy of the pods. Empty: Kubernetes' default, ClusterFirst.",
  ),
  dnsConfig: value(object, {}, 'DNS settings of the pods.', {
    options: [{ name: 'ndots', value: '2' }],
  }),
  runtimeClassName: value(optionalName, '', 'RuntimeClass of the pods, such as gvisor.'),
};

export const resources = {
  resources: section('CPU and memory for XERV in each pod.', {
    requests: sectionOf(
      'What the scheduler reserves on the node. Others (ephemeral-storage, …) may be added.',
      {
        cpu: value(quantity, '100m', 'CPU request.'),
        memory: value(quantity, '256Mi', 'Memory request.'),
      },
      quantity,
    ),
    limits: sectionOf(
      'What the container may not exceed. Others (ephemeral-storage, …) may be added.',
      {
        cpu: value(quantity, '1', 'CPU limit.'),
        memory: value(quantity, '1Gi', 'Memory limit.'),
      },
      quantity,
    ),
  }),
};
