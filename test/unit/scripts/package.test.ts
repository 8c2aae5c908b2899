import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../../../scripts/run.mjs';
import { root } from '../../../scripts/setup.mjs';

const dist = join(root, 'dist');

interface Packed {
  readonly files: readonly { readonly path: string }[];
  readonly size: number;
}

test('the package holds the program, the presets and the chart, and needs no other package', async () => {
  const packed = await run('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: root,
    capture: true,
  });
  // npm 12 answers with an object, and earlier versions with a list.
  const [{ files, size }] = Object.values(JSON.parse(packed.stdout)) as [Packed];
  const paths = files.map(({ path }) => path);
  const presets = (await readdir(join(root, 'presets'))).map((file) => `presets/${file}`);
  expect(paths).toEqual(
    expect.arrayContaining([
      ...['LICENSE', 'README.md', 'bin/create-xerv-deploy.js', 'charts/xerv.tgz', 'package.json'],
      'charts/xerv/values.schema.json',
      ...['dist/LICENCES.txt', 'dist/main.js', 'dist/sbom.cdx.json', ...presets],
    ]),
  );
  const others = paths.filter((path) => !/^(presets|dist)\//.test(path));
  expect(others).toHaveLength(6);
  expect(await readdir(dist)).toContain('main.js.map');
  expect(paths.filter((path) => path.endsWith('.map'))).toEqual([]);
  expect(size).toBeLessThan(1_600_000);
  const { dependencies = {} } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  expect(dependencies).toEqual({});
});

test('every bundled library is listed with its licence', async () => {
  const notices = await readFile(join(dist, 'LICENCES.txt'), 'utf8');
  for (const library of ['ink', 'react', 'yoga-layout', 'yaml', 'zod'])
    expect(notices).toMatch(new RegExp(`^${library} [\\d.]+ \\((MIT|ISC)\\)$`, 'm'));
  const granted =
    /^permission (is hereby granted|to use)|^Redistribution and use|^Apache License$/im;
  for (const section of notices.split(`\n${'-'.repeat(80)}\n`).slice(1)) {
    expect(section).toMatch(/^\n\S+ \d+\.\d+\.\d+\S* \([\w.-]+\)\n/);
    expect(section).toMatch(granted);
  }
});

test('the SBOM lists the packages that have code in the bundle, and no others', async () => {
  const scripts = (await readdir(dist)).filter((file) => file.endsWith('.js'));
  const texts = await Promise.all(scripts.map((file) => readFile(join(dist, file), 'utf8')));
  // esbuild puts a comment with its path above each module.
  const comments = texts.join('\n').matchAll(/^\/\/ (\S*node_modules\/((?:@[^/]+\/)?[^/]+))\//gm);
  const lock = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
  const bundled = [...comments].map(
    ([, folder = '', name]) => `pkg:npm/${name}@${lock.packages[folder].version}`,
  );
  const sbom = JSON.parse(await readFile(join(dist, 'sbom.cdx.json'), 'utf8'));
  const listed = sbom.components.map(({ purl }: { purl: string }) => decodeURIComponent(purl));
  expect(listed).toContainEqual(expect.stringMatching(/^pkg:npm\/ink@/));
  expect(listed.sort()).toEqual([...new Set(bundled)].sort());
});
