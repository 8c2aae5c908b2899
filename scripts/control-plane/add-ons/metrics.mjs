import { applyAll } from './apply.mjs';
import { aggregatedApi } from './objects.mjs';
import { serveJson } from './serve.mjs';

/** @typedef {import('../api.mjs').Client} Client */

/**
 * The aggregated APIs by their group. Each lists a resource, because clients take an empty list
 * for a failure.
 * @type {Readonly<Record<string, {service: string, name: string, kind: string}>>}
 */
export const METRICS_APIS = {
  'metrics.k8s.io': { service: 'kube-system/metrics-server', name: 'pods', kind: 'PodMetrics' },
  'external.metrics.k8s.io': {
    service: 'keda/keda-operator-metrics-apiserver',
    name: 'externalmetrics',
    kind: 'ExternalMetricValueList',
  },
};

/** Every container idles, so an autoscaler settles at its minimum. */
const usage = { cpu: '1m', memory: '16Mi' };

/**
 * Serves the metrics APIs on a loopback port, and registers them with the API server.
 * @param {Client} client
 * @param {string} directory of the control plane
 */
export async function serveMetrics(client, directory) {
  const { port } = await serveJson(directory, ({ url = '' }) =>
    answer(client, new URL(url, 'https://metrics')),
  );
  const objects = Object.entries(METRICS_APIS).flatMap(([group, { service }]) =>
    aggregatedApi(group, service, port),
  );
  // The API server probes a new APIService at once, so its Service must come first.
  await applyAll(
    client,
    objects.filter(({ kind }) => kind === 'Service'),
  );
  await applyAll(
    client,
    objects.filter(({ kind }) => kind !== 'Service'),
  );
}

/**
 * @param {Client} client
 * @param {URL} url
 * @returns {Promise<object | undefined>} undefined for an unknown path
 */
async function answer(client, { pathname, search }) {
  const [, group = '', rest = ''] = /^\/apis\/([^/]+)\/v1beta1(.*)/.exec(pathname) ?? [];
  const api = METRICS_APIS[group];
  if (!api) return undefined;
  const groupVersion = `${group}/v1beta1`;
  const { name, kind } = api;
  if (rest === '') {
    const resources = [{ name, kind, namespaced: true, verbs: ['list'] }];
    return { apiVersion: 'v1', kind: 'APIResourceList', groupVersion, resources };
  }
  if (name !== 'pods' || !/^(\/namespaces\/[\w-]+)?\/pods$/.test(rest)) return undefined;
  const { items = [] } = (await client.get(`/api/v1${rest}${search}`)).body;
  return { apiVersion: groupVersion, kind: `${kind}List`, items: items.map(measure) };
}

/** @param {any} pod */
function measure({ metadata: { name, namespace, labels }, spec }) {
  return {
    metadata: { name, namespace, labels },
    timestamp: new Date().toISOString(),
    window: '15s',
    containers: spec.containers.map((/** @type {any} */ { name }) => ({ name, usage })),
  };
}
