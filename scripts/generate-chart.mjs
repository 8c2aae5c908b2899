// Writes the generated files of the chart: values.yaml, values.schema.json, files/servers.json, the
// tables of its README, and version, icon and changes in Chart.yaml.

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withChartMetadata } from './chart/chart-metadata.mjs';
import { withTables } from './chart/readme-tables.mjs';
import { simplifySchema } from './chart/values-schema.mjs';
import { valuesYaml } from './chart/values-yaml.mjs';
import { importBundled } from './import-bundled.mjs';

const root = join(import.meta.dirname, '..');
const chart = join(root, 'charts', 'xerv');

/**
 * Generates the files in memory.
 *
 * @returns {Promise<Map<string, string>>} text by absolute path
 */
export async function generateChartFiles() {
  const {
    describeValues,
    toJSONSchema,
    valuesSchema,
    otherKey,
    documentation,
    bundledChartVersion,
    oldestKubernetes,
    servers,
    readPresets,
    repositoryUrl,
  } = await loadSources();
  const groups = describeValues();
  const readme = join(chart, 'README.md');
  const metadata = join(chart, 'Chart.yaml');
  const [chartYaml, icon, changelog] = await Promise.all(
    [metadata, join(chart, 'icon.svg'), join(root, 'CHANGELOG.md')].map((file) =>
      readFile(file, 'utf8'),
    ),
  );
  // Not `output`: it would require every value with a default, and so refuse `--set key=null`.
  const schema = toJSONSchema(valuesSchema, {
    io: 'input',
    target: 'draft-7',
    metadata: documentation,
  });
  const accepted = { ...simplifySchema(schema), patternProperties: { [otherKey.source]: {} } };
  const linked = withRepositoryLinks(await readFile(readme, 'utf8'), repositoryUrl);
  return new Map([
    [
      metadata,
      withChartMetadata(
        chartYaml ?? '',
        { version: bundledChartVersion, oldestKubernetes },
        icon ?? '',
        changelog ?? '',
      ),
    ],
    [join(chart, 'values.yaml'), valuesYaml(groups)],
    [join(chart, 'files', 'servers.json'), `${JSON.stringify(servers, null, 2)}\n`],
    [join(chart, 'values.schema.json'), `${JSON.stringify(accepted, null, 2)}\n`],
    [readme, withTables(linked, groups, await readPresets(root))],
  ]);
}

/**
 * The chart's README is read outside of the repository, so its links to our pages are absolute.
 * @param {string} readme
 * @param {string} repositoryUrl
 */
export function withRepositoryLinks(readme, repositoryUrl) {
  const link = /(?<=\]\()https:[^\s)]+?(?=\/(?:blob|tree)\/main\/([^\s)#]+))/g;
  return readme.replace(link, (url, path) =>
    /^(?:docs|companions|presets)\b/.test(path) && existsSync(join(root, path))
      ? repositoryUrl
      : url,
  );
}

/** Writes the files that have changed. */
async function writeChartFiles() {
  for (const [path, text] of await generateChartFiles()) {
    if ((await readFile(path, 'utf8').catch(() => '')) === text) continue;
    await writeFile(path, text);
    console.log(`wrote ${path}`);
  }
}

/**
 * Loads the program's tables together with the zod that made the schema.
 *
 * @returns {Promise<typeof import('../src/values/schema/index.ts')
 *   & typeof import('../src/values/schema/describe.ts')
 *   & typeof import('../src/base/bundled-chart.ts')
 *   & typeof import('../src/base/versions.ts')
 *   & typeof import('../src/base/backends.ts')
 *   & typeof import('../src/plan/input/preset-files.ts')
 *   & typeof import('../src/base/repository.ts')
 *   & Pick<typeof import('zod/mini'), 'toJSONSchema'>>}
 */
async function loadSources() {
  return importBundled({
    stdin: {
      contents: `export * from './src/values/schema/index.ts';
        export * from './src/values/schema/describe.ts';
        export * from './src/base/bundled-chart.ts';
        export * from './src/base/versions.ts';
        export * from './src/base/backends.ts';
        export * from './src/plan/input/preset-files.ts';
        export * from './src/base/repository.ts';
        export { toJSONSchema } from 'zod/mini';`,
      resolveDir: root,
    },
  });
}

if (process.argv[1] === import.meta.filename) await writeChartFiles();
