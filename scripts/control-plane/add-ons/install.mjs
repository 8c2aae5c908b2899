import { join } from 'node:path';
import { createClient, waitFor } from '../api.mjs';
import { waitForKind } from '../crds.mjs';
import { readKubeconfig } from '../kubeconfig.mjs';
import { isAlive, spawnRole } from '../processes.mjs';
import { LAYOUT } from '../roles.mjs';
import { readState, writeState } from '../state.mjs';
import { applyAll, pathOf } from './apply.mjs';
import { INGRESS_CLASS } from './ingress.mjs';
import { METRICS_APIS } from './metrics.mjs';
import {
  deployment,
  istio,
  keda,
  kubePrometheusStack,
  openCrd,
  prometheusKind,
  served,
} from './objects.mjs';

const ROLE = 'add-ons';

/** The kinds that the chart renders or the checks read. The real CRDs would need a download. */
export const CRDS = [
  openCrd('networking.istio.io', 'DestinationRule'),
  openCrd('networking.istio.io', 'ServiceEntry', { plural: 'serviceentries' }),
  openCrd('networking.istio.io', 'VirtualService'),
  openCrd('security.istio.io', 'AuthorizationPolicy', { plural: 'authorizationpolicies' }),
  openCrd('security.istio.io', 'PeerAuthentication'),
  openCrd('keda.sh', 'ScaledObject', { version: 'v1alpha1', hasStatus: true }),
  openCrd('keda.sh', 'TriggerAuthentication', { version: 'v1alpha1' }),
  openCrd('monitoring.coreos.com', 'PodMonitor'),
  openCrd('monitoring.coreos.com', 'PrometheusRule'),
  openCrd('monitoring.coreos.com', 'ServiceMonitor'),
  prometheusKind,
];

/** With empty selectors, Prometheus takes the monitors and alerts of every preset as they are. */
const SELECTS_ALL = {
  serviceMonitorSelector: {},
  serviceMonitorNamespaceSelector: {},
  podMonitorSelector: {},
  podMonitorNamespaceSelector: {},
  ruleSelector: {},
  ruleNamespaceSelector: {},
};

const isPrometheus = (/** @type {{kind: string}} */ { kind }) => kind === 'Prometheus';

/** Linkerd and the VPA stay missing, so that users can see a check fail. */
const OBJECTS = [
  // The injector registers its own webhook, because only it knows its port.
  ...istio().filter(({ kind }) => kind !== 'MutatingWebhookConfiguration'),
  ...keda(),
  ...kubePrometheusStack().map((one) => (isPrometheus(one) ? { ...one, spec: SELECTS_ALL } : one)),
  deployment({ namespace: 'monitoring', name: 'prometheus-operated', image: 'prometheus:3' }),
  // The preset keda names this Service.
  ...served('monitoring', 'prometheus-server', 80),
  INGRESS_CLASS,
];

/**
 * Gives a running control plane the simulated add-ons, unless it has got them before. It finishes
 * an attempt that was interrupted. The caller holds the directory's lock.
 * @param {string} directory
 * @param {(line: string) => void} log
 * @returns {Promise<void>} once the checks find every add-on at work
 */
export async function ensureAddOns(directory, log) {
  const state = await readState(directory);
  if (!state) throw new Error(`no control plane runs in ${directory}`);
  if (state.hasAddOns) return;
  log('Adding simulated add-ons: Istio, KEDA, metrics API, Prometheus Operator, ingress class');
  const client = createClient(await readKubeconfig(LAYOUT.kubeconfig(directory, 'admin')));
  const logFile = LAYOUT.log(directory, ROLE);
  try {
    // The pods start while the API server establishes the CRDs.
    await applyAll(client, [...CRDS, ...OBJECTS.filter((one) => !isPrometheus(one))]);
    const args = [join(import.meta.dirname, 'main.mjs'), state.directory];
    const pid =
      state.pids[ROLE] ?? spawnRole({ file: process.execPath, args, directory, logFile }).pid;
    if (!pid) throw new Error('the simulation of the add-ons could not be started');
    const pids = { ...state.pids, [ROLE]: pid };
    await writeState({ ...state, pids });
    await Promise.all(CRDS.map((crd) => waitForKind(client, pathOf(crd))));
    await applyAll(client, OBJECTS.filter(isPrometheus));
    await waitFor('the simulated add-ons', () => areAtWork(client), {
      timeout: 60_000,
      interval: 100,
      failure: () =>
        isAlive(pid) ? undefined : `the simulation of the add-ons ended: see ${logFile}`,
    });
    await writeState({ ...state, pids, hasAddOns: true });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new Error(
      `the add-ons did not start: ${why}\nFor a new playground, run: npm start -- stop`,
      { cause: error },
    );
  } finally {
    client.close();
  }
}

/** @param {import('../api.mjs').Client} client */
async function areAtWork(client) {
  const paths = [
    ...OBJECTS.filter(({ kind }) => kind === 'Deployment').map(pathOf),
    ...Object.keys(METRICS_APIS).map(
      (group) => `/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.${group}`,
    ),
  ];
  const isAvailable = (/** @type {any} */ { type, status }) =>
    type === 'Available' && status === 'True';
  for (const path of paths)
    if (!(await client.get(path)).body.status?.conditions?.some(isAvailable)) return undefined;
  return true;
}
