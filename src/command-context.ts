import type { ExitCode } from './base/exit-codes.ts';
import type { FlagValues } from './cli/flag-values.ts';
import type { Invocation } from './cli/parse.ts';
import type { Terminal } from './cli/terminal.ts';
import type { DebugLog } from './cluster/debug-log.ts';
import type { Writes } from './cluster/writes.ts';
import type { Cleanup } from './files/cleanup.ts';
import type { Ask } from './plain/ask.ts';
import type { LiveLine } from './plain/live-line.ts';
import type { Palette } from './plain/palette.ts';

/** Everything that a command works with: the invocation, and the outside world. */
export interface CommandContext {
  readonly invocation: Invocation;
  readonly flags: FlagValues;
  readonly terminal: Terminal;
  readonly palette: Palette;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly homeDirectory: string;
  readonly workingDirectory: string;
  /** The folder with `charts/` and `presets/` of this package. */
  readonly packageRoot: string;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: {
    readonly isTerminal: boolean;
    /** The terminal's current width. Undefined for a pipe, and for a terminal without a size. */
    readonly columns?: number | undefined;
    /** Whether standard error goes to the same place, where a text on both would show twice. */
    readonly sharesStderr: boolean;
    /** Aborts when nobody reads any more, as after `| head`. */
    readonly closed: AbortSignal;
    /** Waits while a slow reader is behind. Long output must, or it piles up in memory. */
    readonly drained: () => Promise<unknown> | undefined;
  };
  /** JSON and other data on standard output. */
  readonly print: (text: string) => void;
  /** YAML on standard output; a pipe or a file gets it unchanged. */
  readonly printYaml: (text: string) => void;
  /** Text for people on standard output, wrapped to the terminal's width. */
  readonly show: (text: string) => void;
  /** Text for people on standard error, for warnings beside data. */
  readonly showOnStderr: (text: string) => void;
  readonly ask: Ask;
  /** Only for a command with text output on a terminal that draws. */
  readonly live?: LiveLine;
  /** Aborts on Ctrl+C, SIGTERM and SIGHUP. */
  readonly signal: AbortSignal;
  /** Removes temporary files and child processes, however the process ends. */
  readonly cleanup: Cleanup;
  readonly writes: Writes;
  /** Only with `--debug`. */
  readonly debug?: DebugLog | undefined;
  /** Records the exit code of a finished change: a later signal no longer alters it. */
  readonly concluded: (code: ExitCode) => void;
}

/** Whether stdout is for machines. */
export function wantsJson({ flags }: Pick<CommandContext, 'flags'>): boolean {
  return flags.text('output') === 'json';
}

/** Whether the output goes to a person's own screen. A log or JSON only names free text. */
export function showsFreeText(context: Pick<CommandContext, 'terminal' | 'flags'>): boolean {
  return context.terminal.interactive && !wantsJson(context);
}

/** Whether a person reads the text and types the answers, with no pipe on either side. */
export function isAtTerminal({ stdin, stdout, flags }: CommandContext): boolean {
  return stdin.isTTY && stdout.isTerminal && (flags.text('output') ?? 'text') === 'text';
}

/** Whether a command may ask a question. Ctrl+D after typed values has ended a terminal's input for good. */
export function canAsk({ terminal, stdin }: CommandContext): boolean {
  return terminal.interactive && !(stdin.isTTY && stdin.readableEnded);
}
