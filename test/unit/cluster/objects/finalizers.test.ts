import { expect, test } from 'vitest';
import { waitForRemoval } from '../../../../src/apply/uninstall/helm-uninstall.ts';
import { describeHeld, findHeldObjects } from '../../../../src/cluster/objects/finalizers.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { leftProblems, objectProblems } from '../../../../src/release/record/object-states.ts';
import { fakeClock } from '../../../support/fake-clock.ts';
import { printed } from '../../../support/printed.ts';
import { run } from '../../../support/release.ts';
import { memoryApi } from '../../release/memory-api.ts';

const target = {
  context: 'c',
  server: 's',
  identity: 'i',
  namespace: 'team',
  release: 'xerv',
  flags: undefined,
};
const configMaps = '/api/v1/namespaces/team/configmaps';
const deletionTimestamp = '2026-01-01T00:00:00Z';
const held = { name: 'held', deletionTimestamp, finalizers: ['finalizer.keda.sh'] };

test('an uninstall reports only deleted objects as removed, and what the rest waits for', async () => {
  const { api } = memoryApi({ [`${configMaps}/held`]: { metadata: held } });
  const names = ['held', 'gone'];
  const manifest = parseManifest(
    names
      .map((name) => `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`)
      .join(''),
  );
  const deps = { api, ...fakeClock() };
  const { events, result } = await run(
    waitForRemoval(deps, { target, removes: manifest }, new AbortController().signal),
  );
  expect(events).toEqual([{ type: 'removed', object: 'ConfigMap gone' }]);
  const [problem] = leftProblems(result, target);
  expect(problem?.why).toContain('waits for KEDA (finalizer finalizer.keda.sh)');
  expect(printed(problem?.next)).toContain(
    `kubectl --context c -n team patch configmap held --type=merge -p 'metadata: {finalizers: null}'`,
  );
  const [missing] = objectProblems(
    result.map((state) => ({ ...state, state: 'missing' })),
    target,
  );
  expect(missing?.message).toBe('Missing in the cluster: ConfigMap held.');
  expect(JSON.stringify(missing)).not.toMatch(/deleted|again/);
});

test('finds what a namespace waits for from its controller’s message', async () => {
  const message =
    'Some resources are remaining: configmaps. has 1 resource instances, scaledobjects.keda.sh has 1 resource instances';
  const { api } = memoryApi(
    {
      '/api/v1/namespaces/team': {
        metadata: { name: 'team' },
        status: {
          phase: 'Terminating',
          conditions: [{ type: 'NamespaceContentRemaining', status: 'True', message }],
        },
      },
      [`${configMaps}/held`]: { metadata: held },
      '/apis/keda.sh/v1alpha1/namespaces/team/scaledobjects/xerv': {
        metadata: { ...held, name: 'xerv' },
      },
    },
    { '/apis/keda.sh': { preferredVersion: { groupVersion: 'keda.sh/v1alpha1' } } },
  );
  expect(await findHeldObjects(api, 'team')).toEqual([
    { resource: 'configmaps', name: 'held', namespace: 'team', finalizers: held.finalizers },
    {
      resource: 'scaledobjects.keda.sh',
      name: 'xerv',
      namespace: 'team',
      finalizers: held.finalizers,
    },
  ]);
});

test.each([
  ['persistentvolumeclaims', /^Once no pod mounts it, its data is lost/],
  ['persistentvolume', /^Wait until it is gone\.$/],
  ['persistentvolumeclaim', /^Once no pod mounts it, its data is lost/],
])('never suggests removing the finalizer of a %s', (resource, advice) => {
  const object = { resource, name: 'data', namespace: 'team', finalizers: ['example.com/a'] };
  expect(describeHeld(object, target).next).toMatch(advice);
  expect(printed(describeHeld(object, target).next)).not.toContain('kubectl');
});
