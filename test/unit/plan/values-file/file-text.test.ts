import { describe, expect, test } from 'vitest';
import { fileText, losesComments } from '../../../../src/plan/values-file/file-text.ts';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { ValuesDocument } from '../../../../src/values/file/document.ts';
import { formatHeader, parseHeader, withHeader } from '../../../../src/values/file/header.ts';
import { parseValuesFile } from '../../../../src/values/file/values-file.ts';
import { deleteNode, type Tree } from '../../../../src/values/tree.ts';

const target = { context: 'lab', cluster: 'ca:1', namespace: 'xerv', release: 'xerv' };
const header = formatHeader(target, 'install');
const values = {
  replicaCount: 3,
  keda: { enabled: true, maxReplicaCount: 10, fallback: { replicas: 2 } },
  podLabels: { team: 'shop' },
};
const newFile = (tree: Tree) => fileText(undefined, tree, { header, isBundledChart: true });
const edit = (text: string, wanted: Tree) =>
  new ValuesDocument(text, values).with(wanted).toString();
const without = (...paths: string[]) =>
  paths.map((path) => path.split('.')).reduce<Tree>(deleteNode, values);

describe('a new file', () => {
  test('describes the keys of two levels, and puts a blank line between blocks', () => {
    expect(newFile(values)).toBe(`${header}

# All values: create-xerv-deploy show values

# How many pods run XERV, unless autoscaling, keda or externalAutoscaler is enabled.
replicaCount: 3

# Lets KEDA add and remove pods as the load changes.
keda:
  enabled: true
  # The most pods that run, if keda.enabled is true.
  maxReplicaCount: 10
  # What happens while the triggers cannot be read.
  fallback:
    replicas: 2

# Labels for the pods.
podLabels:
  team: shop
`);
  });

  test('does not mention the checksum if it has no header', () => {
    expect(fileText(undefined, values, { isBundledChart: true })).toMatch(
      /^# All values: .+\n\n# How many/,
    );
  });

  test.each<[string, Tree]>([
    ['no values', {}],
    ['all values', chartDefaults],
    [
      'blocks of text',
      { nameOverride: 'a\nimage:\n', image: { tag: 'a\n\n', digest: 'a\nb' }, args: [] },
    ],
  ])('with %s reads back unchanged', (_, tree) => {
    const parsed = parseValuesFile(newFile(tree), 'file', true);
    expect(parsed.ok && [parsed.document.toTree(), parsed.warnings]).toEqual([tree, []]);
    expect(parseHeader(newFile(tree))).toEqual(target);
  });

  test('has only comments that fit a line, in characters that any editor keeps', () => {
    const comments = withHeader(newFile(chartDefaults), undefined).match(/^ *#.*/gm);
    expect(comments?.filter((line) => !/^[ -~]{1,100}$/.test(line))).toEqual([]);
  });
});

describe('an edit', () => {
  test.each([
    'replicaCount',
    'keda',
    'podLabels',
    'keda.maxReplicaCount',
    'keda.enabled keda.fallback',
    'replicaCount keda podLabels',
  ])('that removes %s leaves no description or blank line behind', (paths) => {
    const wanted = without(...paths.split(' '));
    for (const lineBreak of ['\n', '\r\n']) {
      const before = newFile(values).replaceAll('\n', lineBreak);
      const after = edit(before, wanted);
      expect(after).toBe(newFile(wanted).replaceAll('\n', lineBreak));
      expect(losesComments(before, after)).toBe(false);
    }
  });

  test('takes a reworded description for the user’s comment', () => {
    const before = newFile(values).replace('for the pods.', 'for the pods. Ask Kim.');
    expect(losesComments(before, edit(before, without('podLabels')))).toBe(true);
  });

  test('keeps only the user’s comment of the first key', () => {
    const before = newFile(values).replace('replicaCount:', '# Mine.\nreplicaCount:');
    expect(edit(before, without('replicaCount'))).toContain(
      'show values\n\n# Mine.\n\n# Lets KEDA',
    );
  });

  test('describes no new key', () => {
    expect(edit(newFile(values), { ...values, args: [] })).toBe(`${newFile(values)}args: []\n`);
  });
});

test('the address that earlier versions wrote is not a comment of the user’s', () => {
  const address = 'https://github.com/ml-rust/create-xerv-deploy/blob/main/charts/xerv/README.md';
  expect(losesComments(`# All values: ${address}\n`, '')).toBe(false);
  expect(losesComments('# All values: ask Ann\n', '')).toBe(true);
});

test('the earlier wording of the note on the checksum is not a comment of the user’s', () => {
  const note = '# An install notes a checksum above, to recognise your edits. It is no secret.\n';
  expect(losesComments(note, '')).toBe(false);
});
