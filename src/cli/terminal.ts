import { detectShell, type Shell } from '../shell/dialects.ts';
import type { FlagValues } from './flag-values.ts';

/** What the terminal, or whatever the program runs in, supports. */
export interface Terminal {
  /** Whether a user can answer questions. */
  readonly interactive: boolean;
  /** The side on which a pipe or a file replaces the user's terminal, if only that prevents questions. */
  readonly redirected?: 'input' | 'output' | undefined;
  /** Whether the program can redraw the screen. */
  readonly draws: boolean;
  /** Whether only the size of the window keeps the program from that. */
  readonly isTooSmall?: boolean;
  readonly colors: boolean;
  /** Whether the output can show more than ASCII. */
  readonly unicode: boolean;
  /** Where the user pastes printed commands. */
  readonly shell: Shell;
}

interface Streams {
  readonly stdin: { readonly isTTY?: boolean };
  readonly stdout: { readonly isTTY?: boolean; readonly rows?: number; readonly columns?: number };
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly platform: string;
}

/** The smallest terminal that fits every screen. On a smaller one the program prints plain lines. */
const minScreenSize = { rows: 10, columns: 60 };

export const neededScreenSize = `${minScreenSize.columns} columns and ${minScreenSize.rows} rows`;

/** Some terminals report 0, which says nothing about their size. */
export const isBelowMinimum = (columns = 0, rows = 0): boolean =>
  (columns || Infinity) < minScreenSize.columns || (rows || Infinity) < minScreenSize.rows;

/**
 * Detects whether to ask questions, and use colours and symbols. By default it asks on a terminal
 * outside CI; `--interactive` and `--no-interactive` override that.
 */
export function detectTerminal(streams: Streams, flags: FlagValues): Terminal {
  const { stdout, env, platform } = streams;
  // Check stdin last: reading `process.stdin` opens it.
  const isTerminal = stdout.isTTY === true && streams.stdin.isTTY === true;
  const isDumb = env.TERM === 'dumb';
  // Ink's own mode for screen readers repeats the whole screen after each key.
  const hasScreenReader = Boolean(env.ACCESSIBLE) || env.INK_SCREEN_READER === 'true';
  const plain = flags.isOn('plain') || hasScreenReader;
  const interactive = flags.choice('interactive') ?? (isTerminal && !isCi(env));
  const couldDraw = interactive && isTerminal && !isDumb && !plain;
  const isTooSmall = couldDraw && isBelowMinimum(stdout.columns, stdout.rows);
  return {
    interactive,
    // A getter, so that help and completion leave stdin closed.
    get redirected() {
      if (flags.choice('interactive') !== undefined || isCi(env)) return undefined;
      if (stdout.isTTY) return streams.stdin.isTTY ? undefined : 'input';
      return streams.stdin.isTTY ? 'output' : undefined;
    },
    draws: couldDraw && !isTooSmall,
    isTooSmall,
    colors: stdout.isTTY === true && !isDumb && !plain && !env.NO_COLOR && !flags.isOn('no-color'),
    unicode: platform === 'win32' ? hasModernConsole(env) : hasUnicodeLocale(env) && !isDumb,
    shell: detectShell(env, platform),
  };
}

/** Windows Terminal and VS Code show Unicode. The fonts of the old console lack our symbols. */
const hasModernConsole = (env: Streams['env']): boolean =>
  Boolean(env.WT_SESSION) || env.TERM_PROGRAM === 'vscode';

/** POSIX: the first of these variables that is set applies. */
function hasUnicodeLocale(env: Readonly<Record<string, string | undefined>>): boolean {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG;
  return locale === undefined || /utf-?8/i.test(locale);
}

/** Like the package is-in-ci: any other value means CI, even an empty one. */
export function isCi({ CI, CONTINUOUS_INTEGRATION }: Streams['env']): boolean {
  return [CI, CONTINUOUS_INTEGRATION].some(
    (value) => value !== undefined && value !== '0' && value !== 'false',
  );
}

/**
 * How to get questions in Git Bash, which gives Node pipes instead of a terminal.
 * @returns undefined elsewhere, and in CI, which may use the same shell
 */
export function gitBashAdvice(env: Streams['env']): string | undefined {
  if (!env.MSYSTEM || isCi(env)) return undefined;
  return 'Git Bash does not give this program a terminal: add --interactive, or put "winpty" before the command.';
}

/** Names the pipe that keeps a user at a terminal from getting questions, and says how to get them. */
export function pipeAdvice({ redirected }: Pick<Terminal, 'redirected'>): string | undefined {
  if (redirected === 'input')
    return 'The input comes from a pipe or a file. To get the questions, do not redirect it.';
  // After `> FILE`, that flag would ask in the file, and wait unseen.
  if (redirected === 'output')
    return 'The output goes to a pipe or a file. To get the questions, do not redirect it, or use tee and add --interactive.';
  return undefined;
}

/** Whether a person runs the command, and not a job. A person may send the output through tee. */
export const isPerson = (terminal: Pick<Terminal, 'interactive' | 'redirected'>): boolean =>
  terminal.interactive || terminal.redirected === 'output';
