import { expect, test, vi } from 'vitest';
import { disownFields, freeReplicas } from '../../../src/apply/field-manager.ts';
import type { Stored } from '../../support/memory/api.ts';
import { type Change, openChange } from '../../support/memory/change.ts';

const path = '/apis/apps/v1/namespaces/xerv/statefulsets/xerv';
const replicas = { 'f:spec': { 'f:replicas': {} } };
const entry = (manager: string, fieldsV1: Stored = replicas) => ({
  manager,
  operation: 'Update',
  fieldsV1,
});
const setOwners = ({ api }: Change, ...managedFields: Stored[]) =>
  api.patch('StatefulSet', 'xerv', { metadata: { managedFields } });

test('only our entry is removed, even if someone adds theirs meanwhile', async () => {
  const change = await openChange();
  change.api.before(/^PATCH/, () => setOwners(change, entry('create-xerv-deploy'), entry('keda')));
  await disownFields(change.deps.api, path);
  expect(change.owners()).toEqual(['keda: replicas']);
});

test('every owner loses the replicas, and keeps its other fields', async () => {
  const change = await openChange();
  const others = { 'f:metadata': { 'f:labels': {} } };
  setOwners(
    change,
    entry('keda'),
    entry('helm', { ...replicas, ...others }),
    entry('flux', others),
  );
  await freeReplicas(change.deps.api, path);
  expect(change.main().metadata.managedFields).toEqual([
    entry('helm', others),
    entry('flux', others),
  ]);
});

test.each([
  { status: 409, attempts: 5 },
  { status: 403, attempts: 1 },
])('status $status is a failure after attempt $attempts', async ({ status, attempts }) => {
  const { api, deps } = await openChange();
  const refuse = vi.fn(() => status);
  api.onRequest = (request) => request.startsWith('PATCH') && refuse();
  expect(await freeReplicas(deps.api, path)).toMatchObject({ ok: false });
  expect(refuse).toHaveBeenCalledTimes(attempts);
});
