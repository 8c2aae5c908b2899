import { rmSync } from 'node:fs';
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Cleanup } from '../../files/cleanup.ts';

/** Writes a chart's files to a folder that lasts as long as this process. */
export async function writeChart(
  files: Readonly<Record<string, string>>,
  cleanup: Cleanup,
): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'xerv-chart-'));
  cleanup.add(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    const path = join(folder, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }
  return folder;
}
