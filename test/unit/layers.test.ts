import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';

/** What `src` holds. Each imports only from those before it. */
const layers = [
  'base',
  'shell',
  'files',
  'values',
  'cluster',
  'facts',
  'questions',
  'cli',
  'checks',
  'release',
  'apply',
  'plain',
  'command-context.ts',
  'plan',
  'review',
  'commands',
  'wizard',
  'ui',
  'main.ts',
];

const source = join(import.meta.dirname, '../../src');
const files = readdirSync(source, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file))
  .map((file) => file.replaceAll('\\', '/'));
const imports = files.flatMap((from) =>
  [...readFileSync(join(source, from), 'utf8').matchAll(/(?:from |import\()'([^']+)'/g)].map(
    ([, name = '']) => ({ from, to: name.startsWith('.') ? posix.join(from, '..', name) : name }),
  ),
);

test('everything in src belongs to a layer', () => {
  expect(readdirSync(source).toSorted()).toEqual(layers.toSorted());
  expect(imports).toContainEqual({ from: 'main.ts', to: 'ui/open.tsx' });
});

test('no import violates the layer order', () => {
  const rank = (path: string) => layers.indexOf(path.split('/')[0] ?? '');
  expect(imports.filter(({ from, to }) => rank(to) > rank(from))).toEqual([]);
});

test.each([
  [
    'values, questions, cli and checks are pure',
    /^(values|questions|cli|checks)\//,
    /^(files\/|node:(fs|child_process|http|net|os))/,
  ],
  [
    'only four files start processes',
    /^(?!cluster\/(process\/(editor|exec|process-group)|api\/proxy)\.ts)/,
    /^(execa|node:child_process)$/,
  ],
  [
    'release and apply use no check, only what checks share',
    /^(release|apply)\//,
    /^checks\/(?!shared\/|types\.ts|output-schema\.ts)/,
  ],
  ['plain only formats', /^plain\//, /^(files|cluster|facts|apply)\//],
  [
    'ui only draws',
    /^ui\//,
    /^(node:|(files|cluster|facts|questions|apply|plan|review|commands)\/)/,
  ],
])('%s', (_, importers, forbidden) => {
  expect(imports.filter(({ from, to }) => importers.test(from) && forbidden.test(to))).toEqual([]);
});

test('only files that ask the user can make a Consent', () => {
  const matching = (pattern: RegExp) =>
    files.filter((file) => pattern.test(readFileSync(join(source, file), 'utf8'))).toSorted();
  expect(matching(/\bconsentGiven\b/)).toEqual([
    'review/consent.ts',
    'review/offer-repair.ts',
    'wizard/home/restart.ts',
    'wizard/home/roll-back.ts',
    'wizard/home/uninstall-flow.ts',
    'wizard/review-plan.ts',
  ]);
  // A cast would get round the list.
  expect(matching(/\bas Consent\b/)).toEqual(['review/consent.ts']);
});
