import { execFileSync } from 'node:child_process';
import { eventually } from './cluster.ts';

/** Whether a process is running. A zombie is not. */
export function isRunning(pid: number): boolean {
  try {
    return !ps(['-o', 'stat=', '-p', String(pid)])
      .trim()
      .startsWith('Z');
  } catch {
    return false;
  }
}

/** The running processes whose command line contains a text. */
export function findProcesses(text: string): number[] {
  return ps(['-eo', 'pid=,stat=,args='])
    .split('\n')
    .filter((line) => line.includes(text))
    .flatMap((line) => {
      const [pid, state] = line.trim().split(/\s+/);
      return state?.startsWith('Z') ? [] : [Number(pid)];
    });
}

/** Waits until none of them runs: processes that were killed with the program take a moment to exit. */
export async function untilNoneRuns(text: string, milliseconds?: number): Promise<void> {
  await eventually(async () => {
    const left = findProcesses(text);
    if (left.length > 0) throw new Error(`processes ${left.join(', ')} still run`);
    return true;
  }, milliseconds);
}

function ps(args: readonly string[]): string {
  return execFileSync('ps', [...args, '-ww'], { encoding: 'utf8' });
}
