import type { Problem } from '../../base/errors.ts';
import { suggest } from '../../base/suggest.ts';
import { adviseStart, localClusterOf } from '../local-clusters.ts';
import { type KubeconfigFile, mergeKubeconfigs } from './kubeconfig-files.ts';
import { locateEntry } from './locate-entry.ts';

export const noKubeconfigAdvice =
  "Start a local cluster, or get a kubeconfig from a cluster admin or your provider's CLI, and name it with --kubeconfig or KUBECONFIG.";

/**
 * Finds out why a context leads to no cluster, and which file needs the correction.
 * @param named whether the user named the context
 */
export function contextProblems(
  files: readonly KubeconfigFile[],
  context: string,
  named: boolean,
): Problem[] {
  const config = mergeKubeconfigs(files.map((file) => file.config));
  const paths = files.map(({ path }) => path).join(', ');
  const names = [...config.contexts.keys()].sort();
  const lookedIn = `Looked in ${paths}.`;
  const list = `It has: ${names.join(', ')}.\n${lookedIn}`;

  if (names.length === 0)
    return [
      {
        message: 'The kubeconfig has no contexts: it names no cluster.',
        why: lookedIn,
        next: noKubeconfigAdvice,
      },
    ];
  if (!context)
    return [
      {
        message: 'The kubeconfig has no current context.',
        why: list,
        next: `Name one with --context, or set current-context in ${files[0]?.path}. If you mean a local cluster that is stopped, start it.`,
      },
    ];

  const chosen = config.contexts.get(context);
  if (!chosen) {
    const matches = names.filter((name) => name.toLowerCase().includes(context.toLowerCase()));
    const close = matches.length > 1 ? undefined : (matches[0] ?? suggest(context, names));
    const choose = close ? `Did you mean --context ${close}?` : 'Name one of them with --context.';
    const currentIn = files.find((file) => file.config.currentContext)?.path;
    const correct = named ? choose : `${choose} Or correct current-context in ${currentIn}.`;
    const local = localClusterOf(context);
    return [
      {
        message: named
          ? `The kubeconfig has no context "${context}".`
          : `The kubeconfig's current context "${context}" is not in it.`,
        why: matches.length > 1 ? `These contain it: ${matches.join(', ')}.\n${lookedIn}` : list,
        next: local?.losesContext ? `${correct}\n${adviseStart(local)}` : correct,
        where: named ? '--context' : 'current-context',
      },
    ];
  }

  const contextEntry = locateEntry(files, context, 'context');
  const serverEntry = locateEntry(files, context, 'cluster') ?? contextEntry;
  // kubectl would silently use localhost:8080.
  if (!config.servers.get(chosen.cluster))
    return [
      dangling(
        context,
        'cluster',
        chosen.cluster,
        'which has no server in the kubeconfig',
        serverEntry,
      ),
    ];
  if (chosen.user && !config.users.has(chosen.user))
    return [dangling(context, 'user', chosen.user, 'who is not in the kubeconfig', contextEntry)];
  return [];
}

function dangling(
  context: string,
  kind: string,
  name: string,
  why: string,
  entry = 'the context',
): Problem {
  return {
    message:
      name === ''
        ? `The context "${context}" names no ${kind}.`
        : `The context "${context}" names the ${kind} "${name}", ${why}.`,
    next: `Correct ${entry}, or choose another context with --context.`,
    where: '--context',
  };
}
