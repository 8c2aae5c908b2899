// @module-tag slow
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { foldersWith } from '../../support/folders.ts';

const signals = join(import.meta.dirname, '../../../src/cli/signals.ts');

/** Says "ready", and then how it has ended: by a signal, or by itself a while after its parent. */
const program = `
  import { writeFileSync } from 'node:fs';
  import { listenForSignals } from './signals.mjs';
  const parent = process.ppid;
  const { exitCode } = listenForSignals(process);
  writeFileSync('started', '');
  console.log('ready');
  while (process.ppid === parent) await new Promise((done) => setTimeout(done, 20));
  setTimeout(() => console.log(exitCode() ?? 'undisturbed'), 300);
`;
const inBackground = 'node program.mjs & until [ -e started ] || ! kill -0 $!; do sleep 0.05; done';
const detach = `
  import { spawn } from 'node:child_process';
  import { existsSync } from 'node:fs';
  spawn('node', ['program.mjs'], { detached: true, stdio: 'inherit' }).on('exit', process.exit);
  setInterval(() => existsSync('started') && process.exit(), 50);
`;

test.runIf(process.platform === 'linux').each([
  ['node program.mjs 2>&1 && true', 'SIGTERM', '143'],
  [inBackground, undefined, 'undisturbed'],
  ['sh background.sh', undefined, 'undisturbed'],
  ['./background.sh', undefined, 'undisturbed'],
  ['./detach.mjs', undefined, 'undisturbed'],
] as const)('npm run "%s", with the signal %s', async (script, signal, end) => {
  const { workingDirectory: cwd } = await foldersWith();
  await writeFile(join(cwd, 'package.json'), JSON.stringify({ scripts: { deploy: script } }));
  await build({
    entryPoints: [signals],
    outfile: join(cwd, 'signals.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  await writeFile(join(cwd, 'program.mjs'), program);
  await writeFile(join(cwd, 'background.sh'), `#!/bin/sh\n${inBackground}`, { mode: 0o755 });
  await writeFile(join(cwd, 'detach.mjs'), `#!/usr/bin/env node\n${detach}`, { mode: 0o755 });

  const npm = spawn('npm', ['run', '--silent', '--no-update-notifier', 'deploy'], { cwd });
  let output = '';
  npm.stdout.on('data', (text) => {
    output += text;
    if (signal && output === 'ready\n') npm.kill(signal);
  });
  await once(npm, 'close');

  expect(output).toBe(`ready\n${end}\n`);
});
