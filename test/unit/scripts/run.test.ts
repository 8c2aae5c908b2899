import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { foldersWith } from '../../support/folders.ts';
import { runCommand } from '../../support/run-command.ts';

test.skipIf(process.platform === 'win32')(
  'as on Windows, npm starts through a shell without a warning from Node.js',
  async () => {
    const { workingDirectory } = await foldersWith();
    const shell = join(workingDirectory, 'shell');
    await writeFile(shell, '#!/bin/sh\necho "$2"\n', { mode: 0o755 });
    const script = `
      import { run } from '${new URL('../../../scripts/run.mjs', import.meta.url)}';
      Object.defineProperty(process, 'platform', { value: 'win32' });
      await run('npm', ['run', 'check']);`;
    const result = await runCommand(process.execPath, ['--input-type=module', '--eval', script], {
      env: { comspec: shell },
    });
    expect(result).toEqual({ code: 0, stdout: 'npm run check\n', stderr: '' });
  },
);
