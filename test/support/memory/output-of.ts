import { expect } from 'vitest';
import type { Lab } from './lab.ts';

/** Runs a command that must end with this exit code, and returns all that it printed. */
export async function outputOf({ run }: Lab, line: string, exitCode = 0): Promise<string> {
  const { code, text } = await run(line);
  expect(code, `${line}\n${text}`).toBe(exitCode);
  return text;
}

/** Runs a command at a terminal, and agrees to its review. */
export async function runAsPerson(lab: Lab, line: string): Promise<void> {
  const { code, text } = await lab.run(line, ['y']);
  expect(code, text).toBe(0);
}

/** Expects a refusal that writes nothing, and returns the command that it prints after these words. */
export async function correctionOf(lab: Lab, line: string, words: string): Promise<string> {
  const { code, text, writes } = await lab.run(line);
  expect({ code, writes }, text).toEqual({ code: 2, writes: [] });
  const [, command = ''] = new RegExp(`${words}.*: create-xerv-deploy (.*)`).exec(text) ?? [];
  expect(command, text).not.toBe('');
  return command;
}
