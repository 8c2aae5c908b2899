import { expect, test, vi } from 'vitest';
import { allowProxyOnly, pasteRequest } from '../support/api-key-requests.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { noSocket } from '../support/no-socket.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { deployPipeline } from '../support/pipeline.ts';
import { expectNoSecret } from '../support/secrets.ts';

describeCluster('our own requests with an API key', (cluster) => {
  test('keep a pipeline while the key is turned on, replaced and turned off', {
    tags: 'extended',
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace);
    const { kubectl, paste } = place;
    // Without a folder for its socket, the program takes the transport of Windows.
    const windows = { TMPDIR: noSocket };
    const noExec = await allowProxyOnly(place);
    let shown = '';
    const run = async (args: readonly string[], env = {}) => {
      const result = await place.run([...args, '--debug'], { env });
      shown += result.stdout + result.stderr;
      return result;
    };
    const change = async (args: readonly string[], env = {}) => {
      const result = await run([...args, '--yes'], env);
      expect(result).toMatchObject({ code: 0 });
      return result.stdout;
    };
    const ask = async (args: readonly string[] = [], env = {}) =>
      JSON.parse((await run(['status', '--output=json', ...args], env)).stdout).xerv;
    const readKey = async () => (await place.run(['api-key'])).stdout.trim();
    const kept = [{ answered: true, pipelines: ['hello@v1'] }];
    const silent = (why: string) => [{ answered: false, why: expect.stringContaining(why) }];
    await change(['install', '--no-require-api-key']);
    await deployPipeline(cluster, namespace, 'services/xerv:http');

    const turnedOn = await change(['upgrade', '--require-api-key']);
    expect(await pasteRequest(place, turnedOn)).toContain('hello@v1');
    await expect(deployPipeline(cluster, namespace, 'services/xerv:http')).rejects.toThrow(
      /logged in/,
    );
    expect(await ask([], windows)).toMatchObject(kept);
    expect(await ask(noExec, windows)).toMatchObject(silent('cannot send the API key'));
    const first = await readKey();

    await change(['upgrade', '--new-api-key', ...noExec]);
    expect(await ask(noExec)).toMatchObject(kept);
    const second = await readKey();

    // The pod keeps the key that it started with.
    const third = 'a-key-that-no-pod-has-yet';
    const store = (key: string) =>
      kubectl('patch', 'secret', 'xerv-api-key', `--patch={"stringData":{"api-key":"${key}"}}`);
    await store(third);
    expect(await ask(noExec)).toMatchObject(silent('started with a different API key'));
    const planned = await run(['plan', '--reuse-values', '--log-level=debug', '--output=json']);
    const [{ save, file }] = JSON.parse(planned.stdout).forgotten.pipelines;
    expect((await paste(`${save} && cat ${file}`)).stdout).toContain('name: hello');
    await change(['restart'], windows);
    expect(await ask(noExec)).toMatchObject(kept);

    await change(['upgrade', '--no-require-api-key']);
    expect(await ask()).toMatchObject(kept);
    expect(new Set([first, second]).size).toBe(2);
    expectNoSecret(shown, first, second, third);
  });

  test('explain a key that the pods refuse, and one that is gone', async () => {
    const { run, kubectl } = await openWorkplace(cluster, await makeNamespace(cluster));
    expect(await run(['install', '--require-api-key', '--yes'])).toMatchObject({ code: 0 });
    await kubectl('patch', 'secret', 'xerv-api-key', '--patch={"stringData":{"api-key":"short"}}');
    await kubectl('delete', 'pods', '--all');

    await vi.waitFor(
      async () => {
        expect((await run(['logs'])).stderr).toMatch(/No request reaches XERV.*container auth/);
        expect((await run(['status'])).stdout).toMatch(/fewer than 16.*Secret xerv-api-key/s);
      },
      { timeout: 30_000, interval: 1000 },
    );

    await kubectl('delete', 'secret', 'xerv-api-key');
    await kubectl('delete', 'pods', '--all');
    await vi.waitFor(
      async () => expect((await run(['status'])).stdout).toMatch(/held the API key.* upgrade/),
      { timeout: 30_000, interval: 1000 },
    );
    expect(await run(['upgrade', '--yes'])).toMatchObject({ code: 0 });
  });
});
