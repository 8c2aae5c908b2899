import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import type { DebugLog } from '../debug-log.ts';
import { findSwap, swapFailure } from '../kubeconfig/changes.ts';
import type { ApiFailure, ClusterAccess } from '../types.ts';
import { kubectlAccessArguments } from './access-arguments.ts';
import { childEnvironment, type Environment } from './child-environment.ts';
import { streamLines } from './exec.ts';
import { findProgram } from './find-program.ts';
import { createStderrFilter } from './klog.ts';

/** Runs kubectl until it ends or the signal aborts. Resolves with its failure, if any. */
export type StreamKubectl = (
  args: readonly string[],
  onLine: (line: string) => unknown,
  signal: AbortSignal,
) => Promise<ApiFailure | undefined>;

/** @param onMessage gets lines for the user, such as a login prompt */
export function createStreamKubectl(
  { env, debug }: { readonly env: Environment; readonly debug?: DebugLog | undefined },
  access: ClusterAccess,
  onMessage: (line: string) => void,
): StreamKubectl {
  const kubectl = findProgram('kubectl', env);
  if (!kubectl.found) throw new DeployError(exitCodes.notReady, kubectl.problem);
  return async (args, onLine, signal) => {
    const swap = await findSwap(access);
    if (swap) return swapFailure(swap);

    const stderr = createStderrFilter(onMessage);
    const succeeded = await streamLines(
      kubectl.path,
      [...args, ...kubectlAccessArguments(access)],
      {
        env: childEnvironment(env, access),
        debug,
        signal,
        onLine,
        onStderr: stderr.write,
      },
    );
    if (succeeded || signal.aborted) return undefined;
    const message = stderr.lastOutput() || 'kubectl ended without a message';
    return { kind: /\bforbidden\b/i.test(message) ? 'forbidden' : 'other', message };
  };
}
