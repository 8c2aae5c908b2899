// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { withoutHeaders } from '../../../../src/values/file/header.ts';
import { openLab } from '../../../support/memory/lab.ts';

const line = '# yaml-language-server: $schema=./values.schema.json\n';
const file = 'xerv-values.yaml';

describe.each<[string, (text: string) => string]>([
  ['above the header', (text) => line + text],
  ['above the first value', (text) => text.replace(/^(?=\w)/m, line)],
  ['in a file without a header', (text) => line + withoutHeaders(text).replace(/^(#.*)?\n/gm, '')],
])('the line that names the schema stays %s', (_, addLine) => {
  test.each([
    [`install -f ${file} --memory 3Gi --yes`],
    ['upgrade --memory 3Gi --yes', 'rollback --yes'],
    ['install --log-level error --reset-values --confirm=xerv:data'],
    ['upgrade --reset-values --confirm=xerv:data'],
    [`check -f ${file} --replicas 3 --fix`],
    [`render --log-level error --values-out ${file}`],
    ['uninstall --keep-data --yes', 'install --log-level error --yes'],
  ])('after %s', async (...commands) => {
    const { run, directory } = await openLab();
    const path = join(directory, file);
    await run('install --set podLabels.team=a --set persistence.enabled=true --yes');
    await writeFile(path, addLine(await readFile(path, 'utf8')));

    for (const command of commands) {
      const { code, text } = await run(command);
      expect(code, text).toBe(0);
      expect((await readFile(path, 'utf8')).split(line), command).toHaveLength(2);
    }
  });
});

test('a new file takes the line from the file that it starts from', async () => {
  const { run, directory } = await openLab();
  await writeFile(join(directory, 'base.yaml'), `${line}podLabels:\n  team: a\n`);
  await run(`install -f base.yaml --values-out ${file} --yes`);
  expect(await readFile(join(directory, file), 'utf8')).toContain(line);
});
