import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../scripts/setup.mjs';
import type { Stored } from './memory/api.ts';

/** A PVC as the real resizer and kubelet have left it: see test/fixtures/growth/README.md. */
export const recordedClaim = (name: string): Stored =>
  JSON.parse(readFileSync(join(root, `test/fixtures/growth/${name}.json`), 'utf8'));
