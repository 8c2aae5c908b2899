import { expect, test } from 'vitest';
import { waitForRemoval } from '../../../../src/apply/uninstall/helm-uninstall.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import type { Target } from '../../../../src/release/target.ts';
import { fakeClock } from '../../../support/fake-clock.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const target: Target = {
  context: 'lab',
  server: 'https://127.0.0.1:6443',
  identity: 'uid',
  namespace: 'demo',
  release: 'xerv',
  flags: undefined,
};
const resources = [{ name: 'configmaps', kind: 'ConfigMap', namespaced: true, verbs: ['get'] }];

test('an object that may not be read is not reported as removed', async () => {
  const refused = { kind: 'Status', reason: 'Forbidden', message: 'configmaps is forbidden' };
  const transport = fakeTransport(({ path }) => {
    if (path === '/api/v1') return { json: { resources } };
    if (path.endsWith('/secret-plans')) return { status: 403, json: refused };
    return { status: 404, json: { kind: 'Status', reason: 'NotFound', message: 'gone' } };
  });
  const names = ['gone', 'secret-plans'];
  const manifest = parseManifest(
    names
      .map((name) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }`)
      .join('\n---\n'),
  );
  const removal = waitForRemoval(
    { api: createApi(transport, 1_000), ...fakeClock() },
    { target, removes: manifest },
    new AbortController().signal,
  );
  const removed: unknown[] = [];
  let step = await removal.next();
  for (; !step.done; step = await removal.next()) removed.push(step.value);
  expect(removed).toEqual([{ type: 'removed', object: 'ConfigMap gone' }]);
  expect(step.value).toMatchObject([
    { state: 'unknown', object: { metadata: { name: 'secret-plans' } } },
  ]);
});
