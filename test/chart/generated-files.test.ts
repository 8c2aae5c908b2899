import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { generateChartFiles } from '../../scripts/generate-chart.mjs';
import type { Tree } from '../../src/values/tree.ts';
import { validateValues } from '../../src/values/validate.ts';
import { render } from '../support/render.ts';

const presets = join(import.meta.dirname, '../../presets');
const presetFiles = (await readdir(presets)).filter((name) => name.endsWith('.yaml'));

test('npm run generate would change nothing', async () => {
  const files = await generateChartFiles();
  const names = [...files.keys()].map((path) => basename(path));
  expect(names.sort()).toEqual([
    'Chart.yaml',
    'README.md',
    'servers.json',
    'values.schema.json',
    'values.yaml',
  ]);
  for (const [path, text] of files) expect(await readFile(path, 'utf8'), path).toBe(text);
});

describe.each(presetFiles)('preset %s', (name) => {
  const text = readFile(join(presets, name), 'utf8');

  test('has only values that the schema knows', async () => {
    expect(validateValues(parse(await text) as Tree)).toEqual([]);
  });

  test.concurrent('renders its replicas, and every object in the release’s namespace', async () => {
    const rendering = await render(await text);
    const { replicaCount = 1, keda } = parse(await text) as {
      replicaCount?: number;
      keda?: object;
    };
    expect(rendering.workload.spec.replicas).toBe(keda ? undefined : replicaCount);
    expect(rendering.objects.filter(({ metadata }) => metadata.namespace !== 'team')).toEqual([]);
  });
});
