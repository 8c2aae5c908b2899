// @module-tag slow
import { expect, test } from 'vitest';
import { deployedValues } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';

test.each([
  {
    what: 'NATS by a URL without a password',
    flags: '--replicas 1',
    keys: ['NATS JetStream', 'Type its URL…', 'nats://nats.data:4222', 'tab'],
    values: {
      replicaCount: 1,
      dispatch: { backend: 'nats', nats: { url: 'nats://nats.data:4222' } },
    },
  },
  {
    what: 'a bundled NATS',
    keys: ['NATS JetStream', 'Run one for me', 'tab'],
    values: { replicaCount: 3, dispatch: { nats: { bundled: { enabled: true } } } },
  },
  {
    what: 'what the review shows after an edit',
    keys: ['Production Raft cluster', 'tab', 'e', 'Replicas', '3'],
    values: { replicaCount: 3 },
  },
])('the wizard installs $what', async ({ flags = '', keys, values }) => {
  const { wizard, api } = await openLab();
  expect(await wizard([...keys, 'y'], `--context lab ${flags}`)).toMatchObject({ code: 0 });
  expect(deployedValues(api)).toMatchObject(values);
});

test('Custom installs with Enter on each of its five questions', async () => {
  const { wizard } = await openLab();
  expect(await wizard(['Custom', ...Array(5).fill('enter'), 'y'], '--context lab')).toMatchObject({
    code: 0,
    text: expect.stringContaining('XERV is running: 1 of 1 ready'),
  });
});

test('Raft gets more members after a key lets replicas share nodes', async () => {
  const { wizard } = await openLab(
    'install --backend raft --replicas 5 --set podAntiAffinity.type=required',
  );
  const { code, screens, text } = await wizard(
    ['Review my changes', 'f', 'y', 'esc'],
    '--context lab --replicas 7',
  );
  expect(screens[1]?.text).toMatch(/Only 5 of 7 replicas of xerv fit.*Let replicas share a node/s);
  expect(screens[2]?.text).toMatch(/Replicas +5 → 7/);
  expect([code, text]).toEqual([0, expect.stringContaining('7 of 7 ready')]);
});

test('an upgrade to the running version says that there is nothing to change', async () => {
  const { wizard } = await openLab('install');
  const { code, last, text } = await wizard(['Upgrade', '0.1.0', 'esc'], '--context lab');
  expect(JSON.stringify(last)).toContain('Already up to date');
  expect([code, text]).toEqual([130, expect.stringContaining('Nothing was changed.')]);
});

test('a load balancer with the API key needs no typed name', async () => {
  const { wizard, api } = await openLab();
  const { code, last, text } = await wizard(
    ['enter', 'y'],
    '--context lab --preset evaluation --expose load-balancer',
  );
  expect(last?.text).toMatch(/Access +Load balancer, API key required/);
  expect(last?.text).toContain('Without TLS, the API key can be read in transit.');
  expect(last?.text).toMatch(/Needs +1 pod, 125m CPU, 288Mi memory/);
  expect([code, text]).toEqual([0, expect.stringContaining('Callers need the API key.')]);
  expect(deployedValues(api)).toMatchObject({ auth: { enabled: true } });
  expect(JSON.stringify((await wizard([], '--context lab')).last?.panel)).toContain(
    'need the API key',
  );
});

test('deleting data on production needs the context’s name, as in the command', async () => {
  const { wizard, run, api } = await openLab('install --persistence');
  const reasons = /This looks like production\..*This deletes data\./s;
  const { last } = await wizard(['Delete 1 volume'], 'uninstall --context prod');
  expect(last?.typed?.word).toBe('prod');
  expect(JSON.stringify(last)).toMatch(reasons);

  const erase = 'uninstall --delete-data --context prod';
  expect(await run(`${erase} --yes`, ['xerv'])).toMatchObject({
    code: 130,
    writes: [],
    asked: expect.stringMatching(reasons),
  });
  expect(await run(`${erase} --confirm=xerv`)).toMatchObject({ code: 0 });
  expect(api.names('PersistentVolumeClaim')).toEqual([]);
});
