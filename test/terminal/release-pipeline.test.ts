import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { runWizard } from '../support/wizard.ts';

const password = 'correct-horse';
const orders = (version: number) =>
  `name: orders\nversion: "${version}.0"\nnodes: {db: {type: "std::log", config: {login: ${password}}}}\n`;
const flag = ['--pipeline', 'orders.yaml'];

describeCluster('--pipeline', (cluster) => {
  async function open() {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const write = (text: string) => writeFile(join(place.directory, 'orders.yaml'), text);
    await write(orders(1));
    return {
      place,
      write,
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

  test('is installed, changed, rolled back and removed with the release', async () => {
    const { run, write, read, loaded } = await open();
    expect(await run(0, 'install', ...flag, '--yes')).toMatch(/Pipeline +every pod loads orders\n/);
    expect(await loaded()).toEqual(['orders@v1']);
    expectNoSecret(await read('xerv-values.yaml'), password);
    await write(`\ufeff${orders(1).replaceAll('\n', '\r\n')}`);
    expect(await run(0, 'upgrade', ...flag, '--yes')).toContain('Already up to date');

    await write(orders(2));
    const edited = await run(0, 'install', '-f', 'xerv-values.yaml', '--yes');
    expect(edited).toMatch(/orders.yaml differs from.*\n.* upgrade --pipeline orders.yaml/);
    expect(edited).not.toContain('up to date');
    expect(await run(0, 'upgrade', ...flag, '--yes')).toMatch(/Pipeline +orders changes: version/);
    expect(await loaded()).toEqual(['orders@v2']);

    await write('name: orders\ntriggers: daily\n');
    expect(await run(4, 'upgrade', ...flag, '--yes')).toMatch(
      /rejected the pipeline: E801.*expected a sequence/,
    );
    await run(0, 'rollback', '1', '--yes');
    expect(await loaded()).toEqual(['orders@v1']);

    expect(await run(0, 'upgrade', '--no-pipeline', '--yes')).toMatch(
      /Pipeline +orders is removed/,
    );
    expect(await loaded()).toEqual([]);
  });

  test('and a version that replaced it by hand both outlive an uninstall', async () => {
    const { place, run, read, loaded } = await open();
    await run(0, 'install', ...flag, '--persistence', '--yes');
    const path = `/api/v1/namespaces/${place.namespace}/services/xerv:http/proxy/api/v1/pipelines`;
    const edit = orders(1).replace('db:', 'by_hand:');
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
    expect(removed).toMatch(/ install -f \S+ --pipeline .\/xerv-orders-pipeline.yaml/);
    expect(await read('xerv-orders-pipeline.yaml')).toBe(orders(1));
  });

  test('is copied by an uninstall only if its file has changed', async () => {
    const { place, run, write, read, loaded } = await open();
    await run(0, 'install', ...flag, '--persistence', '--yes');
    const removed = await run(0, 'uninstall', '--yes');
    const again = 'install -f ./xerv-values.yaml --pipeline ./orders.yaml';
    expect(removed).toContain(again);
    await run(0, ...again.split(' '), '--yes');
    expect(await loaded()).toEqual(['orders@v1']);
    const files = (await readdir(place.directory)).filter((name) => name.includes('.yaml'));
    expect(files.sort()).toEqual(['orders.yaml', 'xerv-values.yaml']);

    await write(orders(2));
    expect(await run(0, 'uninstall', '--yes')).toContain('--pipeline ./xerv-orders-pipeline.yaml');
    expect(await read('xerv-orders-pipeline.yaml')).toBe(orders(1));
  });

  test('in a saved plan is applied only as it was planned', async () => {
    const { place, run, write, read, loaded } = await open();
    await run(0, 'plan', ...flag, '--out', 'plan.json');
    expectNoSecret(await read('plan.json'), password);
    await write(orders(2));
    expect(await run(2, 'install', '--plan', 'plan.json', '--yes')).toContain('has changed since');
    await write(orders(1));
    await run(0, 'install', '--plan', 'plan.json', ...flag, '--yes');
    expect(await loaded()).toEqual(['orders@v1']);

    await place.kubectl('delete', 'secret', JSON.parse(await read('plan.json')).pipeline.secret);
    expect(await run(3, 'check', '-f', 'xerv-values.yaml')).toContain('--pipeline FILE');
  });

  test('is rendered as a reference, and only once', async () => {
    const { run } = await open();
    const output = await run(0, 'render', ...flag);
    expect(output).toContain('secretName: xerv-pipeline');
    expect(output).toContain('generic xerv-pipeline --from-file=pipeline.yaml=orders.yaml');
    expect(await run(2, 'render', ...flag, '--pipeline', 'b.yaml')).toContain('only one pipeline');
  });

  test('is installed by the wizard, also in a resumed session', async () => {
    const { place, loaded } = await open();
    const first = runWizard(place, flag);
    await first.on(/How do you want to run XERV/, 'tab');
    await first.on(/Pipeline +every pod loads/, 'ctrl-c');
    await first.exit;
    const wizard = runWizard(place, ['--resume']);
    await wizard.on(/\by install/, 'y');
    await wizard.until(/XERV is running/, 60_000);
    expect(await loaded()).toEqual(['orders@v1']);
  });
});
