import { fstatSync } from 'node:fs';

interface Stream {
  readonly fd: number;
  readonly isTTY?: boolean;
}

/** Whether two streams go to the terminal, or to one file or pipe, as after `2>&1`. False if unknown. */
export function goToSamePlace(one: Stream, other: Stream): boolean {
  if (one.isTTY && other.isTTY) return true;
  try {
    const first = fstatSync(one.fd, { bigint: true });
    const second = fstatSync(other.fd, { bigint: true });
    // Some systems give every pipe the inode 0.
    return first.ino !== 0n && first.ino === second.ino && first.dev === second.dev;
  } catch {
    return false;
  }
}
