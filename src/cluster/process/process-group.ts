/**
 * execa options of every child: exactly the given environment, failures as results, and its own
 * process group, so that the terminal's Ctrl+C does not reach it. On Windows, `detached` would open
 * a console window.
 */
export const ownProcess = {
  detached: process.platform !== 'win32',
  extendEnv: false,
  reject: false,
} as const;

/**
 * Signals all remaining processes of a child's group.
 *
 * @param pid a child started with {@link ownProcess}
 */
export function endGroup(pid: number | undefined, signal: NodeJS.Signals = 'SIGTERM'): void {
  if (pid === undefined || process.platform === 'win32') return;
  try {
    process.kill(-pid, signal);
  } catch {
    // ESRCH: the group has ended.
  }
}
