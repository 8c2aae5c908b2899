import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { DeployError, type Problem } from '../../base/errors.ts';
import { type ExitCode, exitCodes } from '../../base/exit-codes.ts';
import { contentWarning, describeContent, findHiddenContent } from '../../base/hidden-content.ts';
import type { Environment } from '../process/child-environment.ts';
import type { ClusterAccess } from '../types.ts';
import { contextProblems, noKubeconfigAdvice } from './context-problems.ts';
import {
  findKubeconfigFiles,
  type KubeconfigFile,
  mergeKubeconfigs,
  readKubeconfigFile,
} from './kubeconfig-files.ts';
import { serverKubeconfigs } from './server-kubeconfigs.ts';

/**
 * Shown as the context's name inside a pod. Commands that we print contain it, so we accept it,
 * too.
 */
const inClusterName = 'in-cluster';

/** The flags that choose the cluster and the identity. */
export interface AccessRequest {
  /** `--kubeconfig`: one file. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly impersonateUser?: string | undefined;
  readonly impersonateGroups?: readonly string[];
  readonly requestTimeoutMilliseconds: number;
}

/** What kubectl, too, derives the kubeconfig's location from. */
export interface KubeconfigLocation {
  readonly env: Environment;
  readonly homeDirectory: string;
  /** Where tests keep a pod's own credentials and the kubeconfig of a server, instead of in `/`. */
  readonly root?: string;
}

interface ResolvedAccess {
  readonly access: ClusterAccess;
  /** The context's name for display; "in-cluster" inside a pod. */
  readonly contextName: string;
  /** The default namespace of the context or the pod. */
  readonly namespace: string | undefined;
  /** Every context of the kubeconfig, sorted. */
  readonly contexts: readonly string[];
  /** Set if the context leads to another cluster than its own file, or HELM_KUBECONTEXT, says. */
  readonly notice?: string;
}

/**
 * Resolves kubeconfig and context once, in kubectl's order (flag, KUBECONFIG, ~/.kube/config,
 * in-cluster), without starting kubectl. Keeps no credentials.
 *
 * @throws DeployError with every problem: exit code 3 without a kubeconfig, 2 if it is broken or
 *   lacks the context
 */
export async function resolveAccess(
  request: AccessRequest,
  location: KubeconfigLocation,
): Promise<ResolvedAccess> {
  const problems: Problem[] = [];
  if (request.impersonateGroups?.length && !request.impersonateUser)
    problems.push({
      message: '--as-group needs --as: a group is impersonated together with a user.',
      where: '--as-group',
    });
  if (request.kubeconfig?.includes(delimiter))
    problems.push({
      message: `The kubeconfig's path ${request.kubeconfig} holds "${delimiter}", which separates files in KUBECONFIG.`,
      next: 'Move or link it to a path without that character.',
      where: '--kubeconfig',
    });

  const files = findKubeconfigFiles(request, location);
  if (files.content === 'refused') problems.push(describeContent('KUBECONFIG'));
  const read = files.paths.map(readKubeconfigFile);
  const sources = read.filter((one) => one.state === 'read');
  const configs = sources.map(({ config }) => config);
  problems.push(...read.flatMap((one) => (one.state === 'broken' ? [one.problem] : [])));
  if (problems.length === 0 && configs.length === 0) {
    if (files.named) refuse(exitCodes.usage, missingFile(files.paths.join(delimiter)));
    if (!request.context || request.context === inClusterName) return inCluster(request, location);
    refuse(exitCodes.notReady, noKubeconfig(request, location));
  }

  const config = mergeKubeconfigs(configs);
  const context = request.context || config.currentContext;
  const forHelm = location.env.HELM_KUBECONTEXT ?? '';
  const isAmbiguous = !request.context && forHelm !== context && config.contexts.has(forHelm);
  if (problems.length === 0)
    problems.push(
      ...contextProblems(sources, context, Boolean(request.context)),
      ...(isAmbiguous ? [ambiguous(context, forHelm)] : []),
    );
  if (problems.length > 0) throw new DeployError(exitCodes.usage, problems);

  const chosen = config.contexts.get(context);
  const unused =
    forHelm && forHelm !== context && !request.context
      ? `Warning: HELM_KUBECONTEXT is not used: the kubeconfig has no context "${forHelm}".`
      : undefined;
  const elsewhere = otherServer(sources, context);
  const notice = [files.content && contentWarning('KUBECONFIG'), unused, elsewhere]
    .filter(Boolean)
    .join('\n');

  return {
    ...(notice && { notice }),
    access: {
      ...identity(request),
      kubeconfig: files.paths.join(delimiter),
      context,
      server: config.servers.get(chosen?.cluster ?? '') || undefined,
    },
    contextName: context,
    namespace: chosen?.namespace || undefined,
    contexts: [...config.contexts.keys()].sort(),
  };
}

/**
 * Several files often have a cluster of the same name, and kubectl takes the first. People also use that
 * to replace an address on purpose, so it is not an error.
 */
function otherServer(files: readonly KubeconfigFile[], context: string): string | undefined {
  const own = files.find(({ config }) => config.contexts.has(context));
  const cluster = own?.config.contexts.get(context)?.cluster ?? '';
  const used = files.find(({ config }) => config.servers.has(cluster));
  const [meant, taken] = [own, used].map((one) => one?.config.servers.get(cluster));
  if (!own || !used || !meant || meant === taken) return undefined;
  return `Context ${context} leads to ${taken}, not to ${meant}: two files in KUBECONFIG have a cluster ${cluster}, and kubectl uses the one in ${used.path}. For the other one, add --kubeconfig ${own.path}`;
}

function identity(request: AccessRequest) {
  return {
    impersonateUser: request.impersonateUser,
    impersonateGroups: request.impersonateGroups ?? [],
    requestTimeoutMilliseconds: request.requestTimeoutMilliseconds,
  };
}

/** helm alone would use another cluster than kubectl, so the user must choose. */
function ambiguous(context: string, forHelm: string): Problem {
  return {
    message: `HELM_KUBECONTEXT names the context "${forHelm}", but the kubeconfig's current one is "${context}".`,
    next: `Name the one you mean: --context ${forHelm}`,
    where: 'HELM_KUBECONTEXT',
  };
}

/** A context of the kubeconfig, as the wizard lists it. */
interface KubeContext {
  readonly name: string;
  /** Empty if the kubeconfig has no such cluster. */
  readonly server: string;
  readonly isCurrent: boolean;
}

/**
 * Lists every context of the kubeconfig that kubectl would use, sorted, without contacting a
 * cluster.
 * @returns no contexts without a kubeconfig; broken files as problems
 */
export function listContexts(
  kubeconfig: string | undefined,
  location: KubeconfigLocation,
): { readonly contexts: readonly KubeContext[]; readonly problems: readonly Problem[] } {
  const { paths } = findKubeconfigFiles({ kubeconfig }, location);
  const read = paths.map(readKubeconfigFile);
  const { contexts, currentContext, servers } = mergeKubeconfigs(
    read.flatMap((one) => (one.state === 'read' ? [one.config] : [])),
  );
  return {
    contexts: [...contexts]
      .map(([name, { cluster }]) => ({
        name,
        server: servers.get(cluster) ?? '',
        isCurrent: name === currentContext,
      }))
      .sort((one, other) => one.name.localeCompare(other.name)),
    problems: read.flatMap((one) => (one.state === 'broken' ? [one.problem] : [])),
  };
}

async function inCluster(
  request: AccessRequest,
  location: KubeconfigLocation,
): Promise<ResolvedAccess> {
  const { env, root = '/' } = location;
  const directory = join(root, 'var/run/secrets/kubernetes.io/serviceaccount');
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (!host || !port || !existsSync(join(directory, 'token')))
    refuse(exitCodes.notReady, noKubeconfig(request, location));
  const namespace = await readFile(join(directory, 'namespace'), 'utf8').catch(() => '');
  return {
    ...(findKubeconfigFiles(request, location).content && { notice: contentWarning('KUBECONFIG') }),
    access: {
      ...identity(request),
      kubeconfig: undefined,
      context: undefined,
      server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    },
    contextName: inClusterName,
    namespace: namespace.trim() || undefined,
    contexts: [],
  };
}

function refuse(exitCode: ExitCode, problem: Problem): never {
  throw new DeployError(exitCode, problem);
}

function missingFile(path: string): Problem {
  return (
    findHiddenContent(path) ?? {
      message: `The kubeconfig ${path} does not exist.`,
      next: 'Correct --kubeconfig, or leave it out to use KUBECONFIG or ~/.kube/config.',
      where: '--kubeconfig',
    }
  );
}

function noKubeconfig(request: AccessRequest, location: KubeconfigLocation): Problem {
  const { paths, content } = findKubeconfigFiles(request, location);
  if (content) return describeContent('KUBECONFIG');
  const { env, root = '/' } = location;
  const found = serverKubeconfigs.map((path) => join(root, path)).find((path) => existsSync(path));
  const forSudo =
    'sudo looks in the home directory of root. Run this without sudo, or name your file with --kubeconfig.';
  const advice = env.SUDO_USER ? forSudo : noKubeconfigAdvice;
  return {
    message: 'There is no kubeconfig, so there is no cluster to talk to.',
    why: `Looked for ${paths.join(', ')}.`,
    next: found ? adviseServerFile(found) : advice,
  };
}

function adviseServerFile(path: string): string {
  const read = readKubeconfigFile(path);
  if (read.state === 'broken')
    return `This machine runs a cluster. ${read.problem.message}\n${read.problem.next}`;
  return `This machine runs a cluster; use its kubeconfig: --kubeconfig ${path}`;
}
