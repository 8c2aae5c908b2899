import { expect, test } from 'vitest';
import type { StepsInput } from '../../../src/plan/steps/steps-input.ts';
import { identified } from '../../support/identified.ts';
import { failed, openChange } from '../../support/memory/change.ts';
import { claim, raftSet } from '../../support/memory/manifests.ts';

const helmMarks = {
  labels: { 'app.kubernetes.io/managed-by': 'Helm' },
  annotations: { 'meta.helm.sh/release-name': 'xerv', 'meta.helm.sh/release-namespace': 'xerv' },
};
const objects: StepsInput['objects'] = [
  {
    ...identified('StatefulSet/xerv'),
    action: 'changed',
    changes: [{ kind: 'removed', path: 'spec.minReadySeconds' }],
  },
  { ...identified('PersistentVolumeClaim/foreign'), action: 'unchanged', changes: [] },
];

/** kubectl has created the StatefulSet, and the PVC belongs to someone else. */
async function open() {
  const unrecorded = {} as StepsInput['change']['unrecorded'];
  const change = await openChange({
    to: [claim('foreign'), raftSet()],
    change: { takesOver: true, unrecorded },
  });
  const managedFields = [
    {
      manager: 'kubectl-create',
      operation: 'Update',
      fieldsV1: { 'f:spec': { 'f:template': {} } },
    },
  ];
  change.api.patch('StatefulSet', 'xerv', { metadata: { annotations: null, managedFields } });
  change.api.put(claim('foreign'));
  return change;
}

test('helm gets only XERV’s own objects, in the version that was read', async () => {
  const { run, sent, main, owners } = await open();
  const { resourceVersion } = main().metadata;
  expect(await run('take over')).toBeUndefined();
  expect(sent).toMatchObject([
    {
      request: 'PATCH statefulsets/xerv',
      query: 'fieldManager=helm',
      body: { metadata: { ...helmMarks, resourceVersion } },
    },
  ]);
  expect(owners()).toEqual(['helm: template']);
});

test('for helm 3, only the changed objects are applied in helm’s name', async () => {
  const { run, sent, progress } = await open();
  expect(await run('remove the fields', { objects })).toBeUndefined();
  expect(sent).toMatchObject([
    {
      request: 'PATCH statefulsets/xerv',
      query: 'fieldManager=helm&force=true',
      body: { metadata: helmMarks, spec: raftSet().spec },
    },
  ]);
  expect(progress.podsNeedCreatedSecrets).toBe(true);
});

test.each([
  { step: 'take over', method: 'GET' },
  { step: 'take over', method: 'PATCH' },
  { step: 'remove the fields', method: 'PATCH' },
])('the step $step fails if its $method is refused', async ({ step, method }) => {
  const { api, run } = await open();
  api.refuse(new RegExp(`^${method} statefulsets`));
  expect(await run(step, { objects })).toMatchObject(failed);
});
