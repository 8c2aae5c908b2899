import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { describeRemedy } from '../../../src/checks/describe-remedy.ts';
import { passwordCommand, secretCommand } from '../../../src/cluster/secret-command.ts';
import { wrap, wrapForScreen } from '../../../src/plain/wrap.ts';
import { requestWithKey } from '../../../src/release/pods/request-command.ts';
import { chain, cmd, pack, startedAs, withVariables } from '../../../src/shell/command.ts';
import type { Shell } from '../../../src/shell/dialects.ts';
import { isMissing, offlineShell } from '../../support/shells.ts';

/** A fake kubectl that records its input. */
const recorder = `#!/bin/sh
case "$*" in
  say*) echo "$2"; exit ;;
  api-key*) echo 'k$y&/1'; exit ;;
  fail) exit 1 ;;
  *stdin|*'-f -'|*'-H @-'*) set -- "$@" "$(cat; echo .)" ;;
esac
{ printf '[%s]' \${SITE:+"$SITE"} "$@"; echo; } | tr '\\n' '~' >>received; echo >>received
`;

const awkward = [
  ...["it's  fine", 'admin@lab (eu)', '$HOME `id` $(id)', '*', '~', '#x', 'a;b&c|d>e', 'wow!x', ''],
  ...['a\\.b', '\\\\host\\share\\', "\\'", '=ls', '%self', '@-', 'a,b', '{a,b}', 'a[0].b=c', '--'],
  ...[
    '1kb',
    '1.10',
    '007',
    '-a.b',
    '--a=b.c:d',
    '‘a’ “b”',
    '東京',
    'a={"b":["c"]}',
    'a: {b: null}',
  ],
];
// Each word fits a row; a command with a longer one is not shown on a screen.
const long = Array(3)
  .fill(['https://example.com/releases/a.yaml', "it's  $5!x \\ (".repeat(2)])
  .flat();
const site = `/my sites/${'north/'.repeat(4)}`;
const target = { context: 'lab (eu)', namespace: 'a', release: 'xerv', flags: undefined };
const create = '[--context][lab (eu)][-n][a][create][secret][generic][s]';
const secret = secretCommand(target, { name: 's', key: 'url' }, 'linux').text;
const noted = (words: readonly string[]) => words.map((word) => `[${word}]`).join('');

/** Each form of a command, and what must arrive. */
const forms: readonly (readonly [command: string, ...received: string[]])[] = [
  [cmd`kubectl ${awkward}`, noted(awkward)],
  [cmd`kubectl ${long}`, noted(long)],
  [withVariables({ OTHER: 'a', SITE: site }, cmd`kubectl get`), `[${site}][get]`],
  [startedAs(cmd`npm start -s --`, 'status', '-n', 'a'), '[start][-s][--][status][-n][a]'],
  [chain(cmd`kubectl say a ${long}`, '|', cmd`kubectl -f -`), '[-f][-][a~.]'],
  [chain(cmd`kubectl a`, '&&', cmd`kubectl ${long}`), '[a]', noted(long)],
  [chain(cmd`kubectl fail`, '&&', cmd`kubectl delete`)],
  [pack([{ program: 'kubectl', args: ['say', 'b'], output: 'my file' }])],
  [pack([{ program: 'kubectl', args: ['-f', '-'], input: 'my file' }]), '[-f][-][b~.]'],
  [
    chain(
      pack([{ program: 'kubectl', args: ['say', 'c'], input: 'my file', variables: { A: 'b' } }]),
      '|',
      cmd`kubectl -f -`,
    ),
    '[-f][-][c~.]',
  ],
  [chain(cmd`kubectl say ${'p $w'}`, '|', secret), `${create}[--from-file=url=/dev/stdin][p $w.]`],
  [chain(cmd`kubectl say`, '|', secret)],
  [
    passwordCommand(target, { name: 's', key: 'password' }),
    `${create}[--from-file=password=/dev/stdin][RANDOM.]`,
  ],
  [
    requestWithKey({ ...target, program: cmd`kubectl` }, 'http://[::1]:80'),
    '[-sS][-H][@-][http://[::1]:80/api/v1/status][X-API-Key: k$y&/1~.]',
  ],
];

const changes = ['slow', ['x', 'y'], { b: 'c' }].map((value) => ({ path: ['a.b'], value }));
const [, ...flags] = describeRemedy({ text: '', changes });

const pwsh = ['-NoProfile', '-NonInteractive', '-Command'];
const shells: readonly (readonly [string, Shell, readonly string[]])[] = [
  // Interactive, as for a paste: only then ! and # have their meaning.
  ['bash', 'posix', ['--norc', '--noediting', '-i']],
  ['zsh', 'posix', ['-f', '+Z', '+m', '-i', '-s']],
  ['fish', 'posix', ['--no-config', 'pasted.ps1']],
  ['pwsh', 'powershell', [...pwsh, './pasted.ps1']],
  [
    'pwsh',
    'windows-powershell',
    [...pwsh, '$PSNativeCommandArgumentPassing = "Legacy"; ./pasted.ps1'],
  ],
];

for (const [program, shell, args] of shells)
  test.skipIf(isMissing(program))(`${program} runs what is printed for ${shell}`, async () => {
    const cwd = await mkdtemp(join(tmpdir(), 'xerv-paste-'));
    onTestFinished(() => rm(cwd, { recursive: true }));
    for (const name of ['kubectl', 'npm', 'curl', 'curl.exe'])
      await writeFile(join(cwd, name), recorder, { mode: 0o755 });
    const text = forms.map(([command]) => command).join('\n');
    // On Windows, a screen shows only the commands that fit a row.
    const widths = shell === 'windows-powershell' ? [600] : [70, 80, 140];
    const screens = widths.map((columns) => {
      const rows = wrapForScreen(text, columns - 4, shell).replace(/^/gm, '    ');
      expect(rows.split('\n').filter((row) => row.length > columns)).toEqual([]);
      return rows;
    });
    const pastes = [wrap(text, 60, shell), ...screens];
    const input = `${pastes.join('\n')}\nkubectl${wrap(flags.join(''), undefined, shell)}\n`;
    await writeFile(join(cwd, 'pasted.ps1'), input);

    const env = { ...offlineShell, PATH: `${cwd}:${process.env.PATH}`, HOME: cwd, LANG: 'C.UTF-8' };
    // In a session of its own, or an interactive shell would take the terminal of the tests.
    const child = spawn(program, args, {
      cwd,
      env,
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    child.stdin.end(args.includes('-i') ? input : '');
    const [errors] = await Promise.all([readText(child.stderr), once(child, 'close')]);

    const received = await readFile(join(cwd, 'received'), 'utf8').catch(() => errors);
    expect(received.replace(/[\da-f]{48}/g, 'RANDOM').split('~\n')).toEqual([
      ...pastes.flatMap(() => forms.flatMap(([, ...lines]) => lines)),
      '[--set][a\\.b=slow][--set][a\\.b={x,y}][--set-json][a\\.b={"b":"c"}]',
      '',
    ]);
  });
