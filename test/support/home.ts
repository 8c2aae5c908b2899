import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

function createHome(): string {
  const home = mkdtempSync(join(tmpdir(), 'xerv-home-'));
  process.once('exit', () => rmSync(home, { recursive: true, force: true }));
  return home;
}

// vitest's config imports this file, so the workers inherit the folder, and the main process removes it.
process.env.XERV_TEST_HOME ??= createHome();

/** The HOME of the programs that tests start. Other users and earlier runs have left nothing there. */
export const testHome: string = process.env.XERV_TEST_HOME;
