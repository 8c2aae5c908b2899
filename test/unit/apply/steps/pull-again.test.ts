import { expect, test } from 'vitest';
import { unfinished } from '../../../../src/apply/steps/step.ts';
import { openChange } from '../../../support/memory/change.ts';
import { podTemplate } from '../../../support/memory/manifests.ts';
import { statusOfPod } from '../../../support/memory/workloads.ts';

const stuck = statusOfPod(podTemplate('unpullable').spec);

async function open() {
  const change = await openChange();
  change.api.patch('Pod', 'xerv-1', { status: stuck });
  const retriedPods = change.api.names('Pod').map(change.pod);
  return { ...change, pull: () => change.run('pull the image again', { retriedPods }) };
}

test('only the pod that waits for its image is deleted, by its uid', async () => {
  const { pod, pull, sent } = await open();
  const { uid } = pod('xerv-1').metadata;
  expect(await pull()).toBeUndefined();
  expect(sent).toMatchObject([{ request: 'DELETE pods/xerv-1', body: { preconditions: { uid } } }]);
});

test('a pod whose XERV has started since the review stays, even if a sidecar still waits', async () => {
  const { api, pull, sent } = await open();
  const containers = [...podTemplate().spec.containers, { name: 'sidecar', image: 'unpullable' }];
  api.patch('Pod', 'xerv-1', { spec: { containers }, status: statusOfPod({ containers }) });
  expect(await pull()).toBeUndefined();
  expect(sent).toEqual([]);
});

test.each(['GET', 'DELETE'])('after a refused %s, the pod stays with a warning', async (method) => {
  const { api, pull, warnings } = await open();
  api.refuse(new RegExp(`^${method}`));
  expect(await pull()).toBe(unfinished);
  expect(warnings).toHaveLength(1);
  expect(api.names('Pod')).toContain('xerv-1');
});
