import { build } from 'esbuild';

/**
 * Loads the program's source as one module in memory. Node alone cannot import single fields of JSON, as the source does.
 * @param {import('esbuild').BuildOptions} source what to bundle: entryPoints, or stdin
 * @returns {Promise<any>} the module
 */
export async function importBundled(source) {
  const { outputFiles } = await build({
    ...source,
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    logLevel: 'error',
    // Bundled CommonJS libraries call require() for Node's own modules.
    banner: {
      js: `import { createRequire } from 'node:module'; const require = createRequire(${JSON.stringify(import.meta.url)});`,
    },
  });
  const code = Buffer.from(outputFiles?.[0]?.contents ?? '').toString('base64');
  return import(`data:text/javascript;base64,${code}`);
}
