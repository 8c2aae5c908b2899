import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

test('the image starts XERV as process 1, with its arguments and all the open files that it may have', async () => {
  const { directory, run } = await openLab();
  const dockerfile = (await run('dockerfile')).stdout.replaceAll('/usr/local', directory);
  const [, program = ''] = /^COPY .* (\S+)$/m.exec(dockerfile) ?? [];
  const [, writeScript = ''] = /^RUN (printf .*?[^\\])$/ms.exec(dockerfile) ?? [];
  await Promise.all(['bin', 'libexec'].map((folder) => mkdir(join(directory, folder))));
  await writeFile(program, '#!/bin/sh\necho "$$|$1|$(ulimit -n)"\n', { mode: 0o755 });
  await execa('sh', ['-c', writeScript]);

  const start = 'ulimit -Sn 256; ulimit -Hn 512; exec "$0" "two words"';
  const xerv = execa('sh', ['-c', start, join(directory, 'bin/xerv')]);
  expect((await xerv).stdout).toBe(`${xerv.pid}|two words|512`);
});
