import { apiServices } from '../../src/facts/reads/api-services.ts';
import { apis } from '../../src/facts/reads/apis.ts';
import { autoscalers } from '../../src/facts/reads/autoscalers.ts';
import { dryRun, rollouts, runningXerv } from '../../src/facts/reads/change.ts';
import { claims } from '../../src/facts/reads/claims.ts';
import { domains } from '../../src/facts/reads/domains.ts';
import { gateways } from '../../src/facts/reads/gateways.ts';
import { grafana } from '../../src/facts/reads/grafana.ts';
import { ingressClasses } from '../../src/facts/reads/ingress-classes.ts';
import { istio } from '../../src/facts/reads/istio.ts';
import { keda } from '../../src/facts/reads/keda.ts';
import { knownServices } from '../../src/facts/reads/known-services.ts';
import { limitRanges } from '../../src/facts/reads/limit-ranges.ts';
import { linkerd } from '../../src/facts/reads/linkerd.ts';
import { monitors } from '../../src/facts/reads/monitors.ts';
import { namespace } from '../../src/facts/reads/namespace.ts';
import { namespaces } from '../../src/facts/reads/namespaces.ts';
import { networkPlugins } from '../../src/facts/reads/network-plugins.ts';
import { nodes } from '../../src/facts/reads/nodes.ts';
import { prometheusOperator } from '../../src/facts/reads/prometheus-operator.ts';
import { quotas } from '../../src/facts/reads/quotas.ts';
import { release } from '../../src/facts/reads/release.ts';
import { secretNames } from '../../src/facts/reads/secret-names.ts';
import { secrets } from '../../src/facts/reads/secrets.ts';
import { servedMetrics } from '../../src/facts/reads/served-metrics.ts';
import { server } from '../../src/facts/reads/server.ts';
import { services } from '../../src/facts/reads/services.ts';
import { storageClasses } from '../../src/facts/reads/storage-classes.ts';
import { vpa } from '../../src/facts/reads/vpa.ts';
import { webhooks } from '../../src/facts/reads/webhooks.ts';
import { currentWorkload } from '../../src/facts/reads/workload.ts';
import type { ClusterReader, Fact, ValueOf } from '../../src/facts/reads.ts';

/** The reads that tests refer to by their key in a facts file. */
export const reads = {
  apiServices,
  apis,
  autoscalers,
  dryRun,
  rollouts,
  runningXerv,
  claims,
  domains,
  gateways,
  grafana,
  ingressClasses,
  istio,
  keda,
  knownServices,
  limitRanges,
  linkerd,
  monitors,
  namespace,
  namespaces,
  networkPlugins,
  nodes,
  prometheusOperator,
  quotas,
  release,
  secretNames,
  secrets,
  servedMetrics,
  server,
  services,
  storageClasses,
  vpa,
  webhooks,
  workload: currentWorkload,
} as const;

export type FactName = keyof typeof reads;
export type FactValue<Name extends FactName> = ValueOf<(typeof reads)[Name]>;
export type ClusterFacts = { readonly [Name in FactName]?: Fact<FactValue<Name>> };

/** Reads the named facts in parallel. Leaves out those that no cluster was asked for. */
export async function readFacts(
  cluster: ClusterReader,
  names: Iterable<FactName>,
): Promise<ClusterFacts> {
  const facts = await Promise.all(
    [...new Set(names)].map(async (name) => {
      const fact: Fact<unknown> = await cluster.fact<unknown>(reads[name]);
      return fact.state === 'unknown' && fact.reason === 'no-cluster' ? [] : [[name, fact]];
    }),
  );
  return Object.fromEntries(facts.flat());
}
