import { join } from 'node:path';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { testHome } from './home.ts';
import { recordWarnings } from './node-warnings.ts';

export const packageRoot = join(import.meta.dirname, '../../');
export const program = `${packageRoot}bin/create-xerv-deploy.js`;

export interface TerminalOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly columns?: number;
  readonly rows?: number;
  readonly cwd?: string;
  /** Another node than the one that runs the tests. */
  readonly node?: string;
  /** Another place where the program is installed. */
  readonly program?: string;
  /** Runs it in a shell, which prints its exit code and the terminal's settings afterwards. */
  readonly inShell?: boolean;
  /** Sends standard error to this file instead of the terminal. */
  readonly stderrFile?: string;
}

/** What the shell prints after the settings: they may come in pieces. */
const settingsEnd = 'so far the settings';

/** The built program on a pseudo-terminal, its screen read by a terminal emulator. */
export interface TerminalRun {
  readonly pid: number;
  /** The screen's text, scrollback included, without trailing blanks. */
  readonly screen: () => string;
  /** All that was written, escape sequences included. */
  readonly raw: () => string;
  readonly write: (keys: string) => void;
  readonly resize: (columns: number, rows: number) => void;
  /** Waits until the screen matches; throws with the screen after `milliseconds`. */
  readonly until: (pattern: RegExp, milliseconds?: number) => Promise<string>;
  /** Where it runs in a shell: the screen once the exit code and all of the settings are on it. */
  readonly untilLeft: (code: number, milliseconds?: number) => Promise<string>;
  /** The visible screen, without the scrollback. */
  readonly visible: () => string;
  /** Whether the cursor is visible, and whether the alternate screen and bracketed paste are on. */
  readonly modes: () => {
    readonly cursor: boolean;
    readonly alternate: boolean;
    readonly pastes: boolean;
  };
  readonly hasEnded: () => boolean;
  readonly exit: Promise<{ readonly code: number; readonly signal: number | undefined }>;
}

/**
 * @param args of the program
 */
export function runInTerminal(
  args: readonly string[],
  {
    node = process.execPath,
    program: file = program,
    inShell = false,
    stderrFile,
    ...options
  }: TerminalOptions = {},
): TerminalRun {
  if (stderrFile)
    return openTerminal(
      '/bin/sh',
      ['-c', 'exec "$@" 2>"$0"', stderrFile, node, file, ...args],
      options,
    );
  if (!inShell) return openTerminal(node, [file, ...args], options);
  // Output that nobody has read yet can be lost when the shell exits.
  const script = `"$0" "$@"; echo "code $?"; stty -a; echo "${settingsEnd}"; read -r seen`;
  return openTerminal('/bin/sh', ['-c', script, node, file, ...args], options);
}

/** Any program on a pseudo-terminal. */
export function openTerminal(
  file: string,
  words: readonly string[],
  {
    env = {},
    columns = 80,
    rows = 24,
    cwd,
  }: Omit<TerminalOptions, 'node' | 'program' | 'inShell' | 'stderrFile'>,
): TerminalRun {
  const emulator = new xterm.Terminal({
    cols: columns,
    rows,
    scrollback: 5000,
    allowProposedApi: true,
  });
  const child = spawn(file, [...words], {
    cols: columns,
    rows,
    ...(cwd === undefined ? {} : { cwd }),
    env: {
      PATH: process.env.PATH ?? '',
      HOME: testHome,
      TERM: 'xterm-256color',
      LANG: 'C.UTF-8',
      ...recordWarnings,
      ...env,
    },
  });
  let raw = '';
  child.onData((data) => {
    raw += data;
    emulator.write(data);
  });
  const linesFrom = (first: number) => {
    const { active } = emulator.buffer;
    // The alternate screen keeps the cells that a narrower terminal no longer shows.
    return Array.from({ length: active.length - first }, (_, row) =>
      (active.getLine(first + row)?.translateToString(true, 0, emulator.cols) ?? '').trimEnd(),
    )
      .join('\n')
      .trimEnd();
  };
  const screen = () => linesFrom(0);
  const until = async (pattern: RegExp, milliseconds = 30_000) => {
    const end = Date.now() + milliseconds;
    while (!pattern.test(screen())) {
      if (Date.now() > end) throw new Error(`no ${pattern} on the screen:\n${screen()}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return screen();
  };
  let hasEnded = false;
  child.onExit(() => {
    hasEnded = true;
  });
  const exit = new Promise<{ code: number; signal: number | undefined }>((resolve) => {
    child.onExit(({ exitCode, signal }) =>
      // The emulator works through its queue after the last byte has come.
      emulator.write('', () => resolve({ code: exitCode, signal })),
    );
  });
  return {
    pid: child.pid,
    screen,
    raw: () => raw,
    write: (keys) => child.write(keys),
    hasEnded: () => hasEnded,
    exit,
    resize: (nextColumns, nextRows) => {
      emulator.resize(nextColumns, nextRows);
      child.resize(nextColumns, nextRows);
    },
    visible: () => linesFrom(emulator.buffer.active.baseY),
    modes: () => ({
      // Searches all output, since a chunk may end inside an escape sequence.
      cursor: raw.lastIndexOf('\u001b[?25h') >= raw.lastIndexOf('\u001b[?25l'),
      alternate: emulator.buffer.active.type === 'alternate',
      pastes: emulator.modes.bracketedPasteMode,
    }),
    until,
    untilLeft: async (code, milliseconds) => {
      await until(new RegExp(`code ${code}`), milliseconds);
      const left = await until(new RegExp(settingsEnd));
      child.write('\r');
      return left;
    },
  };
}
