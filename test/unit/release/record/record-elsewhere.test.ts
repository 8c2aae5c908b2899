import { expect, test } from 'vitest';
import { copiedFrom } from '../../../../src/cluster/helm/storage/misplaced-record.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import type { ReleaseHistory, StoredRelease } from '../../../../src/cluster/types.ts';
import { readRollbackRevision } from '../../../../src/plan/rollback/rollback-revision.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { ReleaseReader } from '../../../../src/release/types.ts';

const release = (revision: number, namespace: string) =>
  ({
    name: 'xerv',
    namespace: 'staging',
    revision,
    chartName: 'xerv',
    manifest: new Manifest(`apiVersion: apps/v1
kind: Deployment
metadata:
  name: xerv
  namespace: "${namespace}"
spec:
  template:
    spec:
      containers: []
`),
  }) as StoredRelease;

test('a record that someone corrected is still a copy if its manifest is not corrected', () => {
  expect(copiedFrom(release(1, 'prod'))).toBe('prod');
  expect(copiedFrom(release(1, 'staging'))).toBeUndefined();
});

test('no rollback goes to a copied revision among the release’s own', async () => {
  const target = { namespace: 'staging', release: 'xerv' } as Target;
  const history = { newest: release(12, 'staging'), revisions: [] } as unknown as ReleaseHistory;
  const releases = { revision: async () => ({ ok: true, value: release(1, 'prod') }) };
  const deps = { releases } as unknown as ReleaseReader;
  await expect(readRollbackRevision(deps, target, history, 1)).rejects.toThrow(
    'Revision 1 of release xerv was copied from namespace prod',
  );
});
