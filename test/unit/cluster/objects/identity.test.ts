import { describe, expect, test, vi } from 'vitest';
import { finishRemovals } from '../../../../src/apply/helm/finish.ts';
import type { Attempt } from '../../../../src/apply/steps/step.ts';
import { findExtraIndex } from '../../../../src/checks/shared/find-value.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { withHelmMetadata } from '../../../../src/cluster/objects/as-helm.ts';
import { describeName, idOf, idsOf, storedKeys } from '../../../../src/cluster/objects/identity.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { type LiveObject, planObjects } from '../../../../src/plan/compare/objects.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { checkInput } from '../../../support/check-input.ts';
import { fakeTransport } from '../fake-transport.ts';

const service = (namespace: string, apiVersion = 'v1'): ManifestObject => ({
  apiVersion,
  kind: 'Service',
  metadata: { name: 'xerv', namespace, labels: {}, annotations: {} },
  spec: { note: `${apiVersion} ${namespace}` },
});
const [own, alias, custom] = [service('xerv'), service('shop'), service('xerv', 'example.com/v1')];
const all = [own, alias, custom];

/** @param uid is given if all ids lead to one live object */
function plan(recorded: ManifestObject[], wanted: ManifestObject[], uid?: string): string[] {
  const live = new Map(
    [...wanted, ...recorded].map((one) => {
      const id = idOf(one, 'xerv');
      const object = { ...one, metadata: { ...one.metadata, uid: uid ?? id } } as Tree;
      return [id, { state: 'present', object } satisfies LiveObject];
    }),
  );
  return planObjects({
    namespace: 'xerv',
    recorded,
    wanted,
    live,
    dryRuns: [],

    serverSide: false,
  })
    .filter(({ action }) => action !== 'unchanged')
    .map((one) => `${one.action} ${describeName(one)}`);
}

test('an empty namespace is the release’s, and the version does not count', () => {
  expect(idOf(service('', 'example.com/v2'), 'xerv')).toBe(idOf(custom, 'xerv'));
});

describe('objects of one kind and name', () => {
  test('plan no change', () => {
    expect(plan(all, all)).toEqual([]);
  });

  test.each([
    ['Service/xerv', own],
    ['Service/xerv in namespace shop', alias],
    ['Service/xerv of example.com', custom],
  ])('show an edit or removal of %s as just that', (name, object) => {
    const others = all.filter((one) => one !== object);
    expect(plan(all, [...others, { ...object, spec: { note: 'new' } }])).toEqual([
      `changed ${name}`,
    ]);
    expect(plan(all, others)).toEqual([`removed ${name}`]);
  });

  test('are the only ones whose keys a saved plan qualifies', () => {
    const ids = idsOf([own, alias, { ...alias, kind: 'Secret' }], 'xerv');
    expect([...storedKeys(ids).keys()]).toEqual([
      '/Service/xerv/xerv',
      '/Service/shop/xerv',
      'Secret/xerv',
    ]);
  });

  test('lead to their own items of extraObjects', () => {
    const input = checkInput({ values: { extraObjects: [alias, custom] as Tree[] }, objects: all });
    expect(all.map((one) => findExtraIndex(one, input))).toEqual([undefined, 0, 1]);
  });
});

test.each([
  { scope: 'has namespaces', namespaced: true, removals: 1 },
  { scope: 'has none', namespaced: false, removals: 0 },
])(
  'a new namespace removes $removals objects of a custom kind that $scope',
  async ({ namespaced, removals }) => {
    const moved = service('shop', custom.apiVersion);
    const planned = plan([custom], [moved], namespaced ? undefined : 'same');
    expect(planned.filter((line) => line.startsWith('removed'))).toHaveLength(removals);

    const target = { release: 'xerv', namespace: 'xerv' };
    const { metadata } = withHelmMetadata(custom, target, true);
    const live = { metadata: { ...metadata, namespace: namespaced ? 'xerv' : undefined } };
    const resources = [{ name: 'services', kind: 'Service', namespaced }];
    const transport = fakeTransport(({ path }) => ({
      json: path.endsWith('/v1') ? { resources } : live,
    }));
    const api = { ...createApi(transport, 1_000), delete: vi.fn(async () => ({ ok: true })) };
    const change = { target, recorded: [custom], manifest: { objects: [moved] } };
    await finishRemovals({ deps: { api }, change } as unknown as Attempt, []);
    expect(api.delete).toHaveBeenCalledTimes(removals);
  },
);
