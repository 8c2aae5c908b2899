import { execFile } from 'node:child_process';
import { testHome } from './home.ts';
import { recordWarnings } from './node-warnings.ts';

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string | undefined;
  readonly input?: string;
}

/** Of this process's environment; the Go settings come from vitest.config.mts. */
function inherited(): Record<string, string> {
  const names = ['PATH', 'GOGC', 'GOMEMLIMIT'];
  return Object.fromEntries(names.map((name) => [name, process.env[name] ?? '']));
}

/** Runs a program with nothing of this process's environment but PATH and what is given. */
export function runCommand(
  file: string,
  args: readonly string[],
  { env = {}, cwd, input = '' }: CommandOptions = {},
): Promise<CommandResult> {
  return new Promise((resolve) => {
    const child = execFile(
      file,
      args,
      {
        env: { ...inherited(), HOME: testHome, ...recordWarnings, ...env },
        cwd,
        maxBuffer: 64 * 1024 * 1024,
      },
      (error, stdout, stderr) => {
        const failureCode = typeof error?.code === 'number' ? error.code : 128;
        resolve({ code: error ? failureCode : 0, stdout, stderr });
      },
    );
    child.stdin?.on('error', () => {});
    child.stdin?.end(input);
  });
}
