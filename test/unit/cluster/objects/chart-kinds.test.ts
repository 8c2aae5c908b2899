import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kindKey } from '../../../../src/cluster/api/resources.ts';
import { chartKinds } from '../../../../src/cluster/objects/chart-kinds.ts';

const folder = join(import.meta.dirname, '../../../../charts/xerv/templates');

test('hand-over looks for every kind that the chart makes', async () => {
  const files = (await readdir(folder)).filter((name) => /\.(yaml|tpl)$/.test(name));
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), 'utf8')));
  const made = [...texts.join('\n').matchAll(/^apiVersion: (\S+)\r?\nkind: (\w+)/gm)].map(
    ([, apiVersion = '', kind = '']) => kindKey({ apiVersion, kind }),
  );
  expect(new Set(chartKinds.map(kindKey))).toEqual(new Set(made));
});
