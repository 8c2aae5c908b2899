import { paths } from '../api/paths.ts';
import { quickPauses, retry } from '../api/retry.ts';
import type { PodCommandResult, RunInPod } from '../process/run-in-pod.ts';
import type { ReadApi } from '../types.ts';
import type { Patience } from './patience.ts';
import { isServerAway, tellsOfFailedPlugin } from './recognise.ts';

const isHiccup = (result: PodCommandResult): boolean => !result.ran && result.isHiccup === true;

/**
 * Gives a command that only reads the quick retries of any read. If it still fails, the server's answer
 * decides whether that is a hiccup: a proxy may cut every exec, and a pod or its node may be silent.
 */
export function retryingRunInPod(runInPod: RunInPod, api: ReadApi): RunInPod {
  return async (command, signal) => {
    const run = () => runInPod(command, signal);
    const ask = async (result: PodCommandResult): Promise<PodCommandResult> =>
      isUnclear(result) ? { ...result, isHiccup: await isServerAway(api, signal) } : result;

    const result = await ask(
      await retry(run, isHiccup, signal, command.readOnly ? quickPauses : []),
    );
    if (!command.readOnly || !isUnclear(result) || result.isHiccup || result.stoppedBy)
      return result;
    // The outage may have ended just before the question.
    return ask(await run());
  };
}

const isUnclear = (
  result: PodCommandResult,
): result is PodCommandResult & { readonly ran: false } =>
  !result.ran &&
  !result.isForbidden &&
  !result.swap &&
  result.stoppedBy !== 'signal' &&
  !tellsOfFailedPlugin(result.why);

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
