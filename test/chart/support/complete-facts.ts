import { known } from '../../../src/facts/reads.ts';
import type { ClusterFacts } from '../../support/reads.ts';

/**
 * A recording holds only what its own values made us read. This adds what a fix makes us read, too:
 * the room on nodes that the pods could not use, and the Service of the operator's Prometheus.
 */
export function completeFacts(facts: ClusterFacts): ClusterFacts {
  const { nodes, services, prometheusOperator: operator } = facts;
  const hasPrometheus = operator?.state === 'known' && operator.value.prometheuses.length > 0;
  return {
    ...facts,
    ...(nodes?.state === 'known' &&
      nodes.value.complete && {
        nodes: known({
          ...nodes.value,
          seen: nodes.value.seen.map((node) => ({ ...node, free: node.free ?? node.allocatable })),
        }),
      }),
    ...(services?.state === 'known' &&
      hasPrometheus && {
        services: known({
          'monitoring/prometheus-operated': { exists: true, ports: [9090], readyEndpoints: 1 },
          ...services.value,
        }),
      }),
  };
}
