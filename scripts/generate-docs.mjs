// Writes the pages under docs/ that come from tables: the command line and the checks.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { importBundled } from './import-bundled.mjs';

const root = join(import.meta.dirname, '..');

const pages = [
  { page: 'docs/command-line.md', module: 'src/cli/reference.ts', function: 'commandLinePage' },
  { page: 'docs/checks.md', module: 'src/checks/reference.ts', function: 'checksPage' },
  {
    page: 'docs/check-output.schema.json',
    module: 'src/checks/output-schema.ts',
    function: 'checkOutputSchema',
  },
  {
    page: 'docs/plan-output.schema.json',
    module: 'src/release/preview-schema.ts',
    function: 'planOutputSchema',
  },
];

/**
 * Generates the pages in memory.
 * @returns {Promise<{path: string, text: string}[]>}
 */
export function generatePages() {
  return Promise.all(
    pages.map(async ({ page, module, function: name }) => {
      const made = await importBundled({ entryPoints: [join(root, module)] });
      return { path: join(root, page), text: made[name]() };
    }),
  );
}

if (process.argv[1] === import.meta.filename) {
  for (const { path, text } of await generatePages())
    if ((await readFile(path, 'utf8').catch(() => '')) !== text) {
      await writeFile(path, text);
      console.log(`wrote ${path}`);
    }
}
