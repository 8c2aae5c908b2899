import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../package.json';
import { afterWrites, type ExitCode, exitCodes } from './base/exit-codes.ts';
import { changesCluster } from './cli/command-table.ts';
import { trimVariables } from './cli/environment-flags.ts';
import { helpFor } from './cli/help.ts';
import { opensWizard, withoutWizard, withWizard } from './cli/opens-wizard.ts';
import { type Invocation, parseInvocation } from './cli/parse.ts';
import { type Cancellation, finalExitCode, listenForSignals } from './cli/signals.ts';
import { detectTerminal, neededScreenSize } from './cli/terminal.ts';
import type { CommandContext } from './command-context.ts';
import { createContext } from './commands/create-context.ts';
import { hideContentInArguments, hideContentInVariables } from './commands/hide-content.ts';
import { reportFailure, reportForcedExit } from './commands/report-failure.ts';
import { describeFileProblem, errorCode } from './files/file-problem.ts';
import { sayOn } from './plain/output.ts';
import { createPalette } from './plain/palette.ts';
import { formatProblems } from './plain/problems.ts';
import { watchTerminal } from './plain/watch-terminal.ts';
import { findOwnProgram } from './shell/own-program.ts';
import type { OpenEditor, Ui } from './wizard/ui.ts';

/** `src/` and `dist/` are both direct subfolders of the package. */
const packageRoot = join(import.meta.dirname, '../');

// `bin/` awaits this, to explain a missing file of the build. No top-level await: Node would end an
// unfinished module with an exit code of its own.
export const finished: Promise<void> = main(process);

type Command = (context: CommandContext, openUi: () => Promise<Ui>) => Promise<ExitCode>;

/** Parses the invocation, runs its command and sets the exit code. No other file sets it. */
async function main(proc: NodeJS.Process): Promise<void> {
  const { args, parsed, warnings } = parse(proc);
  const output = openOutput(proc, parsed);

  const answer = versionOrHelp(args, proc.stdout);
  // The exit code of a change describes the cluster, even if its output is lost.
  const changes =
    answer === undefined && changesCluster(parsed.command) && !parsed.flags.isOn('dry-run');
  watchOutput(proc, output, changes ? undefined : exitCodes.failure);
  if (answer !== undefined) {
    proc.stdout.write(answer);
    return;
  }

  const usesWizard = opensWizard(parsed, output.terminal);
  const invocation: Invocation = usesWizard
    ? withWizard(parsed)
    : withoutWizard(parsed, output.terminal);
  // This comes before the signal handlers, so that Ctrl+C during the start ends the process at once.
  const command = usesWizard
    ? (await import('./wizard/wizard.ts')).wizard
    : await loadCommand(invocation, output.terminal, proc.stdout);
  const cancellation = listenForSignals(proc);
  watchTerminal(proc, cancellation);
  for (const notice of [...warnings, ...invocation.notices]) output.showOnStderr(`${notice}\n`);

  const { signal } = cancellation;
  const context = createContext(proc, { ...output, invocation, packageRoot, signal, usesWizard });
  await runCommand(proc, command, context, { cancellation, usesWizard });
}

/** Turns the arguments and variables into an invocation. The `warnings` are about the variables. */
function parse(proc: NodeJS.Process) {
  const args = hideContentInArguments(proc.argv.slice(2));
  trimVariables(proc.env);
  const warnings = hideContentInVariables(proc.env);
  const parsed = parseInvocation(
    args,
    proc.env,
    findOwnProgram(packageRoot, proc.env),
    (folder) => existsSync(join(folder, 'Chart.yaml')),
    (name) => existsSync(join(packageRoot, 'presets', `${name}.yaml`)),
  );
  return { args, parsed, warnings };
}

function openOutput(
  proc: NodeJS.Process,
  { flags }: Invocation,
): Pick<CommandContext, 'terminal' | 'palette' | 'showOnStderr'> {
  const terminal = detectTerminal(proc, flags);
  // If stderr fails, there is nowhere left to report it.
  proc.stderr.on('error', () => {});
  return { terminal, palette: createPalette(terminal), showOnStderr: sayOn(proc.stderr, terminal) };
}

/** Returns the text to print if the arguments only ask for the version or for help. */
function versionOrHelp(args: readonly string[], stdout: NodeJS.WriteStream): string | undefined {
  if (['--version', '-V', 'version'].includes(args[0] ?? '')) return `${version}\n`;
  return helpFor(args, stdout.columns || undefined, stdout.isTTY);
}

/** Runs the command and sets the exit code, even if the process ends before the command does. */
async function runCommand(
  proc: NodeJS.Process,
  command: Command,
  baseContext: Omit<CommandContext, 'concluded'>,
  { cancellation, usesWizard }: { cancellation: Cancellation; usesWizard: boolean },
): Promise<void> {
  const { invocation } = baseContext;
  let concluded: ExitCode | undefined;
  const context: CommandContext = {
    ...baseContext,
    concluded: (code) => {
      concluded = code;
    },
  };

  const ending = (code: ExitCode) => finalExitCode(code, cancellation.exitCode(), concluded);
  const reportEarlyExit = () => {
    const signalled = cancellation.exitCode();
    if (signalled === undefined) {
      // Node exits when the event loop is empty. That must not look like a success.
      const error = new Error('The process ended before the command did.');
      proc.exitCode = reportFailure(error, context, invocation, undefined);
      return;
    }
    if (concluded === undefined && !usesWizard) reportForcedExit(context, invocation);
    proc.exitCode = ending(signalled);
  };
  proc.once('exit', reportEarlyExit);

  let code: ExitCode;
  try {
    code = ending(await command(context, () => openUi(proc, context, cancellation)));
  } catch (error) {
    code = reportFailure(error, context, invocation, cancellation.exitCode());
  } finally {
    proc.removeListener('exit', reportEarlyExit);
    cancellation.end();
  }
  proc.exitCode = context.writes.anyInProcess() ? afterWrites(code) : code;

  if (concluded === undefined) return;
  // Exit at once: Node drops its signal handlers shortly before it ends, and a late signal would
  // kill a process that has already reported success.
  await Promise.all([proc.stdout, proc.stderr].map(untilWritten));
  proc.exit();
}

/** Opens the wizard's screens, or its numbered lines where the terminal cannot draw. */
async function openUi(
  proc: NodeJS.Process,
  context: CommandContext,
  cancellation: Cancellation,
): Promise<Ui> {
  const { stdin, stdout, env } = proc;
  const { terminal, signal, show, palette } = context;
  const folders = {
    homeDirectory: context.homeDirectory,
    // A resumed session can move the wizard to another folder.
    get workingDirectory() {
      return proc.cwd();
    },
  };
  const edit: OpenEditor = async (file) => {
    const { runEditor } = await import('./cluster/process/editor.ts');
    show('Waiting for your editor to close the file.\n');
    return cancellation.ignoringKeys(() => runEditor(file, env, signal));
  };
  const runEditor = stdin.isTTY && stdout.isTTY ? edit : undefined;
  const common = { stdin, folders, signal, interrupt: cancellation.cancel, runEditor };

  if (terminal.isTooSmall) show(`Small window: the full wizard needs ${neededScreenSize}.\n`);
  if (!terminal.draws) {
    const { openPlainUi } = await import('./ui/plain-ui.ts');
    return openPlainUi({ ...common, stdout: context.stdout, say: show, palette });
  }

  if (!terminal.colors) env.FORCE_COLOR = '0';
  const { openInkUi } = await import('./ui/open.tsx');
  return openInkUi({ ...common, stdout, unicode: terminal.unicode, shell: terminal.shell });
}

/** Loads a command, and gives it a live line if a person reads its text at a terminal. */
async function loadCommand(
  { command: name, flags }: Invocation,
  { draws }: CommandContext['terminal'],
  stdout: NodeJS.WriteStream,
): Promise<Command> {
  const command = await importCommand(name);
  // A terminal without a size has no window, as in a job that records its output.
  if (!draws || !stdout.columns) return command;
  // The lines of --debug come from everywhere, and would run into the live line.
  if ((flags.text('output') ?? 'text') !== 'text' || flags.isOn('debug')) return command;
  const { withLiveLine } = await import('./commands/with-live-line.ts');
  return (context) => withLiveLine(context, stdout, command);
}

/** Loads on demand, so that help, `--version` and completion start without the commands. */
async function importCommand(name: Invocation['command']) {
  if (name === 'completion') return (await import('./commands/completion.ts')).completion;
  // Scripts run `check` often, and it starts faster without the other commands.
  if (name === 'check') return (await import('./commands/check.ts')).check;
  return (await import('./commands/catalogue.ts')).commands[name];
}

/** Resolves once the stream has flushed or failed. */
function untilWritten(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    stream.once('error', () => resolve());
    stream.write('', () => resolve());
  });
}

/**
 * Reports a failed write to stdout, which must not exit as a success. A reader that stops early,
 * such as `| head`, is not an error, and neither is a closed window.
 * @param exitCode undefined keeps the command's own
 */
function watchOutput(
  proc: NodeJS.Process,
  { showOnStderr, palette }: Pick<CommandContext, 'showOnStderr' | 'palette'>,
  exitCode: ExitCode | undefined,
): void {
  let isReported = false;
  proc.stdout.on('error', (error) => {
    const hasLostReader = errorCode(error) === (proc.stdout.isTTY ? 'EIO' : 'EPIPE');
    if (isReported || hasLostReader) return;
    isReported = true;
    const problem = describeFileProblem('write', 'standard output', error);
    for (const line of formatProblems([problem], palette)) showOnStderr(`${line}\n`);
    proc.once('exit', () => {
      proc.exitCode ||= exitCode;
    });
  });
}
