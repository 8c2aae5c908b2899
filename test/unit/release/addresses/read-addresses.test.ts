import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { readAddresses } from '../../../../src/release/addresses/read-addresses.ts';
import { memoryApi } from '../memory-api.ts';

const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'xerv' },
  spec: { type: 'LoadBalancer', ports: [{ name: 'http', port: 8080, targetPort: 'http' }] },
};

test.each([
  ['kind', 'kind://docker/dev/a', {}, /cloud-provider-kind/],
  ['minikube', '', { 'minikube.k8s.io/name': 'dev' }, /minikube tunnel/],
  ['a cloud', 'aws:///a', {}, /has no address\.$/],
])('says what a load balancer needs on %s', async (_, providerID, labels, why) => {
  const { api } = memoryApi({
    '/api/v1/namespaces/xerv/services/xerv': service,
    '/api/v1/nodes/a': { metadata: { name: 'a', labels }, spec: { providerID }, status: {} },
  });
  const [address] = (
    await readAddresses(api, 'xerv', parseManifest(JSON.stringify(service)))
  ).values();
  expect(address).toEqual({ state: 'missing', why: expect.stringMatching(why) });
});
