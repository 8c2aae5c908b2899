import * as z from 'zod/mini';
import { openSection, section, value } from './documented.ts';
import { objects, optionalWhole, quantity, stringMap, whole } from './formats.ts';

const policies = z.array(
  z.strictObject({
    type: z.enum(['Pods', 'Percent']),
    value: whole(1),
    periodSeconds: whole(1, 1800),
  }),
);
const stabilization = whole(0, 3600);

const podsMetric = (metric: string, target: string) =>
  section(`Average of ${metric}, which the custom metrics API must serve.`, {
    enabled: value(z.boolean(), false, `Scale on ${metric}.`),
    targetValue: value(quantity, target, 'Average per pod above which pods are added.'),
  });

export const autoscaling = {
  externalAutoscaler: value(
    z.boolean(),
    false,
    'Leave the number of pods to an autoscaler that the chart does not create. replicaCount then only chooses the volume and the session affinity, so keep it above 1. Ignored for raft, and if autoscaling or keda is enabled.',
  ),
  autoscaling: section(
    'Scales with a HorizontalPodAutoscaler; KEDA uses the block keda instead. The autoscaler then sets the number of replicas, instead of replicaCount. Not created for raft, whose members are fixed, or together with keda.enabled.',
    {
      enabled: value(
        z.boolean(),
        false,
        'Create a HorizontalPodAutoscaler. The upgrade that first turns it on may leave one replica until the autoscaler acts.',
      ),
      annotations: value(stringMap, {}, 'Annotations for the HorizontalPodAutoscaler.'),
      minReplicas: value(whole(1), 1, 'The fewest pods that run, if autoscaling.enabled is true.'),
      maxReplicas: value(
        whole(1),
        10,
        'The most pods that run, if autoscaling.enabled is true. If it is below minReplicas, minReplicas is used for both.',
      ),
      targetCPUUtilizationPercentage: value(
        optionalWhole,
        80,
        'The average CPU usage to aim for, in percent of the request. 0 or empty: not used.',
      ),
      targetMemoryUtilizationPercentage: value(
        optionalWhole,
        '',
        'The average memory usage to aim for, in percent of the request. 0 or empty: not used.',
        80,
      ),
      metrics: section(
        'Metrics of XERV itself. They need an adapter that serves custom.metrics.k8s.io; keda needs none.',
        {
          pendingTraces: podsMetric('xerv_dispatch_queue_depth', '100'),
          activeTraces: podsMetric('xerv_active_traces', '50'),
        },
      ),
      customMetrics: value(
        objects,
        [],
        'More metrics, in the format of a HorizontalPodAutoscaler (autoscaling/v2).',
        [
          {
            type: 'External',
            external: {
              metric: { name: 'redis_queue_length' },
              target: { type: 'Value', value: '1000' },
            },
          },
        ],
      ),
      behavior: section('How fast replicas are added and removed.', {
        scaleDown: openSection('Removing replicas.', {
          stabilizationWindowSeconds: value(
            stabilization,
            300,
            'Seconds that the load must stay low before replicas are removed.',
          ),
          policies: value(
            policies,
            [{ type: 'Percent', value: 10, periodSeconds: 60 }],
            'How many may be removed within a period.',
          ),
        }),
        scaleUp: openSection('Adding replicas.', {
          stabilizationWindowSeconds: value(
            stabilization,
            0,
            'Seconds that the load must stay high before replicas are added.',
          ),
          policies: value(
            policies,
            [
              { type: 'Percent', value: 100, periodSeconds: 15 },
              { type: 'Pods', value: 4, periodSeconds: 15 },
            ],
            'How many may be added within a period.',
          ),
          selectPolicy: value(
            z.enum(['Max', 'Min', 'Disabled']),
            'Max',
            'Which policy applies if there are several.',
          ),
        }),
      }),
    },
  ),
};
