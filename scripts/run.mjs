import { spawn } from 'node:child_process';

/**
 * Runs a program to its end. Shows its output, or captures it.
 * @param {string} file
 * @param {readonly string[]} args
 * @param {{cwd?: string, env?: NodeJS.ProcessEnv, capture?: boolean}} [options]
 * @returns {Promise<{code: number, stdout: string, stderr: string}>} code is 127 if it
 *   cannot start, 128 if a signal ended it
 */
export function run(file, args, { cwd, env, capture = false } = {}) {
  const ended = new Promise((resolve, reject) => {
    // npm is a .cmd file on Windows, which only a shell can start. A shell takes one command line:
    // Node.js warns if it also gets a list of arguments.
    const shell = process.platform === 'win32' && file === 'npm';
    const child = spawn(shell ? [file, ...args].join(' ') : file, shell ? [] : args, {
      cwd,
      env,
      stdio: capture ? ['ignore', 'pipe', 'pipe'] : 'inherit',
      shell,
    });
    let stdout = '';
    let stderr = '';
    child.stdout?.on('data', (chunk) => {
      stdout += chunk;
    });
    child.stderr?.on('data', (chunk) => {
      stderr += chunk;
    });
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 128, stdout, stderr }));
  });
  // spawn throws some errors instead of emitting them, such as that of macOS for another processor.
  return ended.catch((error) => ({ code: 127, stdout: '', stderr: String(error) }));
}

/**
 * Runs a program that must succeed.
 * @param {string} file
 * @param {readonly string[]} args
 * @param {{cwd?: string, env?: NodeJS.ProcessEnv}} [options]
 * @returns {Promise<string>} its standard output
 * @throws an error with its output if it fails
 */
export async function runOrThrow(file, args, options = {}) {
  const { code, stdout, stderr } = await run(file, args, { ...options, capture: true });
  if (code !== 0)
    throw new Error(`${file} ${args.join(' ')} failed (${code}):\n${stderr || stdout}`);
  return stdout;
}
