// @module-tag slow
import { expect, test, vi } from 'vitest';
import { parseManifest, workloadsOf } from '../../src/cluster/objects/manifest.ts';
import type { StreamKubectl } from '../../src/cluster/process/stream-kubectl.ts';
import { describeAddresses, firstRequest } from '../../src/release/addresses/next-steps.ts';
import type { ReleasePods } from '../../src/release/pods/find-pods.ts';
import { forwardApi } from '../../src/release/pods/forward-api.ts';
import { printed } from '../support/printed.ts';
import { render } from '../support/render.ts';
import { makePod } from '../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const reachability = { addresses: new Map() };

async function withCanary(values: object = {}) {
  const linkerd = { trafficSplit: { enabled: true } };
  const serviceMesh = { enabled: true, provider: 'linkerd', linkerd };
  return parseManifest((await render({ serviceMesh, ...values })).text);
}

test('no address is that of the canary, or of a Service that the user adds', async () => {
  const ports = [{ name: 'http', port: 80 }];
  const objects = await withCanary({
    auth: { enabled: true, existingSecret: 'key' },
    httpRoute: { enabled: true, hostnames: ['a.example.com'], parentRefs: [{ name: 'way' }] },
    extraObjects: [{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' }, spec: { ports } }],
  });
  // A release without a record has its objects in another order.
  for (const ordered of [objects, objects.toReversed()]) {
    const lines = [describeAddresses, firstRequest].flatMap((describe) =>
      printed(describe(ordered, target, reachability)),
    );
    expect(lines).toEqual([
      expect.stringContaining('http://xerv.xerv.svc:8080'),
      expect.stringContaining('a.example.com, on the ports of its Gateway'),
      expect.stringContaining(' svc/xerv '),
    ]);
  }
});

test('the canary is not the main workload if its name is cut to the same length', async () => {
  const fullnameOverride = 'x'.repeat(63);
  const [main] = workloadsOf(await withCanary({ fullnameOverride }));
  expect(main?.name).not.toContain('canary');
});

test('port-forward does not lead to the canary', async () => {
  const pods = workloadsOf(await withCanary()).map(({ name, object: { spec } }) => {
    const pod = makePod(name, { ready: true, spec: { ...spec.template?.spec } });
    return { ...pod, metadata: { ...pod.metadata, labels: spec.template?.metadata.labels } };
  });
  const stop = new AbortController();
  const kubectl = vi.fn<StreamKubectl>(async () => void stop.abort());
  const release = { target, pods: pods.toReversed(), sleep: async () => {} };
  const forwarder = { kubectl, onOpen: () => {}, notify: () => {} };
  await forwardApi(release as unknown as ReleasePods, 9000, forwarder, stop.signal);
  expect(kubectl.mock.calls[0]?.[0][1]).toBe('pod/xerv');
});
