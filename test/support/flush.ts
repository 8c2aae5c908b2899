import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished, vi } from 'vitest';

/** Spies on `fsync` until the test ends, also for modules that import it by name. */
export function spyOnFlush() {
  const spy = vi.spyOn(fs, 'fsync');
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  return spy;
}
