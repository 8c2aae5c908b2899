import { expect, test, vi } from 'vitest';
import { detachClaims, keepOnUninstall } from '../../../src/apply/keep-claims.ts';
import type { ManifestObject } from '../../../src/cluster/objects/manifest.ts';
import { type Change, openChange } from '../../support/memory/change.ts';
import { claim, manifestOf, raftSet } from '../../support/memory/manifests.ts';

const kept = manifestOf([claim('first'), claim('second')]).objects;
const holders = kept.map((object) => ({ object, claims: [], isUnsure: false }));
const open = () =>
  openChange({
    from: [raftSet(), claim('first'), claim('second'), claim('other')],
    to: [raftSet()],
  });
const metadata = { annotations: { 'helm.sh/resource-policy': 'keep' } };
const marks = kept.map(({ metadata: { name } }) => ({
  request: `PATCH persistentvolumeclaims/${name}`,
  body: { metadata },
}));

test('an upgrade gives each PVC the policy keep before helm runs', async () => {
  const { runAll, sent } = await open();
  await runAll({ holders });
  expect(sent.slice(0, 3)).toMatchObject([...marks, { request: 'helm upgrade' }]);
});

test('helm does not run if one PVC cannot be marked', async () => {
  const { api, runAll, requests } = await open();
  api.refuse(/^PATCH .*second/);
  expect(await runAll({ holders })).toMatchObject({ outcome: 'failed' });
  expect(requests()).not.toContain('helm upgrade');
});

test('an uninstall marks the PVCs both in the cluster and in helm’s record', async () => {
  const { deps, record, sent } = await open();
  expect(await keepOnUninstall(deps, await record(1), kept)).toMatchObject({ ok: true });
  expect(sent.slice(0, 2)).toMatchObject(marks);
  const policies = (await record(1)).manifest.objects.map(
    (object) => object.metadata.annotations?.['helm.sh/resource-policy'],
  );
  expect(policies).toEqual([undefined, 'keep', 'keep', undefined]);
});

test.each<{ trouble: string; arrange: (change: Change) => unknown }>([
  { trouble: 'a PVC cannot be marked', arrange: ({ api }) => api.refuse(/^PATCH .*second/) },
  { trouble: 'the record cannot be changed', arrange: ({ api }) => api.refuse(/^PATCH secrets/) },
  {
    trouble: 'the record cannot be read back',
    arrange: ({ api }) => api.before(/^PATCH secrets/, () => api.refuse(/^GET secrets/)),
  },
  {
    trouble: 'the edit has no effect',
    arrange: ({ deps }) =>
      vi.spyOn(deps.releases, 'change').mockResolvedValue({ ok: true, value: undefined }),
  },
  {
    trouble: 'the record is gone',
    arrange: ({ deps }) =>
      vi.spyOn(deps.releases, 'revision').mockResolvedValue({ ok: true, value: undefined }),
  },
  {
    trouble: 'the record has lost the PVCs',
    arrange: async ({ deps, record }) =>
      deps.releases.change(await record(1), { manifest: () => '' }),
  },
])('an uninstall may not start if $trouble', async ({ arrange }) => {
  const change = await open();
  const release = await change.record(1);
  await arrange(change);
  expect(await keepOnUninstall(change.deps, release, kept)).toMatchObject({ ok: false });
});

test('a StatefulSet is told to retain its PVCs, and a refusal is a failure', async () => {
  const { api, deps, sent } = await open();
  const keep = () =>
    detachClaims(deps, 'xerv', {
      object: raftSet() as ManifestObject,
      claims: [],
      isUnsure: false,
    });
  expect(await keep()).toMatchObject({ ok: true });
  expect(sent.map(({ body }) => body)).toEqual([
    { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } } },
  ]);
  api.refuse(/^PATCH/);
  expect(await keep()).toMatchObject({ ok: false });
});
