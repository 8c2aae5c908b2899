import { expect, test } from 'vitest';
import { createCommandStorage } from '../../../../../src/cluster/helm/storage/commands.ts';
import type { ClusterAccess, Exec, ExecResult } from '../../../../../src/cluster/types.ts';

const access: ClusterAccess = {
  kubeconfig: '/kubeconfig',
  context: 'work',
  server: undefined,
  impersonateUser: undefined,
  impersonateGroups: [],
  requestTimeoutMilliseconds: 1_000,
};
const revision = { revision: 1, updated: '', status: 'deployed', chart: 'xerv-0.11.0' };
const gone = { exitCode: 1, stderr: 'Error: release: not found' };

/** Reads a release from a helm that gives these answers to `get values` and `get manifest`. */
function read(answers: Readonly<Record<string, Partial<ExecResult>>>) {
  const exec: Exec = async (_, [command, part = '']) => ({
    exitCode: 0,
    stdout: JSON.stringify(command === 'history' ? [revision] : {}),
    stderr: '',
    timedOut: false,
    cancelled: false,
    ...answers[part],
  });
  const storage = createCommandStorage({ path: 'helm', exec, access, env: {} });
  return storage.history({ namespace: 'xerv', name: 'xerv' });
}

test.each([
  ['null', {}],
  ['{"replicaCount":2}', { replicaCount: 2 }],
])('reads the values %s', async (stdout, values) => {
  expect(await read({ values: { stdout } })).toHaveProperty('value.newest.values', values);
});

test.each([
  ['the values are cut off', { values: { stdout: '{"replicaCount":' } }],
  ['the values are gone', { values: gone }],
  ['the manifest is gone', { manifest: gone }],
])('the read fails if %s', async (_, answers) => {
  expect(await read(answers)).toMatchObject({ ok: false });
});
