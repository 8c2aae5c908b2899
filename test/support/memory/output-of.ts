import { expect } from 'vitest';
import type { Lab } from './lab.ts';

/** Runs a command that must end with this exit code, and returns all that it printed. */
export async function outputOf({ run }: Lab, line: string, exitCode = 0): Promise<string> {
  const { code, text } = await run(line);
  expect(code, `${line}\n${text}`).toBe(exitCode);
  return text;
}
