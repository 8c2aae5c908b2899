import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readYaml } from '../../../src/values/yaml.ts';
import { expectMode } from '../../support/file-mode.ts';
import { openLab } from '../../support/memory/lab.ts';

test('render writes a private values file, but only if one is named', async () => {
  const { run, directory } = await openLab();
  expect(await run('render')).toMatchObject({ code: 0 });
  expect(readdirSync(directory)).toEqual(['home']);
  await run('render --values-out values.yaml');
  expectMode(join(directory, 'values.yaml'), 0o600);
});

test('render does not overwrite the values file of another release', async () => {
  const { run, directory } = await openLab();
  await run('install --yes --values-out theirs.yaml');
  const read = () => readFileSync(join(directory, 'theirs.yaml'), 'utf8');
  const theirs = read();
  const { code, stderr } = await run('render --release other --values-out theirs.yaml');
  expect([code, read()]).toEqual([2, theirs]);
  expect(stderr).toContain('holds the values of another release');
});

test('render escapes the marks that reverse the writing direction, and keeps the values', async () => {
  const { run, pipe } = await openLab();
  const data = { plain: 'a\u202eb', quoted: '*\u202e', block: 'one\u2066\ntwo\n', '\u202e': 'key' };
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'marks' }, data };
  pipe(JSON.stringify({ extraObjects: [object] }));
  const { stdout } = await run('render -f -');
  expect(stdout).not.toMatch(/[\u202e\u2066]/);
  expect(readYaml(stdout)).toContainEqual(expect.objectContaining({ data }));
});
