import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { environmentVariable } from '../../base/environment-variable.ts';
import { isSameCluster, parseIdentity } from '../../cluster/kubeconfig/identity.ts';
import { listContexts } from '../../cluster/kubeconfig/kubeconfig.ts';
import { type CommandContext, isAtTerminal } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { shownPath } from '../../files/shown-path.ts';
import { nullDevice } from '../../files/write-file.ts';
import type { ReleaseName, Target } from '../../release/target.ts';
import { type FileTarget, parseHeader } from '../../values/file/header.ts';
import type { Note } from '../summary/notice.ts';
import { shortContextNames } from '../target/short-context.ts';

export const defaultName = 'xerv-values.yaml';

/** The release that looks for its file. Without a connection, the wizard does not know its cluster. */
export type FileOwner = ReleaseName & {
  readonly [Key in 'context' | 'server' | 'identity' | 'uid']?: Target[Key] | undefined;
};

/** Returns the absolute path that --values-out names. Its variable also counts for commands without the flag. */
export function namedPath(
  { flags, env, workingDirectory }: CommandContext,
  fallback?: string,
): string | undefined {
  const variable = env[environmentVariable({ name: 'values-out' })];
  const named = flags.text('values-out') ?? (variable || fallback);
  if (named === undefined || named === '-') return named;
  // On Windows, Node would resolve the names of the null device like ordinary files.
  const isNull = named === nullDevice || (process.platform === 'win32' && /^nul$/i.test(named));
  return isNull ? nullDevice : resolve(workingDirectory, named);
}

/** Whether --values-out asks for no file. */
export const wantsNoFile = (context: CommandContext): boolean => namedPath(context) === nullDevice;

/** Returns the path of a values file. The playground has its own folder, apart from the files of real clusters. */
export function pathOf({ env, workingDirectory }: CommandContext, name = defaultName): string {
  return resolve(workingDirectory, env.XERV_PLAYGROUND ?? '', name);
}

/**
 * Chooses where a release's values go, unless the user named a path. The first release of a folder gets the
 * usual file, and each later release gets a file that is named after its cluster.
 * @param fallback names a path if --values-out does not
 * @returns the path, with a notice if this release gets a new file because the usual file is taken
 */
export async function choosePath(
  context: CommandContext,
  target: FileOwner,
  fallback?: string,
): Promise<{ readonly path: string; readonly notice?: Note }> {
  const named = namedPath(context, fallback);
  if (named !== undefined) return { path: named };

  const usual = pathOf(context);
  const { short, long } = secondNamesOf(target);
  const files = await Promise.all(
    [defaultName, ...long, short].map(async (name) => {
      const path = pathOf(context, name);
      const owner = parseHeader(await readTextFile(path, context).catch(() => ''));
      return { path, owner, mismatch: owner && describeOtherOwner(context, path, owner, target) };
    }),
  );
  const ownFile = files.find(({ owner, mismatch }) => owner && !mismatch);
  const usualMismatch = files[0]?.mismatch;
  if (ownFile || !usualMismatch) return { path: ownFile?.path ?? usual };

  // People also give the short name to files of their own, so only a new file takes it.
  const longPath = files.slice(0, -1).find(({ owner }) => !owner)?.path ?? usual;
  const shortPath = pathOf(context, short);
  const isNew = !existsSync(shortPath) && !existsSync(longPath);
  const path = isAtTerminal(context) && isNew ? shortPath : longPath;
  const shown = shownPath(path, context.workingDirectory);
  const fullText = `${usualMismatch} This release’s values go to ${shown}.`;
  return {
    path,
    notice: { label: 'Values file', text: `${shown} (the usual file is taken)`, fullText },
  };
}

/** The names of a release's file if the usual one is taken. Scripts rely on the first of the `long` ones. */
function secondNamesOf({ context: cluster, identity = '', namespace, release }: FileOwner) {
  const place = `${namespace}-${release}`;
  const name = suffixFor(cluster, place);
  // Two clusters can have the same name, such as one that was deleted and recreated.
  const id = createHash('sha256').update(identity).digest('hex').slice(0, 6);
  // The kubeconfig's other contexts do not count, so that colleagues get the same name.
  const shortCluster = cluster && shortContextNames([cluster]).get(cluster);
  return {
    short: fileNameWith(suffixFor(shortCluster, place)),
    // Versions up to 0.2.0 named the file after the namespace alone.
    long: [name, `${name}-${id}`, place].map(fileNameWith),
  };
}

/** @param place the namespace and the release, joined by a dash */
function suffixFor(cluster: string | undefined, place: string): string {
  if (!cluster) return place;
  if (place === 'xerv-xerv') return cluster;
  return `${cluster}-${place}`;
}

export function fileNameWith(suffix: string): string {
  return `xerv-values-${suffix.replaceAll(/[^\w.-]+/g, '-')}.yaml`;
}

/** Whether this program would give the file's name to the release that its header names. */
export function isWrittenNameOf(owner: FileTarget, path: string): boolean {
  const { short, long } = secondNamesOf({ ...owner, ...parseIdentity(owner.cluster) });
  // An uninstall may save more files, with a suffix behind this name.
  const saved = fileNameWith(`${owner.context}-${owner.namespace}-${owner.release}`);
  const name = basename(path);
  const withoutSuffix = name.replace(/-(?:kept|revision-\d+)(?=\.yaml$)/, '');
  return (
    [defaultName, short, ...long].includes(name) ||
    (withoutSuffix !== name && withoutSuffix === saved)
  );
}

/** Says to which other cluster or release a values file belongs. Returns undefined for the target's own file. */
export function describeOtherOwner(
  context: CommandContext,
  path: string,
  owner: FileTarget,
  target: FileOwner,
): string | undefined {
  const { context: cluster, namespace, release } = owner;
  const holds = `${shownPath(path, context.workingDirectory)} holds the values of another`;
  if (!isOnCluster(context, owner, target))
    return cluster === target.context
      ? `${holds} cluster that is also called ${cluster}.`
      : `${holds} cluster: ${cluster}.`;
  return namespace === target.namespace && release === target.release
    ? undefined
    : `${holds} release: ${release} in namespace ${namespace} on ${cluster}.`;
}

/** Whether a file's header names the target's cluster, whatever its context is called today. */
export function isOnCluster(
  context: CommandContext,
  owner: FileTarget,
  { identity, uid, context: name, server }: FileOwner,
): boolean {
  if (identity === undefined) return true;
  const known = isSameCluster(parseIdentity(owner.cluster), { identity, uid });
  if (known !== undefined || owner.context === name) return known ?? true;
  const { contexts } = listContexts(context.flags.text('kubeconfig'), context);
  return contexts.some((entry) => entry.name === owner.context && entry.server === server);
}
