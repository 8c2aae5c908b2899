import { describe, expect, it } from 'vitest';
import { readFlagValues } from '../../../src/cli/flag-values.ts';
import { detectTerminal, gitBashAdvice } from '../../../src/cli/terminal.ts';

const detect = (
  env: Record<string, string>,
  {
    isTTY = true,
    flags = {},
    size = {},
  }: {
    isTTY?: boolean;
    flags?: Record<string, boolean>;
    size?: { rows?: number; columns?: number };
  } = {},
) =>
  detectTerminal(
    {
      stdin: { isTTY },
      stdout: { isTTY, ...size },
      env: { LANG: 'C.UTF-8', ...env },
      platform: 'linux',
    },
    readFlagValues(new Map(Object.entries(flags).map(([name, value]) => [name, [value]]))),
  );

describe('gitBashAdvice', () => {
  it('names --interactive and winpty in Git Bash, and nothing elsewhere or in a workflow run', () => {
    expect(gitBashAdvice({ MSYSTEM: 'MINGW64' })).toMatch(/--interactive.*winpty/);
    expect(gitBashAdvice({ MSYSTEM: 'MINGW64', CI: 'true' })).toBeUndefined();
    expect(gitBashAdvice({})).toBeUndefined();
  });
});

describe('detectTerminal', () => {
  it.each([
    { input: true, output: false, redirected: 'output' },
    { input: false, output: true, redirected: 'input' },
    { input: false, output: false },
    { input: true, output: false, env: { CI: 'true' } },
    { input: true, output: false, interactive: false },
  ])('blames a pipe only if it alone prevents questions: %j', (row) => {
    const { input, output, env = {}, interactive } = row;
    const streams = { stdin: { isTTY: input }, stdout: { isTTY: output }, env, platform: 'linux' };
    const flags = readFlagValues(new Map(interactive === false ? [['interactive', [false]]] : []));
    expect(detectTerminal(streams, flags).redirected).toBe(row.redirected);
  });

  it('asks on a terminal', () => {
    expect(detect({})).toEqual({
      interactive: true,
      draws: true,
      isTooSmall: false,
      colors: true,
      unicode: true,
      shell: 'posix',
    });
  });

  it.each([
    ['no terminal', {}, { isTTY: false }],
    ['CI', { CI: 'true' }, {}],
    ['an empty CI variable', { CI: '' }, {}],
    ['--no-interactive', {}, { flags: { interactive: false } }],
  ])('never asks with %s', (_, env, options) => {
    expect(detect(env, options).interactive).toBe(false);
  });

  it('obeys --interactive and CI=false', () => {
    expect(detect({ CI: 'true' }, { flags: { interactive: true } }).interactive).toBe(true);
    expect(detect({ CI: 'false' }).interactive).toBe(true);
  });

  it.each([
    ['a dumb terminal', { TERM: 'dumb' }, {}],
    ['ACCESSIBLE', { ACCESSIBLE: '1' }, {}],
    ['INK_SCREEN_READER', { INK_SCREEN_READER: 'true' }, {}],
    ['--plain', {}, { flags: { plain: true } }],
    ['few rows', {}, { size: { rows: 9, columns: 80 } }],
    ['few columns', {}, { size: { rows: 24, columns: 59 } }],
  ])('uses line prompts and draws nothing with %s', (_, env, options) => {
    expect(detect(env, options)).toMatchObject({ interactive: true, draws: false });
  });

  it.each(['false', '1', ''])('draws with INK_SCREEN_READER=%s, which Ink ignores', (value) => {
    expect(detect({ INK_SCREEN_READER: value }).draws).toBe(true);
  });

  it('draws on a small terminal, and on one of unknown size', () => {
    expect(detect({}, { size: { rows: 10, columns: 60 } }).draws).toBe(true);
    expect(detect({}, { size: { rows: 0, columns: 0 } }).draws).toBe(true);
  });

  it('has no colours with NO_COLOR, --no-color, --plain, ACCESSIBLE or into a pipe', () => {
    expect(detect({ NO_COLOR: '1' }).colors).toBe(false);
    expect(detect({ ACCESSIBLE: '1' }).colors).toBe(false);
    expect(detect({}, { flags: { 'no-color': true } }).colors).toBe(false);
    expect(detect({}, { flags: { plain: true } }).colors).toBe(false);
    expect(detect({}, { isTTY: false }).colors).toBe(false);
  });

  it('falls back to ASCII if the locale is not UTF-8', () => {
    expect(detect({ LC_ALL: 'C' }).unicode).toBe(false);
    expect(detect({ LANG: 'POSIX' }).unicode).toBe(false);
  });
});

it.each([
  [{ TERM_PROGRAM: 'vscode' }, true],
  [{ WT_SESSION: '1' }, true],
  [{}, false],
])('on Windows, %j means Unicode: %s', (env, unicode) => {
  const streams = { stdin: {}, stdout: {}, env, platform: 'win32' };
  expect(detectTerminal(streams, readFlagValues(new Map())).unicode).toBe(unicode);
});
