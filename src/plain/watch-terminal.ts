import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import type { Cancellation } from '../cli/signals.ts';

/** Treats a closed window as SIGHUP. That signal may come late, or never. */
export function watchTerminal(proc: NodeJS.Process, { hangUp }: Cancellation): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  if (terminals.includes(0)) {
    // Ctrl+D ends the input, too, but leaves the terminal open.
    proc.stdin.on('end', () => isatty(0) || hangUp());
    // A screen or a prompt fails to leave raw mode.
    proc.stdin.on('error', hangUp);
  }

  // Node.js aborts if it cannot restore a terminal at its exit, but it skips a closed descriptor.
  proc.once('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}
