import { gateways } from './reads/gateways.ts';
import { grafana } from './reads/grafana.ts';
import { ingressClasses } from './reads/ingress-classes.ts';
import { istio } from './reads/istio.ts';
import { knownServices } from './reads/known-services.ts';
import { namespaces } from './reads/namespaces.ts';
import { nodes } from './reads/nodes.ts';
import { prometheusOperator } from './reads/prometheus-operator.ts';
import { secretNames } from './reads/secret-names.ts';
import { server } from './reads/server.ts';
import { storageClasses } from './reads/storage-classes.ts';
import type { ClusterReader, Fact, ValueOf } from './reads.ts';

/** What the wizard's questions know of the cluster before they are asked. */
const reads = {
  gateways,
  grafana,
  ingressClasses,
  istio,
  knownServices,
  namespaces,
  nodes,
  prometheusOperator,
  secretNames,
  server,
  storageClasses,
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
