import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { clock } from '../../../../src/base/clock.ts';
import { findSwap } from '../../../../src/cluster/kubeconfig/changes.ts';
import { readKubeconfigFile } from '../../../../src/cluster/kubeconfig/kubeconfig-files.ts';
import { foldersWith } from '../../../support/folders.ts';
import { formatKubeconfig } from '../../../support/kubeconfig.ts';

const server = 'https://rancher.invalid/k8s/clusters/c-1';
const staging = { name: 'staging', context: { cluster: 'staging' } };

async function open(content?: string) {
  const kubeconfig = join((await foldersWith()).workingDirectory, 'config');
  if (content !== undefined) writeFileSync(kubeconfig, content);
  const sleep = vi.spyOn(clock, 'sleep').mockResolvedValue();
  onTestFinished(() => sleep.mockRestore());
  return { access: { kubeconfig, context: 'default', server }, sleep };
}

test.each([
  ['new credentials', formatKubeconfig(server, 'second')],
  [
    'a merge key',
    `clusters: [{name: a, cluster: {server: "${server}"}}]
contexts: [{name: base, context: &base {cluster: a}}, {name: default, context: {<<: *base, namespace: team}}]`,
  ],
  ['another spelling', formatKubeconfig('https://rancher.invalid:443/k8s/clusters/c-1/')],
  [
    'a further context that is now the current one',
    formatKubeconfig(server, 'first', {
      'current-context': 'staging',
      contexts: [staging, { name: 'default', context: { cluster: 'default' } }],
    }),
  ],
])('a kubeconfig with %s stops nothing', async (_, content) => {
  expect(await findSwap((await open(content)).access)).toBeUndefined();
});

test.each([
  'https://other.invalid/k8s/clusters/c-1',
  'https://rancher.invalid:6443/k8s/clusters/c-1',
  'https://rancher.invalid/k8s/clusters/c-2',
])('%s is another cluster', async (other) => {
  expect(await findSwap((await open(formatKubeconfig(other))).access)).toMatchObject({
    message: `Context default now leads to ${other}, not to ${server}.`,
    next: expect.stringMatching(/^Restore the kubeconfig first.*start this program again/),
  });
});

test.each([
  ['is missing', undefined],
  ['is empty', ''],
  ['is cut short', formatKubeconfig(server).slice(0, -9)],
  ['has an unknown alias', 'users: *gone'],
  ['lacks the context', formatKubeconfig(server, 'first', { contexts: [staging] })],
])('a kubeconfig that %s gets a second to return', async (_, content) => {
  const { access, sleep } = await open(content);
  expect((await findSwap(access))?.message).toBe(`Context default no longer leads to ${server}.`);
  expect(sleep.mock.calls.reduce((sum, [milliseconds]) => sum + milliseconds, 0)).toBe(1000);

  sleep.mockImplementation(async () => writeFileSync(access.kubeconfig, formatKubeconfig(server)));
  expect(await findSwap(access)).toBeUndefined();
});

test('a pod’s own credentials need no guard', async () => {
  expect(await findSwap({ kubeconfig: undefined, context: undefined, server })).toBeUndefined();
});

test.skipIf(process.platform === 'win32')('a pipe is not read again', async () => {
  const { access } = await open();
  execFileSync('mkfifo', [access.kubeconfig]);
  expect(await findSwap(access)).toBeUndefined();
});

test('a kubeconfig is parsed again only if its content has changed', async () => {
  const { kubeconfig } = (await open(formatKubeconfig(server))).access;
  const first = readKubeconfigFile(kubeconfig);
  expect(readKubeconfigFile(kubeconfig)).toBe(first);

  writeFileSync(kubeconfig, formatKubeconfig(server.replace('c-1', 'c-2')));
  expect(readKubeconfigFile(kubeconfig)).not.toEqual(first);
});
