import { paths } from '../api/paths.ts';
import { quickPauses, retry } from '../api/retry.ts';
import type { PodCommandResult, RunInPod } from '../process/run-in-pod.ts';
import type { ReadApi } from '../types.ts';
import type { Patience } from './patience.ts';
import { metHiccup } from './recognise.ts';

const isHiccup = (result: PodCommandResult): boolean => !result.ran && result.isHiccup === true;

/** Gives a command that only reads the quick retries of any read, and tells a silent server from a silent pod. */
export function retryingRunInPod(runInPod: RunInPod, api: ReadApi): RunInPod {
  return async (command, signal) => {
    const pauses = command.readOnly ? quickPauses : [];
    const result = await retry(() => runInPod(command, signal), isHiccup, signal, pauses);
    if (result.ran || result.stoppedBy !== 'time limit') return result;
    return { ...result, isHiccup: metHiccup(await api.text(paths.version, signal)) };
  };
}

/**
 * Makes commands in pods wait for the server. Nobody can tell whether a cut command has run, so one
 * that writes waits before its only try.
 * @param api waits for the server, too
 */
export function patientRunInPod(runInPod: RunInPod, api: ReadApi, patience: Patience): RunInPod {
  return async (command, signal) => {
    if (!command.readOnly) {
      await api.text(paths.version, signal);
      return runInPod(command, signal);
    }
    return patience.outlast({
      send: (limit) => runInPod(command, limit),
      judge: (result) => {
        if (isHiccup(result)) return 'hiccup';
        return !result.ran && result.stoppedBy === 'signal' ? 'cancelled' : 'answered';
      },
      unanswered: { ran: false, why: 'the API server does not answer', isHiccup: true },
      signal,
    });
  };
}
