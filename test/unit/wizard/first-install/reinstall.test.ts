import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert, expect, test } from 'vitest';
import { describeOtherData } from '../../../../src/wizard/first-install/kept-data.ts';
import { reinstallStops } from '../../../../src/wizard/first-install/reinstall.ts';
import { askStart } from '../../../../src/wizard/first-install/start.ts';
import { walk } from '../../../../src/wizard/questions/walk.ts';
import { currentValues, withChoices } from '../../../../src/wizard/state.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { stateWith } from '../../../support/wizard-state.ts';

const secrets = ['xerv-redis-0123abcd', 'xerv-orders-pipeline-0123abcd'] as const;

async function reinstall(opaque: string[], ...steps: Parameters<typeof followScript>[0]) {
  const { ui, seen } = followScript(steps);
  const state = await stateWith(ui, { secretNames: { opaque, tls: [], registry: [] } });
  const write = (name: string, text: string) =>
    writeFile(join(state.context.workingDirectory, name), text);
  await write('xerv-orders-pipeline.yaml', 'name: orders');
  // This one is from the release xerv-eu.
  await write('xerv-eu-orders-pipeline.yaml', 'name: orders');
  const values = {
    dispatch: { backend: 'redis', redis: { existingSecret: secrets[0] } },
    pipeline: { existingSecret: secrets[1] },
  };
  const start = {
    ...withChoices(state, { files: ['kept.yaml'] }),
    files: { layers: { 'kept.yaml': values } },
  };
  return { seen, end: await walk(start, reinstallStops, async (end) => ({ end })) };
}

test('a reinstall asks for the deleted URL, and offers the saved pipeline', async () => {
  const url = 'redis://:hunter2@cache:6379';
  const { seen, end } = await reinstall(
    [],
    [/Redis URL/, 'redis://:wrong@cache:6379'],
    [/saved pipeline/, 'back'],
    [/Redis URL/, url],
    [/saved pipeline/, ''],
  );
  expect(seen.at(-1)?.current).toBe('orders from ./xerv-orders-pipeline.yaml');
  expect(end?.choices.pipeline).toBe('./xerv-orders-pipeline.yaml');
  expect(end && currentValues(end).values.dispatch.redis).toMatchObject({
    url,
    existingSecret: '',
  });
  expectNoSecret(end?.choices, 'hunter2');
});

test('it offers the user’s file, of which the uninstall wrote no copy', async () => {
  const { ui, seen } = followScript([[/saved pipeline/, '']]);
  const state = await stateWith(ui, { secretNames: { opaque: [], tls: [], registry: [] } });
  await writeFile(
    join(state.context.workingDirectory, 'flow.yaml'),
    'name: Orders\nnodes: {a: {}}',
  );
  await writeFile(
    join(state.context.workingDirectory, 'other.yaml'),
    'name: other\nnodes: {a: {}}',
  );
  const files = { layers: { 'kept.yaml': { pipeline: { existingSecret: secrets[1] } } } };
  const start = { ...withChoices(state, { files: ['kept.yaml'] }), files };
  const end = await walk(start, reinstallStops, async (end) => ({ end }));
  expect(seen.at(-1)?.current).toBe('Orders from ./flow.yaml');
  expect(end?.choices.pipeline).toBe('./flow.yaml');
});

test('it can go on without a pipeline whose file is gone', async () => {
  const { ui } = followScript([[/not in this folder/, '']]);
  const state = await stateWith(ui, { secretNames: { opaque: [], tls: [], registry: [] } });
  const files = { layers: { 'kept.yaml': { pipeline: { existingSecret: secrets[1] } } } };
  const start = { ...withChoices(state, { files: ['kept.yaml'] }), files, isReinstall: true };
  const end = await walk(start, reinstallStops, async (end) => ({ end }));
  expect(end && currentValues(end).values.pipeline.existingSecret).toBe('');
});

test('it asks nothing while the Secrets exist', async () => {
  expect((await reinstall([...secrets])).seen).toEqual([]);
});

test('without a values file, the kept volumes give the answers', async () => {
  const { ui } = followScript([[/How do you want to run XERV/, '']]);
  const state = await stateWith(ui, {});
  const volumes = [0, 1, 2].map((n) => ({
    name: `data-xerv-${n}`,
    size: '20Gi',
    storageClass: 'fast',
  }));
  const keptData = [{ namespace: 'xerv', name: 'xerv', volumes }];
  const result = await askStart({
    ...state,
    cluster: state.cluster && { ...state.cluster, keptData },
  });
  assert(result.kind === 'chosen');
  expect(currentValues(result.state).values).toMatchObject({
    dispatch: { backend: 'raft' },
    replicaCount: 3,
    storage: { size: '20Gi', class: 'fast' },
  });
});

test('kept data of another namespace is named only on request', async () => {
  const state = await stateWith(followScript([]).ui, {});
  const volumes = [{ name: 'data-old-0', size: '20Gi', storageClass: 'fast' }];
  const keptIn = (namespace: string) => ({
    ...state,
    cluster: state.cluster && { ...state.cluster, keptData: [{ namespace, name: 'old', volumes }] },
  });
  expect(describeOtherData(keptIn('xerv'))).toContain('Kept data');
  expect(describeOtherData(keptIn('prod'))).toBeUndefined();
  expect(describeOtherData(keptIn('prod'), { allNamespaces: true })).toContain('prod');
});
