import { statSync } from 'node:fs';
import { expect } from 'vitest';
import { onWindows } from './platform.ts';

/** Windows has no such permissions, so there this only expects the path to exist. */
export function expectMode(path: string, mode: number): void {
  const actual = statSync(path).mode & 0o777;
  if (!onWindows) expect(actual.toString(8), path).toBe(mode.toString(8));
}
