import { setTimeout as sleep } from 'node:timers/promises';
import { it, vi } from 'vitest';
import { serverNames } from '../../src/base/backends.ts';
import { describeCluster, kubectl as runKubectl } from '../support/cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { openPlace } from './support/xerv.ts';

/** The bytes that a client sends to log in with a URL and get a reply. */
const greetings = {
  redis: ({ username, password }: URL) =>
    `${password ? `AUTH ${username} ${password}\r\n` : ''}PING\r\n`,
  nats: ({ username: user, password: pass }: URL) =>
    `CONNECT ${JSON.stringify({ user, pass })}\r\nPING\r\n`,
};
const refusals = { redis: 'NOAUTH', nats: 'Authorization Violation' };

describeCluster('a bundled server with real containers', (cluster) => {
  it.concurrent.for(serverNames)(
    '%s accepts XERV’s URL, rejects clients without the password, and passes its probes',
    async (server, { expect, onTestFinished }) => {
      const { run, kubectl, namespace } = await openPlace(cluster, { onTestFinished });
      await kubectl('create', 'namespace', namespace);
      await kubectl(
        'label',
        'namespace',
        namespace,
        'pod-security.kubernetes.io/enforce=restricted',
      );
      const flags = [`--backend=${server}`, `--${server}-bundled`, '--set=shutdownDelaySeconds=0'];
      const installed = await run([
        'install',
        ...flags,
        '--require-api-key',
        '--set=probeEveryContainer=true',
        '--yes',
      ]);
      expect(installed).toMatchObject({ code: 0, stderr: '' });
      expect(installed.stdout).toContain('XERV is running: 1 of 1 ready');

      const inXerv = async (script: string, input = '') => {
        const args = ['-n', namespace, 'exec', '-i', 'service/xerv', '--', 'sh', '-c', script];
        return (await runKubectl(cluster, args, { input })).stdout;
      };
      const ping = (url: URL) =>
        inXerv(`socat -t 2 - TCP:${url.host},shut-none`, greetings[server](url));
      const url = new URL(await inXerv(`echo "$XERV_DISPATCH_${server.toUpperCase()}_URL"`));
      expect(url.password).toMatch(/^[0-9a-f]{48}$/);
      // kube-proxy learns of a ready pod a moment later.
      await vi.waitFor(async () => expect(await ping(url)).toContain('PONG'), 30_000);
      const refused = await ping(new URL(`${url.protocol}//${url.host}`));
      expect(refused).toContain(refusals[server]);
      expect(refused).not.toContain('PONG');

      const deployment = `deployment/xerv-bundled-${server}`;
      for (const args of [
        ['logs', deployment],
        ['exec', deployment, '--', 'cat', '/proc/1/cmdline'],
      ]) {
        const { stdout } = await kubectl(...args);
        expect(stdout.toLowerCase()).toContain(server);
        expectNoSecret(stdout, url.password);
      }

      // A liveness probe that always fails would restart its container after a minute.
      await sleep(70_000);
      const restarts = await kubectl('get', 'pods', '-o', 'jsonpath={..restartCount} {..ready}');
      expect(restarts.stdout).toBe('0 0 0 true true true');

      expect(await run(['uninstall', '--yes'])).toMatchObject({ code: 0 });
      expect((await kubectl('get', 'pods,services,secrets', '-o', 'name')).stdout).toBe('');
    },
  );
});
