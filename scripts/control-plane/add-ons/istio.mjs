import { json } from 'node:stream/consumers';
import { applyAll } from './apply.mjs';
import { webhookObject } from './objects.mjs';
import { serveJson } from './serve.mjs';

const POD_LABEL = 'sidecar.istio.io/inject';
const NAMESPACE_LABEL = 'istio-injection';

/** A native sidecar with Istio's default size. */
const PROXY = {
  name: 'istio-proxy',
  image: 'docker.io/istio/proxyv2:simulated',
  restartPolicy: 'Always',
  resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '2', memory: '1Gi' } },
  securityContext: {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    runAsNonRoot: true,
    runAsUser: 1337,
  },
};

/** As in Istio, a namespace asks for all pods that do not opt out. In a namespace without the label, a pod asks for itself. */
const SELECTORS = [
  {
    name: 'namespace.sidecar-injector.istio.io',
    namespaceSelector: { matchLabels: { [NAMESPACE_LABEL]: 'enabled' } },
    objectSelector: {
      matchExpressions: [{ key: POD_LABEL, operator: 'NotIn', values: ['false'] }],
    },
  },
  {
    name: 'object.sidecar-injector.istio.io',
    namespaceSelector: { matchExpressions: [{ key: NAMESPACE_LABEL, operator: 'DoesNotExist' }] },
    objectSelector: { matchLabels: { [POD_LABEL]: 'true' } },
  },
];

/**
 * Serves Istio's sidecar injector, and registers it with the API server.
 * @param {import('../api.mjs').Client} client
 * @param {string} directory of the control plane
 */
export async function serveInjector(client, directory) {
  const { port, caBundle } = await serveJson(directory, async (request) =>
    inject(await json(request)),
  );
  const plain = webhookObject('Mutating', {
    name: 'istio-sidecar-injector',
    labels: { app: 'istiod', 'istio.io/rev': 'default' },
    clientConfig: { url: `https://127.0.0.1:${port}`, caBundle },
  });
  const webhooks = SELECTORS.map((selectors) => ({ ...plain.webhooks[0], ...selectors }));
  const configuration = { ...plain, webhooks };
  await applyAll(client, [configuration]);
}

/** @param {any} review an AdmissionReview of a new pod */
function inject({ apiVersion, kind, request: { uid, object } }) {
  const { containers, initContainers = [] } = object.spec;
  const hasProxy = [...containers, ...initContainers].some(({ name }) => name === PROXY.name);
  const addition = { op: 'add', path: '/spec/initContainers', value: [PROXY, ...initContainers] };
  const patch = Buffer.from(JSON.stringify(hasProxy ? [] : [addition])).toString('base64');
  return { apiVersion, kind, response: { uid, allowed: true, patchType: 'JSONPatch', patch } };
}
