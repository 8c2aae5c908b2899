import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isMissing, offlineShell } from '../support/shells.ts';
import { openTerminal, program } from '../support/terminal.ts';

let folder: string;
let env: Record<string, string>;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'xerv-completion-'));
  env = { ...offlineShell, PATH: `${folder}:${process.env.PATH}`, HOME: folder };
  await symlink(program, join(folder, 'create-xerv-deploy'));
  await writeFile(join(folder, 'my values.yaml'), '');
});
afterAll(() => rm(folder, { recursive: true }));

const shells = [
  ['bash', ['--norc', '--noprofile'], 'eval "$(create-xerv-deploy completion bash)"'],
  ['zsh', ['-f'], 'autoload -U compinit; compinit -D; source <(create-xerv-deploy completion zsh)'],
  [
    'fish',
    ['--no-config', '--features=no-query-term'],
    'create-xerv-deploy completion fish | source',
  ],
] as const;

for (const [shell, args, load] of shells)
  test.skipIf(isMissing(shell))(`the Tab key completes in ${shell}`, async () => {
    const terminal = openTerminal(shell, args, { cwd: folder, env, columns: 120 });
    terminal.write(`${load}; echo rea''dy\r`);
    await terminal.until(/^ready/m);
    for (const [typed, completed] of [
      ['unin', 'uninstall'],
      ['install --no-inter', 'install --no-interactive'],
      ['install --backend n', 'install --backend nats'],
      ['install --backend=n', 'install --backend=nats'],
      ['install --confirm=xerv:b', 'install --confirm=xerv:backend'],
      ['install -f my', 'install -f my\\ values.yaml'],
      ['install --values=my', 'install --values=my\\ values.yaml'],
    ] as const) {
      terminal.write(`create-xerv-deploy ${typed}\t`);
      await expect
        .poll(terminal.visible, { timeout: 30_000 })
        .toContain(`create-xerv-deploy ${completed}`);
      // Clears the line.
      terminal.write('\u0015');
    }
    terminal.write('exit\r');
    await terminal.exit;
  });

test.skipIf(isMissing('pwsh'))('the Tab key completes in PowerShell', () => {
  const script = `create-xerv-deploy completion powershell | Out-String | Invoke-Expression
    foreach ($typed in 'unin', 'install --backend=n', 'install -f my') {
      $line = "create-xerv-deploy $typed"
      (TabExpansion2 $line $line.Length).CompletionMatches.CompletionText
    }`;
  const { stdout } = spawnSync('pwsh', ['-NoProfile', '-Command', script], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  expect(stdout.trim().split('\n')).toEqual(['uninstall', '--backend=nats', "'./my values.yaml'"]);
});
