import { setTimeout as sleep } from 'node:timers/promises';
import { paths } from '../../cluster/api/paths.ts';
import { isUnclear, lostServer, stoppedBySwap } from '../../cluster/helm/failures.ts';
import { type HookOptions, hookSeconds } from '../../cluster/helm/hooks.ts';
import { patienceSeconds } from '../../cluster/hiccups/patience.ts';
import { isServerAway } from '../../cluster/hiccups/recognise.ts';
import { findOtherCluster } from '../../cluster/kubeconfig/changes.ts';
import type {
  ClusterAccess,
  FailedRun,
  HelmFailure,
  HelmResult,
  ReadApi,
  UninstallOptions,
} from '../../cluster/types.ts';
import type { ReleaseWriter } from '../../release/types.ts';

/** Most runs of helm end before the first request to the server. */
const pauseMilliseconds = { server: 5000, kubeconfig: 250 };

interface HelmWatch {
  readonly signal: AbortSignal;
  readonly hasHooks: boolean;
  /** Whether a run has left its own record pending. */
  readonly leftLock?: (run: Omit<FailedRun, 'isLast'>) => Promise<boolean>;
  readonly recover: Watched['recover'];
}

/** The options with which the watch stops helm, and judges its failures. They include the user's options for hooks. */
export type Watched = Required<Pick<UninstallOptions, 'signal' | 'recover'>> &
  Pick<UninstallOptions, 'findHiccup'> &
  HookOptions;

/**
 * Runs helm, and asks the API server now and then whether it is still there. helm's own requests have
 * no time limit, so this stops helm once the wait for the server has run out.
 * After a hook, helm reads the kubeconfig again, so another server in that file stops a helm with hooks, too.
 */
export async function whileServerAnswers(
  {
    access,
    api,
    watchApi = api,
    patience,
    hookOptions,
  }: Pick<ReleaseWriter, 'access' | 'api' | 'watchApi' | 'patience' | 'hookOptions'>,
  { signal, hasHooks, leftLock, recover }: HelmWatch,
  run: (options: Watched) => Promise<HelmResult<string>>,
): Promise<HelmResult<string>> {
  if (!patience) return run({ ...hookOptions, signal, recover });

  // helm rides out an outage while it waits for a hook, which a second run would repeat.
  // Only a running helm gets the longer wait.
  const secondsInHelm = hasHooks ? hookSeconds(hookOptions) : patienceSeconds;
  patience.seconds = secondsInHelm;
  const prepareRepeat: Watched['recover'] = async (ended) => {
    const next = await recover(ended);
    if (next === 'repeat') patience.seconds = secondsInHelm;
    return next;
  };
  const findHiccup: Watched['findHiccup'] = async (ended) => {
    patience.seconds = patienceSeconds;
    const { failure } = ended;
    if (failure.isHiccup || failure.kind === 'cancelled' || failure.wasKilled) return false;
    if (isUnclear(failure) && (await isServerAway(watchApi))) return true;
    // After an ordinary error, helm marks its record as failed.
    return (await leftLock?.(ended)) ?? false;
  };

  const end = new AbortController();
  const stopFor = async (pause: number, find: () => Promise<HelmFailure | undefined>) => {
    while (await sleep(pause, true, { signal: end.signal }).catch(() => false)) {
      const failure = await find();
      if (!failure) continue;
      end.abort();
      return failure;
    }
    return undefined;
  };

  const stop = AbortSignal.any([signal, end.signal]);
  const [loss, swap, result] = await Promise.all([
    stopFor(pauseMilliseconds.server, () => askServer(api, end.signal)),
    hasHooks && stopFor(pauseMilliseconds.kubeconfig, () => askKubeconfig(access)),
    run({ ...hookOptions, signal: stop, findHiccup, recover: prepareRepeat }).finally(() =>
      end.abort(),
    ),
  ]);
  patience.seconds = patienceSeconds;
  const failure = swap || loss;
  const wasStopped = failure && !result.ok && result.failure.kind === 'cancelled';
  return wasStopped ? { ok: false, failure } : result;
}

async function askServer(api: ReadApi, signal: AbortSignal): Promise<HelmFailure | undefined> {
  const answer = await api.text(paths.version, signal);
  return !answer.ok && answer.failure.isHiccup ? lostServer(answer.failure.message) : undefined;
}

/** Without its context, helm fails by itself and harms nothing. The file may also be whole again in time. */
async function askKubeconfig(access: ClusterAccess): Promise<HelmFailure | undefined> {
  const swap = findOtherCluster(access);
  return swap && stoppedBySwap(swap);
}
