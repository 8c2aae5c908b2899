import { expect, it } from 'vitest';
import { locateObjects } from '../../../../src/cluster/api/address.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { pluralOf } from '../../../../src/cluster/api/resources.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { MemoryApi } from '../../../support/memory/api.ts';

function locate(apiVersion: string, kind: string, namespace?: string, api = new MemoryApi()) {
  api.put({
    kind: 'CustomResourceDefinition',
    metadata: { name: 'mice.example.com' },
    spec: {
      group: 'example.com',
      versions: [{ name: 'v2' }],
      names: { kind: 'Mouse', plural: 'mice' },
    },
  });
  const object = { apiVersion, kind, metadata: { name: 'a', namespace } };
  return locateObjects(createApi(api, 1_000), 'xerv', [object]);
}

it.each([
  ['v1', 'ConfigMap', undefined, ['/api/v1/namespaces/xerv/configmaps/a']],
  ['v1', 'ConfigMap', '', ['/api/v1/namespaces/xerv/configmaps/a']],
  ['v1', 'ConfigMap', 'jobs', ['/api/v1/namespaces/jobs/configmaps/a']],
  ['v1', 'Namespace', 'jobs', ['/api/v1/namespaces/a']],
  ['example.com/v1', 'Mouse', 'jobs', ['/apis/example.com/v2/namespaces/jobs/mice/a']],
  ['example.com/v2', 'Cat', 'jobs', []],
])('locates %s %s with the namespace %j', async (apiVersion, kind, namespace, paths) => {
  const { located, failed } = await locate(apiVersion, kind, namespace);
  expect(located.map(({ path }) => path)).toEqual(paths);
  expect(failed).toEqual([]);
});

it('reports a kind that it could not look up', async () => {
  const api = new MemoryApi();
  api.refuse(/^GET/);
  expect(await locate('apps/v1', 'DaemonSet', 'jobs', api)).toMatchObject({
    located: [],
    failed: [{ failure: { kind: 'forbidden' } }],
  });
});

it('reads an empty namespace in a manifest as a missing one', () => {
  const [object] = parseManifest(
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ""}}',
  );
  expect(object?.metadata).toEqual({ name: 'a', labels: {}, annotations: {} });
});

it('guesses the plural of a kind', () => {
  expect(['Gateway', 'NetworkPolicy', 'Ingress'].map(pluralOf)).toEqual([
    'gateways',
    'networkpolicies',
    'ingresses',
  ]);
});
