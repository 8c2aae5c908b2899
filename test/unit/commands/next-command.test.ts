import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cmd } from '../../../src/shell/command.ts';
import { validateValues } from '../../../src/values/validate.ts';
import { foldersWith } from '../../support/folders.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { printed } from '../../support/printed.ts';

test.each([
  'unistall --delete-data',
  'log -f',
  '-A lsit',
  'stauts --json',
  'apply -f missing.yaml',
])('%s gets one error', async (line) => {
  const { code, stderr } = await (await openLab()).run(line);
  expect(code).toBe(2);
  expect(stderr.match(/Error: .*/g)).toEqual([expect.stringContaining('There is no command')]);
});

test('the value of a mistyped flag does not hide that flag', async () => {
  const { run } = await openLab();
  expect((await run('--contxt production status')).stderr).toContain('Did you mean --context?');
});

test.each([false, true])(
  'status repeats the install that the uninstall advised (default name taken: %s)',
  async (isTaken) => {
    const { run, directory, moveTo } = await openLab();
    await run(`${raft} --yes`);
    if (isTaken) await writeFile(join(directory, 'xerv-values.yaml'), 'replicaCount: 1\n');
    const [advice] =
      /Install again on the kept data: .*/.exec((await run('uninstall --yes')).text) ?? [];
    expect(advice).toContain(isTaken ? '-kept.yaml' : 'xerv-values.yaml');
    expect((await run('status')).text).toContain(advice);

    moveTo((await foldersWith()).workingDirectory);
    expect((await run('status')).text).toContain('install -f FILE --backend raft --replicas 3');
  },
);

test('without kept volumes, status advises a plain install', async () => {
  const { run } = await openLab();
  expect((await run('status')).text).toContain(
    'To install it: create-xerv-deploy install --context',
  );
});

test.each(['zzzzzz', 'replicas'])('the unknown value %s leads to show values', (key) => {
  const [problem] = printed(validateValues({ [key]: 1 }, cmd`npm start -s --`));
  expect(problem?.next).toContain('All values: npm start -s -- show values');
});
