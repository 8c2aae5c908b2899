import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Lab } from './lab.ts';

/** Writes values to a file, and returns the flag that passes it. */
export async function fileWith({ directory }: Lab, values: object): Promise<string> {
  await writeFile(join(directory, 'more.yaml'), JSON.stringify(values));
  return '-f more.yaml';
}

/** Expects that `--yes` is enough. Returns the command's text. */
export async function expectNoDanger({ run }: Lab, line: string): Promise<string> {
  const { code, text } = await run(`${line} --yes`);
  expect(code, text).toBe(0);
  return text.replace(/\s+/g, ' ');
}

/** Expects that `--yes` changes nothing, and that the printed flag lets the change through. Returns the refusal. */
export async function expectDanger({ run }: Lab, line: string, confirm: string): Promise<string> {
  const { code, text, writes } = await run(`${line} --yes`);
  expect({ code, writes }, text).toEqual({ code: 2, writes: [] });
  expect(text).toContain(`needs --confirm=${confirm};`);
  const confirmed = await run(`${line} --confirm=${confirm}`);
  expect(confirmed.code, confirmed.text).toBe(0);
  return text.replace(/\s+/g, ' ');
}
