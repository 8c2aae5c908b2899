// `npm run build`: bundles the program into dist/ and packs the chart. npm also runs it as `prepare`.

import { mkdir, readdir, readFile } from 'node:fs/promises';
import { basename, join, relative, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { build } from 'esbuild';
import ignore from 'ignore';
import { create } from 'tar';
import { digestFile, digestInputs } from './build-inputs.mjs';
import { bundledPackages } from './bundled-packages.mjs';
import { licenceNotices } from './licences.mjs';
import { replaceFile, replaceFiles } from './replace-file.mjs';
import { softwareBillOfMaterials } from './sbom.mjs';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');

// A file that changes during the build must cause another one.
const digest = digestInputs(root);
const { metafile, outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: ['src/main.ts'],
  outdir: 'dist',
  bundle: true,
  write: false,
  // Each dynamic import gets files of its own, so the program loads only the code that it needs.
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  define: { 'process.env.NODE_ENV': '"production"' },
  inject: ['scripts/segmenter.mjs'],
  // Ink needs it only in development.
  alias: { 'react-devtools-core': 'data:text/javascript,export default {}' },
  // Bundled CommonJS libraries call require() for Node's own modules.
  banner: {
    js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
  },
  // LICENCES.txt contains them.
  legalComments: 'none',
  // This saves 30 KB of the package, and keeps the names and lines that a stack trace needs.
  minifySyntax: true,
  // The maps point into the clone, so package.json keeps them out of the package.
  sourcemap: true,
  sourcesContent: false,
  metafile: true,
  logLevel: 'warning',
});
const program = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const packages = await bundledPackages(root, metafile);
// A running program may still load files of dist/, so the build never empties it. main.js comes last,
// because it names the other scripts.
const scripts = outputFiles
  .map(({ path, text }) => /** @type {const} */ ([basename(path), text]))
  .sort(([left], [right]) => Number(left === 'main.js') - Number(right === 'main.js'));
await mkdir(dist, { recursive: true });
await replaceFiles(
  dist,
  new Map([
    ['LICENCES.txt', await licenceNotices(root, packages)],
    ['sbom.cdx.json', softwareBillOfMaterials(program, packages)],
    ...scripts,
  ]),
);
await packChart(join(root, 'charts'));
await replaceFile(join(root, digestFile), digest);

/**
 * Packs `xerv/` as `xerv.tgz` like `helm package`, but without helm: leaves out what .helmignore
 * names. The same files always make the same archive.
 * @param {string} charts folder that contains both
 */
async function packChart(charts) {
  const chart = join(charts, 'xerv');
  const [entries, ignored] = await Promise.all([
    readdir(chart, { recursive: true, withFileTypes: true }),
    readFile(join(chart, '.helmignore'), 'utf8'),
  ]);
  const files = entries
    .filter((entry) => entry.isFile())
    .map((entry) => relative(chart, join(entry.parentPath, entry.name)).split(sep).join('/'));
  const archive = create(
    {
      cwd: charts,
      gzip: true,
      portable: true,
      mtime: new Date(0),
    },
    ignore()
      .add(ignored)
      .filter(files)
      .sort()
      .map((file) => `xerv/${file}`),
  );
  await replaceFile(join(charts, 'xerv.tgz'), await buffer(archive));
}
