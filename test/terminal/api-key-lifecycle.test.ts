// @module-tag extended
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';

describeCluster('the API key', (cluster) => {
  async function open() {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const shown: string[] = [];
    /** Runs a command that must end with this code, and returns all that it said. */
    const end = async (code: number, line: string) => {
      const result = await place.run(line.split(' '));
      const said = result.stdout + result.stderr;
      expect(result.code, `${line}\n${said}`).toBe(code);
      shown.push(said);
      return said;
    };
    const read = async (object: string, path: string) =>
      (await place.kubectl('get', object, `-o=jsonpath={${path}}`)).stdout;
    const storedKey = async () => atob(await read('secret/xerv-api-key', '.data.api-key'));
    const pods = () => read('pods', '.items[*].metadata.name');
    return { ...place, shown, end, storedKey, pods };
  }

  test('is printed and replaced, and appears nowhere else', {
    tags: 'strict',
    timeout: 300_000,
  }, async () => {
    const { run, end, shown, storedKey, pods, directory } = await open();
    await end(0, 'install --require-api-key --yes --debug');
    const first = await storedKey();
    const printed = await run(['api-key', '--debug']);
    expect(printed).toMatchObject({ code: 0, stdout: `${first}\n` });
    expect(first).toHaveLength(48);
    shown.push(printed.stderr);

    const before = await pods();
    expect(await end(0, 'upgrade --new-api-key --yes --debug')).toMatch(
      /no rollback brings the old one back.*Replaced the API key.*Print the new API key/s,
    );
    const second = await storedKey();
    expect(second).not.toBe(first);
    expect(await pods()).not.toBe(before);
    expect(await run(['api-key', '-o', 'json'])).toMatchObject({
      stdout: `{"apiKey":"${second}"}\n`,
      stderr: '',
    });
    expect(await end(0, 'upgrade')).toContain('Already up to date');

    for (const line of ['status -o json', 'get values --all', 'get manifest']) await end(0, line);
    shown.push(await readFile(join(directory, 'xerv-values.yaml'), 'utf8'));
    expectNoSecret(shown, first, second);
  });

  test('changes only on request, and no pod keeps an old one', { timeout: 600_000 }, async () => {
    const { run, end, shown, storedKey, pods, kubectl, directory } = await open();
    await end(0, 'install --require-api-key --yes');
    const keys = [await storedKey()];
    const expectSame = async () => expect(await storedKey()).toBe(keys.at(-1));
    const expectNew = async () => {
      const key = await storedKey();
      expect(keys).not.toContain(key);
      keys.push(key);
      expect(await run(['api-key'])).toMatchObject({ stdout: `${key}\n`, stderr: '' });
    };

    await end(0, 'upgrade --log-level=debug --yes');
    expect(await end(0, 'upgrade --new-api-key --dry-run --atomic')).toContain(
      'the release stays as it is',
    );
    expect(await end(0, 'plan --new-api-key --out=plan.json')).toContain('replace the API key');
    await expectSame();
    await end(0, 'install --plan=plan.json --yes');
    await expectNew();
    await end(0, 'rollback 1 --yes');
    await expectSame();

    // The old pod outlives the failed rollout, so the rollback has to restart it.
    const before = await pods();
    const failing = '--image=ghcr.io/ml-rust/xerv:unpullable --rollback-on-failure';
    expect(await end(4, `upgrade --new-api-key ${failing} --yes`)).toMatch(
      /is rolled back.*The API key stays replaced/s,
    );
    await expectNew();
    expect(await pods()).not.toContain(before);

    // A rotation that was killed before its restart leaves this state.
    const patch = JSON.stringify({ stringData: { 'api-key': 'b'.repeat(48) } });
    await kubectl('patch', 'secret/xerv-api-key', '-p', patch);
    expect((await run(['api-key'])).stderr).toMatch(/may refuse this key.*deploy restart/s);
    expect(await end(0, 'upgrade --yes')).toContain('Pods with the old API key restart');
    await expectNew();

    await end(0, 'plan --out=plan.json');
    await kubectl('delete', 'secret/xerv-api-key');
    expect(await end(3, 'install --plan=plan.json --yes')).toContain('xerv-api-key existed');
    expect(await end(3, 'api-key')).toContain('A restart generates a new key');
    expect(await end(0, 'status')).toContain('A restart generates a new API key');
    expect(await end(0, 'restart --yes')).toContain('the API gets a new key');
    await expectNew();

    expect(await end(0, 'uninstall --yes')).toContain('a later install generates a new one');
    expect((await kubectl('get', 'secrets', '-o=name')).stdout).toBe('');
    await end(0, 'install -f xerv-values.yaml --yes');
    await expectNew();
    for (const file of await readdir(directory, { recursive: true, withFileTypes: true }))
      if (file.isFile()) shown.push(await readFile(join(file.parentPath, file.name), 'utf8'));
    expectNoSecret(shown, ...keys);
  });

  test('can be turned off on an exposed API only with the typed name', {
    timeout: 400_000,
  }, async () => {
    const { run, end, storedKey, kubectl, directory } = await open();
    const service = { type: 'LoadBalancer', loadBalancerSourceRanges: ['10.0.0.0/8'] };
    await writeFile(join(directory, 'open.yaml'), JSON.stringify({ service }));
    await end(0, 'install -f open.yaml --no-require-api-key --confirm=xerv:access');
    expect(await run(['api-key'])).toMatchObject({
      code: 3,
      stdout: '',
      stderr: expect.stringContaining('upgrade --require-api-key'),
    });
    expect(await end(2, 'upgrade --new-api-key --yes')).toContain('no API key to replace');
    await end(0, 'upgrade --require-api-key --yes');
    const key = await storedKey();

    expect(await end(2, 'rollback --yes')).toMatch(/has an outside address.*--confirm=xerv/s);
    await end(0, 'rollback --confirm=xerv');
    expect(await end(0, 'rollback 2 --yes')).toContain('already holds an API key');
    expect(await storedKey()).toBe(key);

    const own = 'my-own-key-of-enough-length';
    await kubectl('create', 'secret', 'generic', 'mine', `--from-literal=token=${own}`);
    await end(0, 'upgrade --api-key-secret=mine/token --yes');
    expect((await run(['api-key'])).stdout).toBe(`${own}\n`);
    expect(await end(2, 'upgrade --new-api-key --yes')).toContain('your own Secret mine');
    expect(await storedKey()).toBe(key);
    await end(0, 'upgrade --log-level=debug --history-max=1 --yes');
    expect(await storedKey()).toBe('');
    await end(0, 'uninstall --delete-data --confirm=xerv');
    expect((await kubectl('get', 'secrets', '-o=name')).stdout).toBe('secret/mine\n');
  });

  test('is not called required while pods without it keep running', {
    timeout: 300_000,
  }, async () => {
    const { end } = await open();
    await end(
      0,
      'install --backend=raft --set=updateStrategy.type=OnDelete --no-require-api-key --yes',
    );
    const said = await end(0, 'upgrade --require-api-key --yes');
    expect(said).not.toContain('Callers need the API key');
    expect(said).toContain('Old pods still answer without the API key');
  });
});
