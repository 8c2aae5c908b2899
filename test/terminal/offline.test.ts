import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { testHome } from '../support/home.ts';
import { recordWarnings } from '../support/node-warnings.ts';
import { runProgram } from '../support/run.ts';
import { packageRoot } from '../support/terminal.ts';

const ascii = { env: { LC_ALL: 'C' } };

test.each([['explain'], ['explain', 'XV-210'], ['presets']])(
  '%s prints only ASCII with LC_ALL=C',
  async (...args) => {
    const plain = await runProgram(args, ascii);
    expect(plain.stdout).toMatch(/^[\n -~]+$/);
    const json = await runProgram(['explain', 'XV-210', '-o', 'json'], ascii);
    expect(json.stdout).toContain('shares no work between replicas');
  },
);

test('dockerfile builds the pinned crate, and needs no other file', async () => {
  const { code, stdout, stderr } = await runProgram(['dockerfile']);

  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^[\n -~]+$/);
  expect(stdout).toContain('cargo install xerv-cli --version 0.1.0 --locked');
  expect(stdout).not.toMatch(/^(?:ADD|COPY(?! --from=))/m);
  // The chart starts `xerv`, calls curl, and needs a numeric user for runAsNonRoot.
  expect(stdout).toMatch(/install .*curl.*\/bin\/xerv\nUSER 1000:.*ENTRYPOINT \["xerv"\]/s);
  expect(await runProgram(['dockerfile', 'Dockerfile'])).toMatchObject({ code: 2, stdout: '' });
});

test('a wrong argument is named', async () => {
  const unknown = await runProgram(['explain', 'XV-000']);
  expect(unknown).toMatchObject({ code: 2, stdout: '' });
  expect(unknown.stderr).toContain('There is no check "XV-000"');
  expect(await runProgram(['presets', '../secret'])).toMatchObject({ code: 2, stdout: '' });
  expect((await runProgram(['explain', '--nonsense'])).stderr).toContain('no flag --nonsense');
});

/** Uses a shell, because Node cannot provide a full disk or a slow reader as standard output. */
async function runInShell(command: string) {
  const node = process.execPath;
  const program = `${packageRoot}bin/create-xerv-deploy.js`;
  const env = {
    PATH: process.env.PATH ?? '',
    HOME: testHome,
    NODE: node,
    PROGRAM: program,
    ...recordWarnings,
  };
  return promisify(execFile)('/bin/sh', ['-c', command], { env }).then(
    ({ stdout, stderr }) => ({ code: 0, stdout, stderr }),
    ({ code, stdout, stderr }) => ({ code, stdout, stderr }),
  );
}

test
  .skipIf(process.platform !== 'linux')
  .each([
    '--help',
    '--version',
    'presets redis',
    'explain',
    'explain XV-301 -o json',
    'completion bash',
    'presets redis -o json',
  ])('%s fails if the disk is full', async (args) => {
  const { code, stderr } = await runInShell(`"$NODE" "$PROGRAM" ${args} > /dev/full`);
  expect(code).toBe(1);
  expect(stderr).toMatch(/Cannot write standard output/);
  expect(stderr).toMatch(/no space left|disk is full/);
  expect(stderr).not.toMatch(/^ +at /m);
});
