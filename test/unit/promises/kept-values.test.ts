import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { setNode } from '../../../src/values/tree.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const containerOf = ({ api }: Lab) =>
  api.find('Deployment', 'xerv')?.spec.template.spec.containers[0];

/** Records that kubectl has set a field of XERV's container. */
function changeByHand({ api }: Lab, ...field: string[]): void {
  const container = ['f:spec', 'f:template', 'f:spec', 'f:containers', 'k:{"name":"xerv"}'];
  const fieldsV1 = setNode({}, [...container, ...field], {});
  const managedFields = [{ manager: 'kubectl-set', operation: 'Update', fieldsV1 }];
  api.patch('Deployment', 'xerv', { metadata: { managedFields } });
}

describe('a call without values', () => {
  async function installed() {
    const lab = await openLab();
    await lab.run('--require-api-key --log-level warn --yes');
    await writeFile(join(lab.directory, 'empty.yaml'), '# nothing yet\n');
    const read = (name: string) => readFile(join(lab.directory, name), 'utf8');
    return { ...lab, read, saved: await read('xerv-values.yaml') };
  }

  test('and without a command installs, and then changes nothing', async () => {
    expect((await (await openLab()).run('--yes')).text).toContain('Installed');
    const { run, read, saved } = await installed();
    expect(await run('--yes')).toMatchObject({ code: 0, writes: [] });
    expect(await read('xerv-values.yaml')).toBe(saved);
  });

  test('is upgrade --install in the commands that it prints', async () => {
    const { code, text } = await (await openLab()).run('--yes --values-out /dev/null/values');
    expect(code).toBe(1);
    expect(text).toContain('create-xerv-deploy upgrade --install');
  });

  test.each([
    { line: 'install', warns: true },
    { line: 'install -f empty.yaml', warns: true },
    { line: 'install --log-level warn', warns: false },
    { line: '--reset-values', warns: false },
  ])('$line drops values, and names the copy of the file', async ({ line, warns }) => {
    const { run, read, saved } = await installed();
    const { code, stdout, stderr } = await run(`${line} --yes`);
    expect(code).toBe(0);
    expect(stdout).toContain('A copy stays in ./xerv-values.yaml.1.');
    expect(await read('xerv-values.yaml.1')).toBe(saved);
    expect(await read('xerv-values.yaml')).not.toContain('auth:');
    expect(/^.*\n\n.*install has no values/.test(stdout)).toBe(warns);
    expect(/use upgrade.*xerv-values\.yaml/s.test(stderr)).toBe(warns);
  });

  test('needs no copy if the user’s own file has the values', async () => {
    const { run, directory } = await installed();
    await writeFile(join(directory, 'mine.yaml'), 'auth: {enabled: true}');
    expect(await run('install -f mine.yaml --yes')).toMatchObject({ code: 0, stderr: '' });
    expect(await readdir(directory)).not.toContain('xerv-values.yaml.1');
  });
});

describe('--set of one field in a list', () => {
  const install =
    'install --set extraEnv[0].name=A,extraEnv[0].value=a,extraEnv[1].name=MODE,extraEnv[1].value=a';
  const changed = [
    { name: 'A', value: 'a' },
    { name: 'MODE', value: 'b' },
  ];

  test.each([
    { way: 'a flag', keys: ['Review my changes'], flags: '--set extraEnv[1].value=b' },
    { way: 'Any value', keys: ['Change settings', 'Any value', 'extraEnv[1].value=b'], flags: '' },
  ])('changes only that field in the wizard, by $way', async ({ keys, flags }) => {
    const lab = await openLab(install);
    await lab.wizard([...keys, 'y', 'esc'], `--context lab ${flags}`);
    expect(containerOf(lab).env.slice(-2)).toEqual(changed);
  });

  test('is accepted beside an item with a password', async () => {
    const { run, directory } = await openLab();
    const extraEnv = [{ name: 'DB', value: 'postgres://me:hunter22@db' }, { name: 'MODE' }];
    await writeFile(join(directory, 'mine.yaml'), JSON.stringify({ extraEnv }));
    const { code, text } = await run('install -f mine.yaml --set extraEnv[1].value=b --yes');
    expect(code, text).toBe(0);
    expect(text).not.toContain('hunter22');
  });

  test('names --reuse-values where plan lacks the list', async () => {
    const { run } = await openLab(install);
    expect(await run('plan --set extraEnv[1].value=b')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--reuse-values'),
    });
  });

  test('does not revert a manual change of another item', async () => {
    const lab = await openLab(install);
    containerOf(lab).env.at(-2).value = 'by-hand';
    changeByHand(lab, 'f:env', 'k:{"name":"A"}', 'f:value');
    const upgrade = 'upgrade --set extraEnv[1].value=b --yes';
    expect(await lab.run(upgrade)).toMatchObject({
      code: 3,
      text: expect.stringContaining('XV-907'),
    });
    expect(await lab.run('upgrade --set extraEnv[0].value=b --dry-run')).toMatchObject({ code: 0 });
    expect(await lab.run(`${upgrade} --manual-changes keep`)).toMatchObject({ code: 0 });
    expect(containerOf(lab).env.slice(-2)).toEqual([{ name: 'A', value: 'by-hand' }, changed[1]]);
  });
});

test.for([
  { planned: 'overwrite', flags: ' --manual-changes keep', warns: true },
  { planned: 'overwrite', flags: '', warns: false },
  { planned: 'keep', flags: ' --manual-changes keep', warns: false },
])('a saved plan to $planned a manual change, with $flags, warns: $warns', async (row) => {
  const lab = await openLab('install');
  containerOf(lab).image = 'x.test/xerv:0.1.0';
  changeByHand(lab, 'f:image');
  await lab.run(`plan --reuse-values --manual-changes ${row.planned} --out plan.json`);
  const { code, text } = await lab.run(`install --plan plan.json --dry-run${row.flags}`);
  expect(code, text).toBe(0);
  expect(text.includes('--manual-changes keep has no effect')).toBe(row.warns);
});

test('a new tag on the old digest is no upgrade, and its fix works', async () => {
  const lab = await openLab(`install --image x.test/xerv:1.0.0@sha256:${'a'.repeat(64)}`);
  const version = async () => JSON.parse((await lab.run('status -o json')).stdout).version;
  const { text } = await lab.run('upgrade --set image.tag=2.0.0 --yes');
  expect(text).not.toMatch(/Upgraded|Version /);
  expect(await version()).toBe('1.0.0');

  const [, fix] = /drop the digest: create-xerv-deploy (.*)/.exec(text) ?? [];
  await lab.run(`${fix} --yes`);
  expect(containerOf(lab).image).toBe('x.test/xerv:2.0.0');
  expect(await version()).toBe('2.0.0');
});
