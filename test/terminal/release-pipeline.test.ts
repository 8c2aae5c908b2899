import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { runWizard } from '../support/wizard.ts';

const password = 'correct-horse';
const orders = `name: orders\nversion: "1.0"\nnodes: {db: {type: "std::log", config: {login: ${password}}}}\n`;
const flag = ['--pipeline', 'orders.yaml'];

describeCluster('--pipeline', (cluster) => {
  async function open() {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    await writeFile(join(place.directory, 'orders.yaml'), orders);
    return {
      place,
      read: (name: string) => readFile(join(place.directory, name), 'utf8'),
      /** Runs the program, which must end with this code and never show the definition. */
      run: async (code: number, ...args: string[]) => {
        const result = await place.run(args);
        const output = result.stdout + result.stderr;
        expect(result.code, output).toBe(code);
        expectNoSecret(output, password);
        return output;
      },
      loaded: async () => {
        const path = `/api/v1/namespaces/${place.namespace}/services/xerv:http/proxy/api/v1/status`;
        return JSON.parse((await place.kubectl('get', '--raw', path)).stdout).pipelines.ids;
      },
    };
  }

  test('and a version that replaced it by hand both outlive an uninstall', async () => {
    const { place, run, read, loaded } = await open();
    await run(0, 'install', ...flag, '--persistence', '--no-require-api-key', '--yes');
    const path = `/api/v1/namespaces/${place.namespace}/services/xerv:http/proxy/api/v1/pipelines`;
    const edit = orders.replace('db:', 'by_hand:');
    await writeFile(join(place.directory, 'edit.yaml'), edit);
    await place.kubectl(
      'replace',
      '--raw',
      `${path}/orders@v1`,
      '-f',
      join(place.directory, 'edit.yaml'),
    );

    const restarted = await run(0, 'restart', '--yes');
    expect(restarted).toContain('No pod will be free for orders@v1');
    expect(await read(/only one pipeline: (\S+)/.exec(restarted)?.[1] ?? '')).toBe(edit);
    expect(await loaded()).toEqual(['orders@v1']);

    const removed = await run(0, 'uninstall', '--yes');
    expect(removed).toMatch(
      / install -f \S+ --pipeline .\/xerv-private\/xerv-orders-pipeline.yaml/,
    );
    expect(await read('xerv-private/xerv-orders-pipeline.yaml')).toBe(orders);
  });

  test('is installed by the wizard, also in a resumed session', async () => {
    const { place, loaded } = await open();
    const first = runWizard(place, [...flag, '--no-require-api-key']);
    await first.on(/How do you want to run XERV/, 'tab');
    await first.on(/Pipeline +every pod loads/, 'ctrl-c');
    await first.exit;
    const wizard = runWizard(place, ['--resume']);
    await wizard.on(/\by install/, 'y');
    await wizard.until(/XERV is running/, 60_000);
    expect(await loaded()).toEqual(['orders@v1']);
  });
});
