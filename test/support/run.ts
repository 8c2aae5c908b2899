import { type CommandOptions, type CommandResult, runCommand } from './run-command.ts';
import { program as ours } from './terminal.ts';

export interface ProgramOptions extends CommandOptions {
  readonly node?: string;
  /** Another place where the program is installed. */
  readonly program?: string;
}

/** Without V8's optimiser and with fewer garbage collections, a short command takes a tenth less CPU time. */
export const frugalFlags = ['--no-opt', '--min-semi-space-size=32', '--max-semi-space-size=32'];

/** Runs the built program without a terminal, with nothing of this process's environment but PATH. */
export function runProgram(
  args: readonly string[],
  { env = {}, cwd, input = '', node = process.execPath, program = ours }: ProgramOptions = {},
): Promise<CommandResult> {
  return runCommand(node, [...frugalFlags, program, ...args], { env, cwd, input });
}
