/**
 * The exit codes of every command. The program, `--help`, the README and the tests use this table.
 */
export const exitCodes = {
  done: 0,
  failure: 1,
  usage: 2,
  notReady: 3,
  applyFailed: 4,
  changesFound: 5,
  bug: 70,
  hangup: 129,
  cancelled: 130,
  terminated: 143,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** The code for a command that has written to the cluster: 1, 2 and 3 promise that it has not. */
export function afterWrites(code: ExitCode): ExitCode {
  const { failure, usage, notReady, applyFailed } = exitCodes;
  return code === failure || code === usage || code === notReady ? applyFailed : code;
}

/** What each code means to a script, in the order of `--help`. */
export const exitCodeMeanings: readonly { code: ExitCode; meaning: string }[] = [
  { code: exitCodes.done, meaning: 'done' },
  {
    code: exitCodes.failure,
    meaning: 'other failure, or status found a fault; nothing changed in the cluster',
  },
  {
    code: exitCodes.usage,
    meaning: 'a wrong flag, preset, file, value or name, or missing consent; nothing changed',
  },
  {
    code: exitCodes.notReady,
    meaning: 'the cluster or this machine is not ready; nothing changed',
  },
  {
    code: exitCodes.applyFailed,
    meaning: 'failed after the first write to the cluster; the message says what state it is in',
  },
  { code: exitCodes.changesFound, meaning: 'changes found (plan --detailed-exitcode)' },
  { code: exitCodes.bug, meaning: 'a bug in this program; the message says where to report it' },
  { code: exitCodes.hangup, meaning: 'ended by SIGHUP' },
  { code: exitCodes.cancelled, meaning: 'cancelled (Ctrl+C)' },
  { code: exitCodes.terminated, meaning: 'ended by SIGTERM' },
];
