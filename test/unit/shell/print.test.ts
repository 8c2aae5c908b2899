import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toAscii, toTerminal } from '../../../src/base/printable.ts';
import { maskUrl } from '../../../src/base/url-credentials.ts';
import { commandTarget, ownCommand } from '../../../src/cli/own-command.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { wrap, wrapForScreen } from '../../../src/plain/wrap.ts';
import { kubectlCommand } from '../../../src/shell/cluster-commands.ts';
import { cmd, pack, startedAs, unpack } from '../../../src/shell/command.ts';
import { detectShell } from '../../../src/shell/dialects.ts';
import { findOwnProgram } from '../../../src/shell/own-program.ts';
import { printCommands, tooWide } from '../../../src/shell/print.ts';
import { applySets } from '../../../src/values/set.ts';
import { setFlag } from '../../../src/values/set-flag.ts';
import { onWindows } from '../../support/platform.ts';

test('JSON has POSIX commands, whatever the shell', () => {
  const json = JSON.stringify({ next: `Try: ${cmd`kubectl ${'a "b"'} ${'c\\.d'}`}` });
  expect(JSON.parse(printCommands(json, 'powershell'))).toEqual({
    next: `Try: kubectl 'a "b"' 'c\\.d'`,
  });
});

test('a value stays one word, without its password and its control characters', () => {
  expect(printCommands(cmd`kubectl pod/${'a; b\u001b'} ${'redis://:hunter2@cache'}`)).toBe(
    "kubectl 'pod/a; b\\u001b' 'redis://:[secret]@cache'",
  );
});

test('a sealed command is readable, and survives what happens to messages', () => {
  expect(cmd`kubectl get pod/xerv-0`).toContain("['get','pod/xerv-0']");
  const args = ['http://a?token', `it's "50%" $& \\ …\u00a0\n😀\ud800`, 'a@b', cmd`helm list`];
  const sealed = pack([{ program: 'curl', args }]);
  expect(sealed).toMatch(/^\S+$/);
  const message = toTerminal(toAscii(maskUrl(`Run ${sealed} as me@example.com`)));
  expect(unpack(message).calls).toEqual([{ program: 'curl', args }]);
});

test('external text is never mistaken for a command', () => {
  const forged = cmd`kubectl get`.replace(/[\da-f-]{36}/, crypto.randomUUID());
  expect(printCommands(forged)).toBe(forged);
});

test.each([
  ['linux', { SHELL: '/usr/bin/fish' }, 'posix'],
  ['darwin', { SHELL: '/bin/zsh', PSModulePath: '/opt/powershell/Modules' }, 'powershell'],
  ['linux', { CI: 'true', PSModulePath: '/usr/share/az' }, 'posix'],
  ['linux', { TF_BUILD: 'True', PSModulePath: '/usr/share/az' }, 'posix'],
  ['linux', { CI: 'true', SHELL: '/usr/bin/pwsh' }, 'powershell'],
  ['win32', { PSModulePath: 'C:\\Program Files\\PowerShell\\Modules' }, 'pwsh-on-windows'],
  [
    'win32',
    { PSModulePath: 'C:\\Program Files\\WindowsPowerShell\\Modules' },
    'windows-powershell',
  ],
  ['win32', { PSModulePath: 'C:\\Modules', MSYSTEM: 'MINGW64' }, 'posix'],
])('the shell on %s with %o is %s', (platform, env, shell) => {
  expect(detectShell(env, platform)).toBe(shell);
});

test.each(['pwsh-on-windows', 'windows-powershell'] as const)(
  'for %s, a command stays on one line and calls curl.exe',
  (shell) => {
    const row = `  Try it  ${cmd`curl --silent --show-error --fail http://localhost/api/v1/status`}`;
    expect(wrap(row, 60, shell)).toBe(
      '  Try it\n    curl.exe --silent --show-error --fail http://localhost/api/v1/status',
    );
  },
);

test.each(['pwsh-on-windows', 'windows-powershell'] as const)(
  'for %s, a drawn screen shows a command on one row or not at all',
  (shell) => {
    const line = 'kubectl --context playground -n xerv describe pod xerv-0 --show-events';
    const text = `See why: ${cmd`kubectl ${line.split(' ').slice(1)}`}`;
    expect(wrapForScreen(text, line.length, shell)).toBe(`See why:\n${line}`);
    expect(wrapForScreen(text, line.length - 1, shell)).toBe(`See why:\n${tooWide}`);
  },
);

test('the simplest flag sets the same value as JSON', () => {
  const scalars = ['slow', '', '3', '1e3', 'True', 'null', 'a,b', 'a=b', '/api', 0, -3, 0.5, false];
  for (const value of [...scalars, ...scalars.map((one) => [one]), [], { b: 'c' }])
    expect(applySets({ a: ['x', 'y'] }, [setFlag('a', value)], () => '').values).toEqual({
      a: value,
    });
});

// It needs a symbolic link, and expects POSIX paths.
test.skipIf(onWindows)('commands start the program as the user did', async () => {
  const home = await realpath(await mkdtemp(join(tmpdir(), 'xerv-start-')));
  onTestFinished(() => rm(home, { recursive: true }));
  const clone = join(home, 'my clone');
  const installed = join(home, 'node_modules/ours');
  const script = 'bin/create-xerv-deploy.js';
  await mkdir(join(installed, 'bin'), { recursive: true });
  await writeFile(join(installed, script), '');
  await symlink(join(installed, script), join(home, 'create-xerv-deploy'));
  const start = (root: string, env: Record<string, string> = {}) =>
    printCommands(startedAs(findOwnProgram(root, { PATH: home, ...env })));

  expect(start(installed)).toBe('create-xerv-deploy');
  expect(start(installed, { npm_command: 'exec' })).toBe('create-xerv-deploy');
  expect(start(clone)).toBe(`node '${clone}/${script}'`);
  expect(start(clone, { npm_command: 'exec', INIT_CWD: clone })).toBe(`node ${script}`);
  expect(start(clone, { XERV_PLAYGROUND: '1', INIT_CWD: clone })).toBe('npm start -s --');
  expect(start(clone, { XERV_PLAYGROUND: '1' })).toBe(`npm --prefix '${clone}' start -s --`);
});

test('on the playground, only other programs need its kubeconfig', () => {
  const env = { XERV_DEPLOY_KUBECONFIG: 'play' };
  const on = (...args: string[]) => commandTarget(parseInvocation(args, env, cmd`npm start --`));
  expect(printCommands(ownCommand(on(), 'status'))).toBe('npm start -- status -n xerv');
  expect(printCommands(kubectlCommand(on(), 'get'))).toBe('kubectl --kubeconfig play -n xerv get');
  expect(printCommands(ownCommand(on('--kubeconfig', 'mine'), 'status'))).toContain('mine');
});
