import { clock } from '../base/clock.ts';
import { DeployError, type Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { oldestHelm } from '../base/versions.ts';
import { defaultNamespace } from '../cli/flag-table/target.ts';
import { findOtherServer } from '../cli/helm/variables.ts';
import { commandTarget, suggestedCommand } from '../cli/own-command.ts';
import { openApi } from '../cluster/api/connection.ts';
import { createHelm, type HelmDependencies } from '../cluster/helm/helm.ts';
import { historyLimitOf } from '../cluster/helm/history-limit.ts';
import { openReleaseStorage } from '../cluster/helm/storage/releases.ts';
import { withLoginTries } from '../cluster/hiccups/login-tries.ts';
import { Patience } from '../cluster/hiccups/patience.ts';
import { patientApi } from '../cluster/hiccups/patient-api.ts';
import { patientRunInPod, retryingRunInPod } from '../cluster/hiccups/pod-commands.ts';
import { refusingSwaps } from '../cluster/kubeconfig/changes.ts';
import { readChosenEntries } from '../cluster/kubeconfig/chosen-entries.ts';
import {
  type ClusterIdentity,
  readIdentity,
  verifyIdentity,
} from '../cluster/kubeconfig/identity.ts';
import { resolveAccess } from '../cluster/kubeconfig/kubeconfig.ts';
import { createExec } from '../cluster/process/exec.ts';
import { findProgram } from '../cluster/process/find-program.ts';
import { LoginOutput } from '../cluster/process/klog.ts';
import { createRunInPod } from '../cluster/process/run-in-pod.ts';
import type { ClusterAccess, Exec, HelmResult, HelmVersion } from '../cluster/types.ts';
import {
  forbiddenWrites,
  noteApiWrites,
  noteHelmWrites,
  notePodWrites,
  type Writes,
} from '../cluster/writes.ts';
import { type CommandContext, isAtTerminal } from '../command-context.ts';
import type { ContextNamespace } from '../facts/check-input.ts';
import type { Target } from '../release/target.ts';
import type { ReleaseReader, ReleaseWriter } from '../release/types.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { explainBadName } from '../values/target-names.ts';
import { hidingLookups } from './cluster-render/recorded-lookups.ts';
import { readTargetFlags } from './input/target-flags.ts';
import { shortContextNames } from './target/short-context.ts';
import { readFileContexts } from './values-file/folder-releases.ts';

/** An open connection to one cluster, for one release. It only reads until the user consents. */
export interface Session extends ReleaseReader {
  readonly target: Target;
  /**
   * How long a plan lets its rollout take; undefined if the plan computes that. It starts as the typed `--timeout`,
   * like `typedTimeoutSeconds`, `hookOptions.timeoutSeconds` and `UninstallChoices.timeoutSeconds`. But an automatic
   * rollback raises only this one, and an automatic uninstall omits the last, so one field would change those waits.
   */
  readonly timeoutSeconds: number | undefined;
  /** The namespaces of HELM_NAMESPACE and of the context, unless they are the target's. */
  readonly otherNamespaces: readonly ContextNamespace[];
  readonly helmVersion: HelmVersion;
  readonly loginOutput: LoginOutput;
  /** Opens the cluster for one change. Its requests wait for the API server; those of the session never do. */
  readonly withConsent: (consent: Consent) => ReleaseWriter;
  /** The access for steps that write nothing, and so need no consent. A write through it throws. */
  readonly withoutConsent: ReleaseWriter;
  readonly close: () => Promise<void>;
}

/**
 * Connects to the cluster that the flags name, and reads helm's version and the cluster's identity.
 * @param earlier problems of the invocation, to report together with those found here
 * @throws DeployError: exit code 2 if the invocation is wrong, 3 if a program is missing or the cluster
 *   does not answer
 */
export async function openSession(
  context: CommandContext,
  earlier: readonly Problem[],
): Promise<Session> {
  const { flags, invocation, env, signal, cleanup, debug } = context;
  const { targetFlags, helmPath, kubectl, resolved } = await findAccess(context, earlier);
  const { namespace, release, timeoutSeconds, historyMax } = targetFlags;
  const { access, contextName, contexts } = resolved;

  const exec = refusingSwaps(createExec(debug), access);
  const { api, loginOutput, identify, close } = openCluster(context, {
    access,
    namespace,
    kubectl,
    exec,
  });

  try {
    const helmEnv = { ...env, ...(historyMax && { HELM_MAX_HISTORY: historyMax }) };
    const helmDependencies = { path: helmPath, exec, access, env: helmEnv };
    const helm = createHelm(helmDependencies);

    const flagTarget = commandTarget(
      { ...invocation, flags },
      { context: contextName, namespace, release },
    );
    // In a pod there is no kubeconfig context that printed commands could name.
    const printedTarget =
      access.context === undefined
        ? { ...flagTarget, flags: { ...flagTarget.flags, context: [] } }
        : flagTarget;
    const connect = () => Promise.all([helm.version({ signal }), identify(printedTarget)]);
    const [version, identity] = await whileConnecting(context, access, connect);
    signal.throwIfAborted();

    const reader = { api, access, releases: openReleaseStorage(api, helmDependencies) };
    const place = { ...printedTarget, server: access.server ?? 'unknown address', ...identity };
    const target: Target = {
      ...place,
      fileContexts: await readFileContexts(context, place),
      ...(isAtTerminal(context) && {
        shortContext: shortContextNames(contexts).get(contextName) ?? contextName,
        countsNodes: context.terminal.draws,
      }),
    };

    const connection: Connection = {
      api,
      helm,
      hookOptions: { noHooks: flags.isOn('no-hooks'), timeoutSeconds },
      typedTimeoutSeconds: timeoutSeconds,
      access,
      runInPod: retryingRunInPod(createRunInPod({ kubectl, exec, env, access }), api),
      cleanup,
      ...clock,
    };
    const otherNamespaces = findOtherNamespaces(context, target, resolved.namespace);
    const hideLookups = hidingLookups(context, { ...reader, helm, target });
    const writerFor = (writes: Writes, patience?: Patience): ReleaseWriter => {
      const retrying = patience && withLoginTries(connection, patience, signal);
      const writer = guardWrites(
        { ...connection, ...retrying },
        helmDependencies,
        writes,
        patience,
      );
      return {
        ...writer,
        releases: hideLookups(writer.releases),
        historyLimit: historyLimitOf(helmEnv),
        contextNamespace: otherNamespaces[0],
      };
    };
    const withoutConsent = writerFor(forbiddenWrites);
    return {
      ...withoutConsent,
      helmVersion: usableVersion(version),
      timeoutSeconds,
      target,
      otherNamespaces,
      loginOutput,
      withConsent: () => writerFor(context.writes, new Patience({ ...clock, signal })),
      withoutConsent,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/** A login that takes longer may be waiting for the user. */
const quietLoginMilliseconds = 3000;

/**
 * Begins the live line, now that the command has read its values. A login plugin may still ask on the
 * terminal, as through gpg, so with one the line waits for the cluster's first answer.
 */
async function whileConnecting<T>(
  { live, showOnStderr }: CommandContext,
  access: ClusterAccess,
  connect: () => Promise<T>,
): Promise<T> {
  if (!live) return connect();
  const { user } = await readChosenEntries(access);
  if (!user?.entry.exec) {
    live.begin();
    return live.during('Connecting to the cluster', connect);
  }

  const text = 'Waiting for your login plugin and the cluster.\n';
  const timer = setTimeout(showOnStderr, quietLoginMilliseconds, text);
  const result = await connect().finally(() => clearTimeout(timer));
  live.begin();
  return result;
}

interface ClusterOptions {
  readonly access: ClusterAccess;
  readonly namespace: string;
  readonly kubectl: string;
  readonly exec: Exec;
}

/** Opens the API. Once `identify` has run, it stays with that cluster. */
function openCluster(
  { env, signal, cleanup, showOnStderr, debug }: CommandContext,
  { access, namespace, kubectl, exec }: ClusterOptions,
) {
  let identity: ClusterIdentity | undefined;
  const loginOutput = new LoginOutput();
  const api = openApi(access, {
    kubectl,
    exec,
    env,
    debug,
    quitting: signal,
    onStderrLine: (line) => showOnStderr(`${line}\n`),
    onEveryLine: (line) => loginOutput.add(line),
    verify: async (renewed, until) =>
      identity && verifyIdentity(renewed, identity, { namespace, access, signal: until }),
  });
  const removeCleanup = cleanup.add(() => void api.close());

  return {
    api,
    loginOutput,
    identify: async (target: CommandTarget): Promise<ClusterIdentity> => {
      identity = await readIdentity(api, { namespace, access, target, signal });
      return identity;
    },
    close: async (): Promise<void> => {
      removeCleanup();
      await api.close();
    },
  };
}

/** The access to the cluster before `guardWrites` wraps it. */
type Connection = Omit<ReleaseWriter, 'releases' | 'writes' | 'contextNamespace'>;

/**
 * Makes every way to change the cluster report to `writes`: the API, helm, its records and commands
 * in pods. With `forbiddenWrites`, each write throws, so nothing changes without consent.
 */
function guardWrites(
  connection: Connection,
  helmDependencies: HelmDependencies,
  writes: Writes,
  patience: Patience | undefined,
): Omit<ReleaseWriter, 'contextNamespace'> {
  // Each try is noted on its own, because a refused repeat says nothing about the try before it.
  const noted = noteApiWrites(connection.api, writes);
  const api = patience ? patientApi(noted, patience) : noted;
  const releases = openReleaseStorage(api, helmDependencies);
  const helm = noteHelmWrites(connection.helm, releases, writes);
  const runInPod = notePodWrites(connection.runInPod, writes);
  const waiting = patience && {
    patience,
    watchApi: connection.api,
    runInPod: patientRunInPod(runInPod, api, patience),
  };
  return { ...connection, api, releases, helm, runInPod, writes, ...waiting };
}

/**
 * Finds helm, kubectl and the credentials.
 * @throws DeployError with all problems
 */
async function findAccess(context: CommandContext, earlier: readonly Problem[]) {
  const { flags, env, homeDirectory, showOnStderr } = context;
  const targetFlags = readTargetFlags(flags, context.invocation);
  const problems = [...earlier, ...targetFlags.problems];
  const helm = findProgram('helm', env);
  const kubectl = findProgram('kubectl', env);
  const missing = [helm, kubectl].flatMap((program) => (program.found ? [] : [program.problem]));

  const access = {
    kubeconfig: flags.text('kubeconfig'),
    context: flags.text('context'),
    impersonateUser: flags.text('as'),
    impersonateGroups: flags.list('as-group'),
    requestTimeoutMilliseconds: targetFlags.requestTimeoutMilliseconds,
  };
  const accessProblems: Problem[] = [];
  const resolved = await resolveAccess(access, { env, homeDirectory }).catch((error: unknown) => {
    if (!(error instanceof DeployError)) throw error;
    (error.exitCode === exitCodes.usage ? problems : accessProblems).push(...error.problems);
    return undefined;
  });
  if (resolved)
    problems.push(...findOtherServer(context.invocation.helmServer, resolved.access.server));

  if (problems.length > 0 || !resolved || !helm.found || !kubectl.found)
    throw new DeployError(problems.length > 0 ? exitCodes.usage : exitCodes.notReady, [
      ...problems,
      ...accessProblems,
      ...missing,
    ]);
  if (resolved.notice) showOnStderr(`${resolved.notice}\n`);
  return { targetFlags, helmPath: helm.path, kubectl: kubectl.path, resolved };
}

/** As in helm, HELM_NAMESPACE comes before the namespace of the context. */
function findOtherNamespaces(
  { invocation }: CommandContext,
  target: Target,
  ofContext: string | undefined,
): ContextNamespace[] {
  const isLikely =
    target.namespace === defaultNamespace && invocation.flags.text('namespace') === undefined;
  const sources = [
    ['HELM_NAMESPACE', invocation.helmNamespace],
    ['your context', ofContext],
  ] as const;
  return sources.flatMap(([source, namespace]) =>
    !namespace || namespace === target.namespace || explainBadName('namespace', namespace)
      ? []
      : { namespace, source, command: suggestedCommand({ ...target, namespace }), isLikely },
  );
}

function usableVersion(result: HelmResult<HelmVersion>): HelmVersion {
  if (!result.ok) {
    const { message, detail, next } = result.failure;
    throw new DeployError(exitCodes.notReady, { message, why: detail, next });
  }
  if (result.value.tooOld)
    throw new DeployError(exitCodes.notReady, {
      message: `helm ${result.value.version} is too old: ${oldestHelm} or newer is required.`,
      next: `Install helm ${oldestHelm} or newer: https://helm.sh/docs/intro/install/`,
    });
  return result.value;
}

declare const agreed: unique symbol;

/** Proof that the user agreed to a change: a session opens the cluster for changes only with it. */
export interface Consent {
  readonly [agreed]: true;
}
