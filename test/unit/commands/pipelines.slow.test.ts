// @module-tag slow
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { expectNoSecret } from '../../support/secrets.ts';

describe('--pipeline', () => {
  const password = 'correct-horse';
  const orders = (version: number) =>
    `name: orders\nversion: "${version}.0"\nnodes: {db: {type: "std::log", config: {login: ${password}}}}\n`;
  const flag = '--pipeline orders.yaml';

  async function open() {
    const lab = await openLab();
    const write = (text: string) => writeFile(join(lab.directory, 'orders.yaml'), text);
    await write(orders(1));
    return {
      ...lab,
      write,
      read: (name: string) => readFile(join(lab.directory, name), 'utf8'),
      /** No command may show the definition. */
      run: async (line: string, code = 0) => {
        const output = await outputOf(lab, line, code);
        expectNoSecret(output, password);
        return output;
      },
      /** The definitions in the Secrets that the pods mount. */
      mounted: () =>
        lab.api
          .all('Secret')
          .filter(({ metadata }) =>
            JSON.stringify(lab.api.all('Pod')).includes(`"secretName":"${metadata.name}"`),
          )
          .map(({ data }) => atob(data['pipeline.yaml'])),
    };
  }

  test('is installed, changed, rolled back and removed with the release', async () => {
    const { run, write, read, mounted } = await open();
    expect(await run(`install ${flag} --yes`)).toMatch(/Pipeline +every pod loads orders\n/);
    expect(mounted()).toEqual([orders(1)]);
    expectNoSecret(await read('xerv-values.yaml'), password);

    await write(`\ufeff${orders(1).replaceAll('\n', '\r\n')}`);
    expect(await run(`upgrade ${flag} --yes`)).toContain('Already up to date');

    await write(orders(2));
    const edited = await run('install -f xerv-values.yaml --yes');
    expect(edited).toMatch(/orders.yaml differs from.*\n.* upgrade --pipeline orders.yaml/);
    expect(edited).not.toContain('up to date');
    expect(await run(`upgrade ${flag} --yes`)).toMatch(/Pipeline +orders changes: version/);
    expect(mounted()).toEqual([orders(2)]);

    await run('rollback 1 --yes');
    expect(mounted()).toEqual([orders(1)]);
    expect(await run('upgrade --no-pipeline --yes')).toMatch(/Pipeline +orders is removed/);
    expect(mounted()).toEqual([]);
  });

  test('is copied by an uninstall only if its file has changed', async () => {
    const { run, write, read, mounted, directory } = await open();
    await run(`install ${flag} --persistence --yes`);
    const again = 'install -f ./xerv-values.yaml --pipeline ./orders.yaml';
    expect(await run('uninstall --yes')).toContain(again);
    await run(`${again} --yes`);
    expect(mounted()).toEqual([orders(1)]);
    const files = (await readdir(directory)).filter((name) => name.includes('.yaml'));
    expect(files.sort()).toEqual(['orders.yaml', 'xerv-values.yaml']);

    await write(orders(2));
    expect(await run('uninstall --yes')).toContain(
      '--pipeline ./xerv-private/xerv-orders-pipeline.yaml',
    );
    expect(await read('xerv-private/xerv-orders-pipeline.yaml')).toBe(orders(1));
  });

  test('in a saved plan is applied only as it was planned', async () => {
    const { run, write, read, mounted, api } = await open();
    await run(`plan ${flag} --out plan.json`);
    expectNoSecret(await read('plan.json'), password);

    await write(orders(2));
    expect(await run('install --plan plan.json --yes', 2)).toContain('has changed since');
    await write(orders(1));
    await run(`install --plan plan.json ${flag} --yes`);
    expect(mounted()).toEqual([orders(1)]);

    api.remove('Secret', JSON.parse(await read('plan.json')).pipeline.secret);
    expect(await run('check -f xerv-values.yaml', 3)).toContain('--pipeline FILE');
  });

  test('is rendered as a reference, and only once', async () => {
    const { run } = await open();
    const output = await run(`render ${flag}`);
    expect(output).toContain('secretName: xerv-pipeline');
    expect(output).toContain('generic xerv-pipeline --from-file=pipeline.yaml=orders.yaml');
    expect(await run(`render ${flag} --pipeline b.yaml`, 2)).toContain('only one pipeline');
  });
});

test('posted pipelines go to files while their Secret cannot be read, and the Secret stays', async () => {
  const lab = await openLab(raft);
  postPipeline(lab.api);
  const name = 'xerv-saved-pipelines';
  lab.api.put({
    kind: 'Secret',
    type: 'xerv.io/saved-pipelines',
    metadata: { name },
    stringData: { pipelines: 'damaged' },
  });

  const restarted = await outputOf(lab, 'restart --yes');
  expect(restarted).toContain(`Could not read Secret ${name}`);
  expect(restarted).toContain('Its pipelines: hello@v1');
  expect(await readdir(join(lab.directory, 'xerv-private'))).toContainEqual(
    expect.stringMatching(/hello@v1.yaml$/),
  );
  expect(atob(lab.api.find('Secret', name)?.data.pipelines)).toBe('damaged');
});

test('a failed upgrade and its rollback report no loss of a pipeline whose pod stays', async () => {
  const lab = await openLab('install');
  postPipeline(lab.api, lab.api.names('Pod')[0], 'execute-orders');

  expect(await outputOf(lab, `upgrade ${unpullable} --yes`, 4)).not.toContain('Saved pipelines');
  expect(await outputOf(lab, 'rollback --dry-run')).not.toMatch(
    /clears the deployed|lose their pipelines/,
  );
  expect(await outputOf(lab, 'status', 1)).toContain('pipelines: execute-orders@v1');
});
