import { expect, test } from 'vitest';
import { apiKeySecretIn } from '../../src/values/api-key.ts';
import { chartDefaults } from '../../src/values/chart-values.ts';
import { getNode } from '../../src/values/tree.ts';
import { helms, type Rendering, render, renderError, renderNotes } from '../support/render.ts';

const auth = { enabled: true };
const on = { enabled: true };
const proxyOf = ({ podTemplate }: Rendering) => podTemplate.spec.containers[1];
const keyFrom = (name?: string, key?: string) => ({
  name: 'API_KEY',
  valueFrom: { secretKeyRef: { name, key } },
});

test.concurrent('the other values of auth change nothing while it is off', async () => {
  const { text } = await render({ auth: { existingSecret: 'mine' } });
  expect(text).toBe((await render({ auth: null })).text);
  expect(text).not.toContain('haproxy');
});

test.concurrent.each(helms)('the proxy takes the port of the API: %s', async (helm) => {
  const rendering = await render({ auth, server: { host: '::', apiPort: 8000 } }, { helm });
  const { container } = rendering;
  expect(container.args).toEqual(['serve', '--host', '127.0.0.1', '--port', '18080']);
  expect(container.ports.map(({ name }) => name)).toEqual(['metrics']);
  expect(JSON.stringify(container)).not.toMatch(/API_KEY|httpGet|tcpSocket/);
  expect(proxyOf(rendering)).toMatchObject({
    name: 'auth',
    env: [
      keyFrom('xerv-api-key', 'api-key'),
      { name: 'LISTEN_ADDRESS', value: ':::8000' },
      { name: 'XERV_ADDRESS', value: '127.0.0.1:18080' },
    ],
    ports: [{ name: 'http', containerPort: 8000 }],
    readinessProbe: { httpGet: { path: '/api/v1/health', port: 'http' }, periodSeconds: 5 },
    resources: { requests: { cpu: '25m', memory: '32Mi' } },
  });
  expect(proxyOf(rendering)?.securityContext).toEqual(container.securityContext);
  // The kubelet would replace these.
  expect(proxyOf(rendering)?.command?.join()).not.toMatch(/\$[$(]/);
  expect(rendering.find('Secret')).toBeUndefined();
});

test.concurrent.each([
  { ...auth, existingSecretKey: null, image: null },
  { ...auth, existingSecret: '123', existingSecretKey: 'true' },
])('the program and the chart agree on the Secret and the image: %j', async (given) => {
  const secret = apiKeySecretIn({ auth: given }, 'a.b');
  const proxy = proxyOf(await render({ auth: given }, { release: 'a.b' }));
  expect(proxy?.env[0]).toEqual(keyFrom(secret?.name, secret?.key));
  expect(proxy?.image).toBe(getNode(chartDefaults, ['auth', 'image']));
});

test.concurrent.each([
  ['istio', { dispatch: { backend: 'raft' }, replicaCount: 3 }],
  ['linkerd', { autoscaling: on }],
])('only the pods differ, and nothing else names the inner port: %s', async (provider, more) => {
  const values = {
    ...more,
    serviceMesh: { ...on, provider },
    networkPolicy: on,
    ingress: on,
    metrics: { onApiPort: true, serviceMonitor: on, podMonitor: on },
  };
  const [open, closed] = await Promise.all([render(values), render({ ...values, auth })]);
  const others = ({ objects, workload }: Rendering) => objects.filter((one) => one !== workload);
  expect(others(closed)).toEqual(others(open));
  expect(closed.podTemplate.metadata).toEqual(open.podTemplate.metadata);
  expect(closed.container.args).toContain('127.0.0.1');
  expect(proxyOf(closed)?.name).toBe('auth');
});

test.concurrent('the canary requires the same key, and pulls its proxy from the mirror', async () => {
  const { objects } = await render({
    auth,
    global: { imageRegistry: 'mirror.example.com' },
    serviceMesh: {
      ...on,
      provider: 'linkerd',
      linkerd: { trafficSplit: { ...on, canary: { image: { tag: 'next' } } } },
    },
  });
  const [stable, canary] = objects
    .filter(({ kind }) => kind === 'Deployment')
    .map(({ spec }) => getNode(spec, ['template', 'spec', 'containers', 1]));
  expect(canary).toEqual(stable);
  expect(canary).toHaveProperty('image', expect.stringMatching(/^mirror.example.com\/library\//));
});

test.concurrent('the inner port collides with no other, and receives the pipeline', async () => {
  const { container } = await render({
    auth,
    server: { apiPort: 18081 },
    extraPorts: [{ name: 'hooks', port: 80, targetPort: 18080 }],
    pipeline: { existingSecret: 'orders' },
  });
  expect(container.args.at(-1)).toBe('18082');
  expect(container).toHaveProperty(
    'lifecycle.postStart.exec.command.4',
    'http://127.0.0.1:18082/api/v1',
  );
});

test.concurrent('the proxy gets a user id only if neither the values nor OpenShift set one', async () => {
  const without = await render({ auth, podSecurityContext: { runAsUser: null } });
  expect(proxyOf(without)).toHaveProperty('securityContext.runAsUser', 99);
  const args = ['--api-versions', 'security.openshift.io/v1'];
  expect((await render({ auth }, { args })).text).not.toContain('runAsUser');
});

test.concurrent('the VerticalPodAutoscaler leaves the proxy alone', async () => {
  const vpa = { ...on, containerPolicies: [{ containerName: 'xerv' }] };
  const { spec } = (await render({ auth, vpa })).get('VerticalPodAutoscaler');
  expect(getNode(spec, ['resourcePolicy', 'containerPolicies'])).toContainEqual({
    containerName: 'auth',
    mode: 'Off',
  });
});

test.concurrent('refuses every setting that bypasses the key, and says why', async () => {
  const values = {
    command: ['xerv'],
    args: ['serve'],
    initContainers: [{ name: 'auth', image: 'a' }],
    extraContainers: [{ name: 'relay', image: 'a', args: ['--upstream=localhost:18080'] }],
    lifecycle: { preStop: { httpGet: { port: 'http' } } },
  };
  const error = await renderError({ ...values, auth });
  for (const text of [
    'command could make XERV listen where no API key is required',
    'args could make XERV listen where no API key is required',
    'initContainers has a container auth',
    'extraContainers has a container relay that names port 18080',
    'lifecycle.preStop.httpGet cannot reach XERV',
  ])
    expect(error).toContain(text);
  expect((await render(values)).container.args).toEqual(['serve']);
});

test.concurrent('the notes say how to get the key, and where it can be read', async () => {
  const notes = await renderNotes({
    auth: { ...auth, resources: null },
    service: { type: 'LoadBalancer' },
    ingress: on,
    autoscaling: on,
  });
  for (const text of [
    `get secret xerv-api-key -o go-template='{{index .data "api-key" | base64decode}}'`,
    'curl -sS localhost:18080/api/v1/status',
    'port-forward svc/xerv 8080',
    'the API key can be read on its way to the LoadBalancer Service',
    'requests and the API key may travel unencrypted',
    'set auth.resources.requests.cpu',
  ])
    expect(notes).toContain(text);
  expect(notes).not.toContain('asks for no password');
});

test('only probeEveryContainer gives every container both probes', async () => {
  const values = {
    auth: { enabled: true },
    dispatch: { backend: 'redis', redis: { bundled: { enabled: true } } },
  };
  const countProbes = async (more: object) => {
    const { objects } = await render({ ...values, ...more });
    return JSON.stringify(objects).match(/"(liveness|readiness)Probe"/g)?.length;
  };
  expect(await countProbes({})).toBe(3);
  expect(await countProbes({ probeEveryContainer: true })).toBe(6);
});
