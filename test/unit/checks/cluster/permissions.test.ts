import { expect, test } from 'vitest';
import { uninstallPermissionProblems } from '../../../../src/checks/cluster/permissions.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import type { Transport } from '../../../../src/cluster/api/transport.ts';
import { toObjects } from '../../../../src/cluster/objects/manifest.ts';

/** An API server on which the user may do everything in these namespaces or with these objects, and nothing else. */
const adminOf = (places: readonly string[]): Transport => ({
  send: async ({ body = '{}' }) => {
    const { namespace, name } = JSON.parse(body).spec?.resourceAttributes ?? {};
    const allowed = places.includes(namespace) || places.includes(`${namespace}/${name}`);
    const review = JSON.stringify({ status: { allowed } });
    return {
      answered: true,
      answer: { status: 201, contentType: 'application/json', body: review },
    };
  },
  close: async () => {},
});

const dashboard = toObjects({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'dashboard', namespace: 'monitoring' },
});

const problemsFor = (...places: string[]) =>
  uninstallPermissionProblems(createApi(adminOf(places), 1000), 'xerv', dashboard);

test('an object needs permissions in its own namespace', async () => {
  expect(await problemsFor('xerv', 'monitoring')).toEqual([]);
  expect(await problemsFor('xerv')).toMatchObject([
    {
      message: 'You lack permissions that this uninstall needs in namespace monitoring.',
      why: 'Not allowed: get configmaps dashboard, delete configmaps dashboard.',
    },
  ]);
});

test('in another namespace, the permissions for that one object are enough', async () => {
  expect(await problemsFor('xerv', 'monitoring/dashboard')).toEqual([]);
});
