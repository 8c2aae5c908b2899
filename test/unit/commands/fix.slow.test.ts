// @module-tag slow
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectMode } from '../../support/file-mode.ts';
import { openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const broken = '# Our volume\npersistence:\n  enabled: true\n  storageClass: standart\n';
const password = 'first-password';
const setPassword = `--set extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=${password}`;

async function check(flags: string, { content = Buffer.from(broken), name = 'values.yaml' } = {}) {
  const { api, run, directory } = await openLab();
  // Without a default class, the fix sets a value instead of removing one.
  api.patch('StorageClass', 'standard', { metadata: { annotations: null } });
  const path = join(directory, name);
  writeFileSync(path, content);
  chmodSync(path, 0o644);
  const { text, writes } = await run(`check -f ${name} ${flags}`);
  expect(writes).toEqual([]);
  return { text, path, directory };
}

test('a fixed file keeps its comments and mode, and gets a private backup', async () => {
  const content = Buffer.from(`\ufeff${broken}`, 'utf16le');
  const { text, path, directory } = await check('--fix', { content });
  const backup = join(directory, 'xerv-private', 'values.yaml.1');
  const fixed = readFileSync(path, 'utf8');
  expect(fixed).toContain('# Our volume');
  expect(fixed, text).not.toContain('standart');
  expectMode(path, 0o644);
  expect(readFileSync(backup)).toEqual(content);
  expectMode(backup, 0o600);
  expect(text).toContain('values.yaml.1');
});

test.each(['--fix', '--fix --dry-run'])('%s shows all that the file gets', async (flags) => {
  const { text } = await check(`${flags} --set podLabels.team=billing`);
  expect(text.slice(text.indexOf('~ ')).split('\n', 5)).toEqual([
    '~ persistence.storageClass: "standart" -> "standard"  (XV-301)',
    'Other changes in ./values.yaml:',
    '+ auth.enabled: true',
    '+ podLabels.team: "billing"',
    '+ a header that ties the file to release xerv in namespace xerv on lab',
  ]);
});

test('a header that the file already has is not shown as new', async () => {
  const { run } = await openLab();
  await run('install --yes');
  const { text } = await run('check -f xerv-values.yaml --replicas 3 --fix');
  expect(text).toContain('Values written');
  expect(text).not.toContain('+ a header');
});

test('a saved file that --values-out names gets the fix of its own line', async () => {
  const { run, directory } = await openLab();
  const path = join(directory, 'prod.yaml');
  await run('install --yes --values-out prod.yaml');
  writeFileSync(path, readFileSync(path, 'utf8') + broken);
  const { text } = await run('check -f prod.yaml --fix --values-out prod.yaml');
  expect(readFileSync(path, 'utf8'), text).not.toContain('standart');
});

test.each(['', '--values-out values.yaml'])(
  'a fixed file gets no text of --set-file: %s',
  async (flag) => {
    const { api, run, directory } = await openLab();
    api.patch('StorageClass', 'standard', { metadata: { annotations: null } });
    const path = join(directory, 'values.yaml');
    writeFileSync(path, broken);
    writeFileSync(join(directory, 'key.txt'), 'k7q2zz');
    const { text } = await run(
      `check -f values.yaml --set-file podAnnotations.k=key.txt --fix ${flag}`,
    );
    expect(readFileSync(path, 'utf8'), text).toContain('storageClass: standard');
    expectNoSecret(readFileSync(path, 'utf8'), 'k7q2zz');
  },
);

test('the values that another file gains and loses are shown', async () => {
  const { run, directory } = await openLab();
  writeFileSync(join(directory, 'values.yaml'), broken);
  writeFileSync(join(directory, 'old.yaml'), 'podLabels: {team: billing}\n');
  writeFileSync(join(directory, 'notes.txt'), 'Call the bank.\n');
  const fix = `check -f values.yaml --set podAnnotations.a=b --fix --values-out`;

  const { text } = await run(`${fix} old.yaml`);
  expect(text).toContain('- podLabels.team: "billing"');
  expect(text).toContain('podAnnotations.a: added');
  expect((await run(`${fix} notes.txt`)).text).toContain('- all of its old text');
});

test('a fix that removes the last value of a section keeps the comment above it', async () => {
  const { run, directory } = await openLab();
  const path = join(directory, 'values.yaml');
  writeFileSync(
    path,
    'dispatch: {backend: raft}\n# Ask the storage team.\nstorage:\n  class: ssd\n',
  );
  const { text } = await run('check -f values.yaml --fix');
  expect(text).toContain('- storage.class: "ssd"');
  expect(readFileSync(path, 'utf8')).toContain('# Ask the storage team.\nstorage: {}');
});

test('a password from a flag is not copied into the file along with the fix', async () => {
  const fixed = readFileSync((await check(`--fix ${setPassword}`)).path, 'utf8');
  expect(fixed).not.toContain('standart');
  expectNoSecret(fixed, password);
});

test.each([
  { when: '--fix is not given', flags: '' },
  { when: 'there is nothing to fix', flags: '--fix --no-persistence' },
  { when: 'it is a dry run', flags: '--fix --dry-run' },
  { when: 'a variable asks for a dry run', flags: '--fix XERV_DEPLOY_DRY_RUN=1' },
  {
    when: 'a dry run names files',
    flags: '--fix --dry-run --values-out a.yaml --facts-out a.json',
  },
  { when: 'the values are printed', flags: '--fix --values-out -' },
  { when: 'another file is named', flags: '--fix --values-out new.yaml', added: ['new.yaml'] },
])('the file stays as it is if $when', async ({ flags, added = [] }) => {
  const { path, directory } = await check(flags);
  expect(readFileSync(path, 'utf8')).toBe(broken);
  expect(readdirSync(directory).sort()).toEqual(['home', ...added, 'values.yaml']);
});

test('the file gets only the fix if a flag has a password', async () => {
  const { path } = await check(`--fix ${setPassword}`, { name: 'xerv-values.yaml' });
  const fixed = readFileSync(path, 'utf8');
  expect(fixed).toContain('storageClass: standard');
  expectNoSecret(fixed, password);
});

test('the values file of another release is not overwritten', async () => {
  const { run, directory } = await openLab();
  await run('install --yes --values-out theirs.yaml');
  const read = () => readFileSync(join(directory, 'theirs.yaml'), 'utf8');
  const theirs = read();
  writeFileSync(join(directory, 'values.yaml'), broken);
  const { code } = await run('check --release other -f values.yaml --fix --values-out theirs.yaml');
  expect([code, read()]).toEqual([2, theirs]);
});
