import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { type ChosenEntries, readChosenEntries } from '../kubeconfig/chosen-entries.ts';
import { withEntries } from '../kubeconfig/locate-entry.ts';
import type { ApiFailure, ClusterAccess } from '../types.ts';
import { isProxyFailure, refusesCertificate } from './connection-hints.ts';
import { explainStaleCredential } from './expired-credentials.ts';
import type { FailureContext } from './failure-context.ts';
import { cannotImpersonate, describeApiFailure } from './failure-problem.ts';

/**
 * The API server does not answer, or does not accept the user. Exit code 3: nothing was changed.
 */
export class ConnectionError extends DeployError {
  readonly failure: ApiFailure;

  constructor(failure: ApiFailure, context: FailureContext, problem?: Problem) {
    super(exitCodes.notReady, problem ?? describeApiFailure(failure, context));
    this.name = 'ConnectionError';
    this.failure = failure;
  }
}

type Credentials = Pick<ClusterAccess, 'kubeconfig' | 'context'>;

/**
 * Makes the error for a failure. The kubeconfig tells which credentials or which proxy were used, and
 * what is wrong with them.
 */
export async function connectionError(
  failure: ApiFailure,
  context: FailureContext,
  credentials: Credentials,
): Promise<ConnectionError> {
  if (failure.swap) return new ConnectionError(failure, context);
  const entries = await readChosenEntries(credentials);
  const general = describeApiFailure(failure, { ...context, credentials });
  if (isProxyFailure(failure.message))
    return new ConnectionError(failure, context, {
      ...general,
      next: withEntries(
        proxyAdvice(entries, context),
        entries.proxyIn ? ['cluster'] : [],
        credentials,
      ),
    });
  // Only the server can refuse a user; without its answer, kubectl or the login program has failed.
  const isRefused =
    refusesCertificate(failure.message) ||
    (failure.kind === 'unauthorized' &&
      !/getting credentials|exec plugin/.test(failure.message) &&
      !cannotImpersonate.test(failure.message));
  if (!isRefused) return new ConnectionError(failure, context, general);
  const problem =
    explainIgnoredUser(entries, general, context) ??
    (await explainStaleCredential(failure, context, credentials)) ??
    explainUnknownUser(entries, general, credentials);
  return new ConnectionError(failure, context, problem);
}

function proxyAdvice({ proxyIn }: ChosenEntries, { access }: FailureContext): string {
  if (proxyIn)
    return `The proxy is set in ${proxyIn}, as the cluster's proxy-url: correct or remove it there. HTTPS_PROXY and NO_PROXY have no effect on it.`;
  const host = access?.server && URL.canParse(access.server) && new URL(access.server).hostname;
  return `The proxy comes from HTTPS_PROXY: correct it, with user and password if it asks for them. If the cluster needs no proxy, add ${host || 'its address'} to NO_PROXY.`;
}

/** kubectl takes the first user of a name, even if the file of the context has its own. */
function explainIgnoredUser(
  { user, ignoredUserIn }: ChosenEntries,
  { message, why }: Problem,
  { target }: FailureContext,
): Problem | undefined {
  if (!user || !ignoredUserIn) return undefined;
  const flags = { ...target?.flags, kubeconfig: [ignoredUserIn] };
  return {
    message,
    why: `Two files in KUBECONFIG have a user ${user.name}, and kubectl uses the one in ${user.path}. The context is in ${ignoredUserIn}.\nThe cluster answers: ${why}`,
    next: target?.retype
      ? `Use only the file that has the context:\n${target.retype({ ...target, flags })}`
      : `Use only the file that has the context: --kubeconfig ${ignoredUserIn}`,
  };
}

/** The credentials look valid, so the cluster does not know them. */
function explainUnknownUser(
  { user }: ChosenEntries,
  general: Problem,
  { kubeconfig }: Credentials,
): Problem {
  if (kubeconfig === undefined)
    return {
      ...general,
      next: 'They belong to this pod. Restart the pod to get new ones, and check that its ServiceAccount still exists.',
    };
  if (user?.entry.exec !== undefined)
    return {
      ...general,
      next: 'Your login program returned credentials, so the cluster does not know this account: log in with another one, or ask a cluster admin to give it access.',
    };
  return general;
}
