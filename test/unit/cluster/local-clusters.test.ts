import { expect, test } from 'vitest';
import { isLocalContext } from '../../../src/cluster/local-clusters.ts';

test.each([
  'kind-kind',
  'k3d-k3s-default',
  'minikube',
  'docker-desktop',
  'rancher-desktop',
  'orbstack',
  'colima',
  'colima-work',
])('the context %s is local', (context) => {
  expect(isLocalContext(context)).toBe(true);
});

test.each(['default', 'microk8s', 'kubernetes-admin@kubernetes', 'kind', 'my-minikube', 'prod'])(
  'the context %s may lead to a server',
  (context) => {
    expect(isLocalContext(context)).toBe(false);
  },
);
