import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runInTerminal } from '../support/terminal.ts';

describeCluster('a kubeconfig that changes while the program runs', (cluster) => {
  async function openRelease() {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    expect(await place.run(['install', '--yes'])).toMatchObject({ code: 0 });
    const original = await readFile(cluster.kubeconfigs.admin, 'utf8');
    const KUBECONFIG = join(place.directory, 'kubeconfig');
    await writeFile(KUBECONFIG, original);
    const options = { env: { ...place.env, KUBECONFIG }, cwd: place.directory, columns: 200 };
    return {
      ...place,
      edit: (from: string | RegExp, to: string) =>
        writeFile(KUBECONFIG, original.replace(from, to)),
      start: (...args: string[]) => runInTerminal([...args, '--plain'], options),
    };
  }

  test('an uninstall sends nothing to another cluster of the same name', async () => {
    const { start, edit, kubectl } = await openRelease();
    let connections = 0;
    const other = createServer((socket) => {
      connections += 1;
      socket.destroy();
    });
    await once(other.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void other.close());
    const address = `https://127.0.0.1:${(other.address() as AddressInfo).port}`;

    const uninstall = start('uninstall', '--keep-data');
    await uninstall.until(/y\/N/i);
    await edit(cluster.server, address);
    uninstall.write('y\r');

    await uninstall.until(new RegExp(`now leads to ${address}, not to ${cluster.server}`));
    expect((await uninstall.exit).code).toBe(3);
    expect(connections).toBe(0);
    expect(await kubectl('get', 'deployment', 'xerv')).toMatchObject({ code: 0 });
  });

  test('a rollout continues with a new token', async () => {
    const { start, edit, kubectl, namespace } = await openRelease();
    const logIn = async (account: string) => {
      await kubectl('create', 'serviceaccount', account);
      const subject = `--serviceaccount=${namespace}:${account}`;
      await kubectl('create', 'rolebinding', account, '--clusterrole=cluster-admin', subject);
      const token = (await kubectl('create', 'token', account)).stdout.trim();
      await edit(/token: .*/, `token: ${token}`);
      return token;
    };
    const first = await logIn('first');

    const upgrade = start('upgrade', '--set=image.tag=0.1.1-slow-start', '--atomic', '--yes');
    await upgrade.until(/✓ helm upgrade/, 120_000);
    // The API server remembers a token for ten seconds, in which the program must not finish.
    process.kill(upgrade.pid, 'SIGSTOP');
    try {
      await logIn('second');
      await kubectl('delete', 'serviceaccount', 'first');
      await eventually(
        async () => (await kubectl('get', 'pods', `--token=${first}`)).code || undefined,
      );
    } finally {
      process.kill(upgrade.pid, 'SIGCONT');
    }

    expect((await upgrade.exit).code, upgrade.screen()).toBe(0);
  });
});
