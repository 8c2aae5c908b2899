import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll } from 'vitest';
import { parsePreset } from '../../src/values/presets.ts';
import {
  aggregatedApi,
  istio,
  keda,
  kubePrometheusStack,
  linkerd,
  prometheusKind,
  served,
  vpa,
} from './add-ons.ts';
import { type AggregatedApi, serveAggregatedApi } from './aggregated-api.ts';
import { eventually, type SharedCluster } from './cluster.ts';
import { installCrds } from './crds.ts';
import { applyObjects } from './facts.ts';
import { startOwnCluster } from './own-cluster.ts';

/** A control plane for tests of add-ons, with an aggregated API that accepts every request. */
export interface AddOnCluster {
  /** Not available before the tests begin. */
  readonly cluster: () => SharedCluster;
  /** The objects that register that API for this group, and its Service. */
  readonly metricsApi: (group: string, service: string) => object[];
  /** Installs the CRDs of every add-on. */
  readonly makeKinds: () => Promise<void>;
  /** Applies objects, including those of CRDs that were just installed. */
  readonly apply: (...objects: readonly object[]) => Promise<void>;
}

/** Gives the tests of a file or block their own such control plane. */
export function useAddOnCluster(
  shared: SharedCluster,
  options: Parameters<typeof startOwnCluster>[1] = {},
): AddOnCluster {
  let own: Awaited<ReturnType<typeof startOwnCluster>>;
  let api: AggregatedApi;
  beforeAll(async () => {
    [own, api] = await Promise.all([startOwnCluster(shared, options), serveAggregatedApi()]);
  });
  afterAll(async () => {
    await Promise.all([own?.stop(), api?.close()]);
  });
  return {
    cluster: () => own,
    metricsApi: (group, service) => [...aggregatedApi(group, service, api.port)],
    makeKinds: () => installCrds(own),
    apply: async (...objects) => {
      // kubectl may have cached the old list of kinds.
      await eventually(async () => {
        await applyObjects(own, objects);
        return true;
      }, 60_000);
    },
  };
}

/** Istio, and Linkerd as `linkerd install` sets it up by default. */
export const meshesAtWork = () => [
  ...istio(),
  ...linkerd().map((object) =>
    object.kind === 'ConfigMap' ? { ...object, data: { values: '{}' } } : object,
  ),
];

/** The CRD for the Prometheus object below. Apply it first. */
export { prometheusKind };

/** KEDA, the Vertical Pod Autoscaler, Prometheus with Grafana, and the metrics APIs they need. */
export const scalersAndMonitoringAtWork = ({ metricsApi }: Pick<AddOnCluster, 'metricsApi'>) => [
  ...keda(),
  ...vpa(),
  ...kubePrometheusStack(),
  ...metricsApi('external.metrics.k8s.io', 'keda/keda-operator-metrics-apiserver'),
  ...metricsApi('metrics.k8s.io', 'kube-system/metrics-server'),
  ...served('monitoring', 'prometheus-server', 80),
];

const presetFolder = new URL('../../presets/', import.meta.url);

/** Ids of the expected warnings, from the presets' leading comments. */
export async function warningsListedBy(...presets: readonly string[]): Promise<Set<string>> {
  const lists = await Promise.all(
    presets.map(async (name) => {
      const text = await readFile(new URL(`${name}.yaml`, presetFolder), 'utf8');
      return parsePreset(name, text).warnings;
    }),
  );
  return new Set(lists.flat().flatMap((line) => line.match(/XV-\d+/g) ?? []));
}
