#!/usr/bin/env node
// Node.js 10 must be able to parse this file, to say that it is too old. That rules out static
// imports, import.meta, optional chaining and a top-level await.
if (Number.parseInt(process.versions.node, 10) < 26)
  refuse(
    `needs Node.js 26 or newer; this is ${process.versions.node}. Get one from https://nodejs.org`,
  );
else start();

async function start() {
  // With this cache, later runs start faster. Deno does not have it.
  const { enableCompileCache } = await import('node:module');
  if (enableCompileCache) enableCompileCache();
  // The build makes it: its path in a variable keeps the type checker from looking for it.
  const program = '../dist/main.js';
  await import(program)
    .then((main) => main.finished)
    .catch((error) => {
      if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
      refuse('is not built yet. Run "npm ci" in its clone, then start it again.');
    });
}

/** @param {string} reason */
function refuse(reason) {
  console.error(`create-xerv-deploy ${reason}`);
  process.exitCode = 3;
}
