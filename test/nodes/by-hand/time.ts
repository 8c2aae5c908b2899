import { appendFile } from 'node:fs/promises';

/** Runs an upgrade, and adds a line to the file that bench/real-nodes.mjs reads. */
export async function time<Result extends { code: number }>(
  variant: string,
  name: string,
  upgrade: () => Promise<Result>,
): Promise<Result> {
  const start = performance.now();
  const result = await upgrade();
  const line = { variant, name, code: result.code, seconds: (performance.now() - start) / 1000 };
  console.log(line);
  const file = process.env.UPGRADE_TIMES;
  if (file) await appendFile(file, `${JSON.stringify(line)}\n`);
  return result;
}
