import { readdirSync, readFileSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { onTestFinished } from 'vitest';
import type { SharedCluster } from './cluster.ts';
import { packageRoot } from './terminal.ts';

/** `true` for a flag without a value, a list for one that takes only these words. */
export type Flags = Readonly<Record<string, true | string | readonly string[]>>;

export interface CommandLine {
  readonly flags: Readonly<Record<string, Flags>>;
  readonly commands: Readonly<
    Record<
      string,
      {
        readonly operands?: readonly string[] | undefined;
        readonly lines: readonly (readonly string[])[];
      }
    >
  >;
  /** Values that a command refuses; its error names them. */
  readonly refusals: readonly {
    readonly command: string;
    readonly values: Readonly<Record<string, string>>;
  }[];
}

export interface FlagCase {
  /** Values below the flags. */
  readonly base?: object;
  readonly flags: Readonly<Record<string, true | string>>;
  /** The values that the release produced from both. */
  readonly values: object;
}

/** What the program added to helm's Secret of a revision. */
export interface ReleasedRevision {
  /** helm's labels and our marks. */
  readonly labels: Readonly<Record<string, string>>;
  /** The Secret's keys beside helm's own. */
  readonly notes: Readonly<Record<string, string>>;
  readonly values: object;
}

/** The recorded versions, oldest first; see test/fixtures/releases.md. */
export const releases: readonly string[] = readdirSync(`${packageRoot}test/fixtures`)
  .flatMap((name) => /^release-(.+)/.exec(name)?.[1] ?? [])
  .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));

export const newestRelease = releases.at(-1) ?? '';

/** The gate runs the slow tests only for the oldest and the newest release. */
export const isInGate = (version: string, among = releases): boolean =>
  version === among[0] || version === among.at(-1);

/** The folder with what a release wrote and offered. */
export function releasedFiles(version: string): string {
  return `${packageRoot}test/fixtures/release-${version}`;
}

/** One of these files. @throws if it is not JSON */
export async function readReleased<T>(version: string, name: string): Promise<T> {
  return JSON.parse(await readFile(join(releasedFiles(version), name), 'utf8')) as T;
}

/** The same file of every release. */
export function readAllReleased<T>(name: string): Promise<T[]> {
  return Promise.all(releases.map((version) => readReleased<T>(version, name)));
}

/** Drops each case that a later one covers, so that what releases share runs once. */
export function distinct<T>(
  cases: readonly T[],
  covers: (later: T, one: T) => boolean = isDeepStrictEqual,
): T[] {
  return cases.filter((one, index) => !cases.slice(index + 1).some((later) => covers(later, one)));
}

/**
 * The releases whose file differs from that of every later release.
 * @param varying matches what differs in every recording, such as a time
 */
export function releasesWithOwn(name: string, varying: RegExp): string[] {
  const read = (version: string): string =>
    readFileSync(join(releasedFiles(version), name), 'utf8').replace(varying, '');
  return distinct(releases, (later, version) => read(later) === read(version));
}

/** Writes a kubeconfig with the context name of the recordings. @returns its path */
export async function productionKubeconfig(
  cluster: SharedCluster,
  folder: string,
): Promise<string> {
  const path = join(folder, 'kubeconfig');
  const text = await readFile(cluster.kubeconfigs.admin, 'utf8');
  await writeFile(path, text.replaceAll(cluster.context, 'production'));
  return path;
}

/** A folder with a copy of a release's files, and the chart beside them; removed after the test. */
export async function copyReleased(version = newestRelease): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'xerv-released-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await cp(releasedFiles(version), folder, { recursive: true });
  await symlink(`${packageRoot}charts/xerv`, join(folder, 'chart'));
  return folder;
}

/** The environment variable of a flag: --storage-size is XERV_DEPLOY_STORAGE_SIZE. */
export function variableOf(flag: string): string {
  return `XERV_DEPLOY_${flag.slice(2).toUpperCase().replaceAll('-', '_')}`;
}
