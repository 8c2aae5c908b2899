// A warning about a mesh must end once the user has set up the mesh in another way than through our values.

import { expect, test } from 'vitest';
import { type CheckSituation, runCheck } from '../../../support/check-input.ts';
import { expectStatuses } from '../../../support/check-table.ts';
import { mesh, outside } from '../../../support/mesh-situations.ts';

const [opaque, skipped] = [
  'config.linkerd.io/opaque-ports',
  'config.linkerd.io/skip-outbound-ports',
];

const natsIn = (
  provider: 'istio' | 'linkerd',
  answers: CheckSituation['answers'] = {},
  url = 'nats://queue.data.svc',
): CheckSituation => ({
  values: mesh(
    provider,
    { injection: { bypassNats: false } },
    { dispatch: { backend: 'nats', nats: { url } } },
  ),
  answers,
});
const service = (port: object, annotations = {}, name = 'queue') => ({
  [`/services/${name}`]: {
    metadata: { name, namespace: 'data', annotations },
    spec: { ports: [{ port: 4222, ...port }] },
  },
});
const headless = {
  '/services/queue': {
    metadata: { name: 'queue', namespace: 'data', annotations: { [opaque]: '4222' } },
    spec: { clusterIP: 'None', ports: [{ port: 4222 }] },
  },
};
const namespace = (name: string, annotations: object) => ({
  [`/namespaces/${name}`]: { metadata: { name, annotations } },
});

const twoServers = (second: object) =>
  natsIn(
    'istio',
    { ...service({ appProtocol: 'tcp' }), ...service(second, {}, 'spare') },
    'nats://queue.data.svc,nats://spare.data.svc',
  );

/** The release renders the NATS Service without `appProtocol`, but the live one has it. */
function declaredBy(...managedFields: object[]): CheckSituation {
  const metadata = { name: 'queue', namespace: 'data', labels: {}, annotations: {} };
  const live = {
    metadata: { ...metadata, managedFields },
    spec: { ports: [{ port: 4222, appProtocol: 'tcp' }] },
  };
  return {
    ...natsIn('istio', { '/services/queue': live }),
    objects: [{ apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 4222 }] } }],
  };
}
const helm = { manager: 'helm' };

const entry = (host: string, number: number, exportTo?: string[]) => ({
  apiVersion: 'networking.istio.io/v1',
  kind: 'ServiceEntry',
  metadata: { name: 'cache', namespace: 'data', labels: {}, annotations: {} },
  spec: { hosts: [host], ports: [{ number }], ...(exportTo && { exportTo }) },
});
const withEntry = (host: string, number = 6380, exportTo?: string[]): CheckSituation => ({
  ...outside({ enabled: false }, 'REGISTRY_ONLY'),
  objects: [entry(host, number, exportTo)],
});
const withoutPortInUrl = (number: number): CheckSituation => ({
  ...withEntry('cache.example.com', number),
  values: mesh(
    'istio',
    { serviceEntry: { enabled: false } },
    { dispatch: { backend: 'redis', redis: { url: 'redis://cache.example.com' } } },
  ),
});

// biome-ignore format: one row per line
expectStatuses([
  ['XV-542', 'appProtocol tcp', natsIn('istio', service({ appProtocol: 'tcp' })), ['pass']],
  ['XV-542', 'a port named tcp-client', natsIn('istio', service({ name: 'tcp-client' })), ['pass']],
  ['XV-542', 'TCP on another port', natsIn('istio', service({ port: 6222, appProtocol: 'tcp' })), ['warn']],
  ['XV-542', 'TCP on both servers', twoServers({ appProtocol: 'tcp' }), ['pass']],
  ['XV-542', 'TCP on one of two servers', twoServers({}), ['warn']],
  ['XV-542', 'an appProtocol that the upgrade drops', declaredBy(helm), ['warn']],
  ['XV-542', 'the same behind a load balancer', declaredBy(helm, { manager: 'cloud', subresource: 'status' }), ['warn']],
  ['XV-542', 'an appProtocol that kubectl added', declaredBy(helm, { manager: 'kubectl-patch' }), ['pass']],
  ['XV-542', 'appProtocol linkerd.io/opaque', natsIn('linkerd', service({ appProtocol: 'linkerd.io/opaque' })), ['pass']],
  ['XV-542', 'an opaque port', natsIn('linkerd', service({}, { [opaque]: '25,4200-4300' })), ['pass']],
  ['XV-542', 'appProtocol linkerd.io/tcp', natsIn('linkerd', service({ appProtocol: 'linkerd.io/tcp' })), ['pass']],
  ['XV-542', 'an opaque port of a headless Service', natsIn('linkerd', headless), ['warn']],
  ['XV-542', 'another opaque port', natsIn('linkerd', service({}, { [opaque]: '42220' })), ['warn']],
  ['XV-542', 'an opaque port of its namespace', natsIn('linkerd', { ...service({}), ...namespace('data', { [opaque]: '4222' }) }), ['pass']],
  ['XV-542', 'a port that our namespace skips', natsIn('linkerd', namespace('xerv', { [skipped]: '4222' })), ['pass']],
  ['XV-507', 'a ServiceEntry of the user', withEntry('cache.example.com'), ['pass']],
  ['XV-507', 'one with a wildcard', withEntry('*.example.com'), ['pass']],
  ['XV-507', 'one for another host', withEntry('mail.example.com'), ['warn']],
  ['XV-507', 'one for another port', withEntry('cache.example.com', 443), ['warn']],
  ['XV-507', 'one for the default port of the URL', withoutPortInUrl(6379), ['pass']],
  ['XV-507', 'one that lacks that default port', withoutPortInUrl(443), ['warn']],
  ['XV-507', 'one that is exported to our namespace', withEntry('cache.example.com', 6380, ['.', 'xerv']), ['pass']],
  ['XV-507', 'one that stays in another namespace', withEntry('cache.example.com', 6380, ['.']), ['warn']],
]);

test.each([
  ['readable', service({}), false],
  ['forbidden', { '/services/queue': 403 }, true],
])(
  'XV-542 words its warning by what it has seen: the Service is %s',
  async (_, answers, isCondition) => {
    const [result] = await runCheck('XV-542', natsIn('istio', answers));
    expect([result?.status, result?.message.includes('unless')]).toEqual(['warn', isCondition]);
  },
);

test.each([
  ['a Service', service({}), 'set appProtocol: linkerd.io/opaque on the NATS Service’s port'],
  ['a headless Service', headless, `annotate the NATS pods with ${opaque}`],
])('XV-542 advises what Linkerd reads for %s', async (_, answers, advice) => {
  const [result] = await runCheck('XV-542', natsIn('linkerd', answers));
  expect(result?.remedies?.at(-1)?.text).toBe(`Or ${advice}.`);
});
