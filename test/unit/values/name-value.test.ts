import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stackLayers } from '../../../src/plan/input/stack-layers.ts';
import { parseValuesFile } from '../../../src/values/file/values-file.ts';
import { type Origin, originOf } from '../../../src/values/layers.ts';
import { locateValue, nameValue } from '../../../src/values/name-value.ts';
import { parsePath } from '../../../src/values/path.ts';
import { makeTestDirectory } from '../../support/raw-chart.ts';

async function layerOf(text: string) {
  const path = join(await makeTestDirectory(), 'values.yaml');
  await writeFile(path, text);
  const parsed = parseValuesFile(text, path, true);
  if (!parsed.ok) throw new Error('the file is invalid');
  const { layers } = stackLayers({ files: [{ path, values: parsed.document.toTree() }] });
  const source = (name: string) =>
    locateValue(parsePath(name) ?? [], layers).source?.replace(path, 'FILE');
  return { path, source, layers };
}

const text = `# Ours.
extraVolumes:
  - name: a
  - name: b
    emptyDir: &empty { medium: Memory }
  - name: c
    emptyDir: *empty
lifecycle:
  postStart: { sleep: { seconds: 1 } }
resources: { limits: { cpu: 2 } }
`;

test.each([
  ['extraVolumes[1]', 'FILE, line 4'],
  ['extraVolumes[1].emptyDir.medium', 'FILE, line 5'],
  ['extraVolumes[2].emptyDir.medium', 'FILE, line 7'],
  ['extraVolumes[0].secret.secretName', 'FILE, line 3'],
  ['lifecycle.postStart.exec.command', 'FILE, line 9'],
  ['lifecycle.preStop', undefined],
  ['resources.limits.memory', undefined],
])('the source of %s is %s', async (name, expected) => {
  expect((await layerOf(text)).source(name)).toBe(expected);
});

test.each([
  ['args: [a]\n---\nargs: [b]\n', 3],
  ['other: 1\nxerv:\n  args: [a]\n', 3],
  ['\ufeff# Ours.\r\nargs: [a]\r\n', 2],
])('%j has args in line %i', async (content, line) => {
  expect((await layerOf(content)).source('args')).toBe(`FILE, line ${line}`);
});

test('the line follows a rewritten file, and is left out once the value is gone', async () => {
  const { path, source } = await layerOf('args: [a]\n');
  await writeFile(path, '# A header.\nargs: [a]\n');
  expect(source('args')).toBe('FILE, line 2');
  await writeFile(path, 'args: [b]\n');
  expect(source('args')).toBe('FILE');
  await rm(path);
  expect(source('args')).toBe('FILE');
});

test.each<[Origin, string]>([
  [{ kind: 'set', flag: '--set', expression: 'args={hunter22}' }, 'args (--set)'],
  [{ kind: 'flag', flag: '--memory' }, 'args (--memory)'],
  [{ kind: 'preset', name: 'redis' }, 'args (preset redis)'],
  [{ kind: 'file', path: '-' }, 'args (standard input)'],
  [{ kind: 'live', revision: 1 }, 'args'],
])('a value from %j is named %s', (origin, name) => {
  expect(nameValue(locateValue(['args'], [{ origin, values: { args: ['hunter22'] } }]))).toBe(name);
});

test('lists the sources from the weakest to the strongest, with file and line', async () => {
  const base = await layerOf('args: []\nimage: { repository: wrong }\n');
  const prod = await layerOf('image: { pullPolicy: Always }\n');
  expect(locateValue(['image'], [...base.layers, ...prod.layers]).sources).toEqual([
    { name: `${base.path}, line 2`, file: base.path, line: 2 },
    { name: `${prod.path}, line 1`, file: prod.path, line: 1 },
  ]);
});

function stackWith(...expressions: string[]) {
  const values = { image: { tag: 'a' }, extraContainers: [{ name: 'a' }, { name: 'b' }] };
  return stackLayers(
    {
      files: [{ path: 'mine.yaml', values }],
      sets: expressions.map((expression) => ({ kind: 'set', expression })),
    },
    { revision: 1, values: { nodeSelector: { pool: 'a' } } },
  ).layers;
}

test.each([
  {
    path: 'image',
    sets: ['image.pullPolicy=Always', 'image.repository=a'],
    source: 'mine.yaml; --set',
  },
  { path: 'image', sets: ['image.tag=b'], source: '--set' },
  { path: 'image.tag', sets: ['image=null'], source: '--set' },
  { path: 'extraContainers[1]', sets: ['extraContainers[1].image=b'], source: 'mine.yaml; --set' },
  { path: 'extraContainers[0].image', sets: ['extraContainers[1].image=b'], source: 'mine.yaml' },
  { path: 'extraContainers[2].image', sets: ['extraContainers[2].name=c'], source: '--set' },
  { path: 'nodeSelector', sets: ['nodeSelector.zone=b'], source: 'the current release; --set' },
])('with $sets, $path comes from $source', ({ path, sets, source }) => {
  expect(locateValue(parsePath(path) ?? [], stackWith(...sets)).source).toBe(source);
});

test('a key that one item lacks does not come from the --set of another item', () => {
  const layers = stackWith('extraContainers[1].image=b');
  expect(originOf(layers, ['extraContainers', 0, 'image'])?.kind).toBe('file');
});

test('the line stays known after the command has written a flag into that value', async () => {
  const { path, layers } = await layerOf('image: { repository: a }\n');
  await writeFile(path, '# A header.\nimage: { repository: a, tag: b }\n');
  const flag = {
    origin: { kind: 'flag', flag: '--xerv-version' },
    values: { image: { tag: 'b' } },
  } as const;
  expect(locateValue(['image'], [...layers, flag]).source).toBe(`${path}, line 2; --xerv-version`);
});

test('a password that has slipped into a key is masked', () => {
  expect(locateValue(['podLabels', 'redis://:hunter.22@cache'], []).path).not.toContain('hunter');
});
