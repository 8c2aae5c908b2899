import * as z from 'zod/mini';
import { section, setting, value } from './documented.ts';
import { object, objects, podShare, stringMap } from './formats.ts';

export const scheduling = {
  podAntiAffinity: section(
    'Keeps the replicas on different nodes, or in different zones. Not used where affinity.podAntiAffinity is set.',
    {
      type: value(
        z.enum(['preferred', 'required', 'none']),
        'preferred',
        'How strictly: required (or the pod stays Pending), preferred or none. With preferred, replicas stay apart if possible.',
      ),
      topologyKey: value(
        z.string().check(z.minLength(1)),
        'kubernetes.io/hostname',
        'Node label by which replicas are kept apart. For zones, use topology.kubernetes.io/zone.',
      ),
    },
  ),
  topologySpreadConstraints: value(
    objects,
    [
      {
        maxSkew: 1,
        topologyKey: 'topology.kubernetes.io/zone',
        whenUnsatisfiable: 'ScheduleAnyway',
      },
    ],
    "Topology spread constraints. One without a labelSelector gets this release's selector.",
  ),
  affinity: value(object, {}, 'Affinity rules. A podAntiAffinity here replaces the one above.'),
  nodeSelector: setting(
    value(stringMap, {}, 'Labels that a node must have.', {
      'kubernetes.io/os': 'linux',
    }),
  ),
  tolerations: value(objects, [], 'Taints that the pods tolerate.', [
    { key: 'dedicated', operator: 'Equal', value: 'xerv', effect: 'NoSchedule' },
  ]),
  priorityClassName: setting(value(z.string(), '', 'PriorityClass of the pods.')),
  schedulerName: setting(
    value(z.string(), '', "Scheduler of the pods. Empty: the cluster's default."),
  ),
};

export const disruption = {
  podDisruptionBudget: section(
    'How many pods a node drain may evict at once. Set minAvailable or maxUnavailable, not both; with neither, one pod at a time.',
    {
      enabled: value(z.boolean(), false, 'Create a PodDisruptionBudget.'),
      minAvailable: value(
        podShare,
        '',
        'Pods that must stay available, as a number or a percentage.',
      ),
      maxUnavailable: value(
        podShare,
        '',
        'Pods that may be unavailable, as a number or a percentage.',
      ),
      unhealthyPodEvictionPolicy: value(
        z.enum(['AlwaysAllow', 'IfHealthyBudget']),
        'AlwaysAllow',
        'Whether a pod that is not ready may always be evicted (Kubernetes 1.27 and newer).',
      ),
    },
  ),
};
