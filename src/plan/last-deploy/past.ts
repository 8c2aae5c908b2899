// What helm's history says about a value that a file or a command would bring back.

import { isDeepStrictEqual } from 'node:util';
import type { ReleaseHistory } from '../../cluster/types.ts';
import { readRevision, stateOf } from '../../release/record/working-revisions.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { getNode, type Path, type Tree, type TreeNode } from '../../values/tree.ts';

export interface PastRevision {
  readonly revision: number;
  readonly values: Tree;
  readonly hasFailed: boolean;
  readonly isDeploy: boolean;
}

/** The newest revision comes first. */
export type Past = readonly PastRevision[];

export const hasFailed = (history: ReleaseHistory, revision: number): boolean =>
  ['failed', 'undone'].includes(stateOf(history, revision));

/** Returns the newest ten revisions, which is as many as helm keeps by default. */
export const recentRevisions = ({ revisions }: ReleaseHistory): number[] =>
  revisions
    .map(({ revision }) => revision)
    .toSorted((one, other) => other - one)
    .slice(0, 10);

export async function readPast(
  reader: Pick<ReleaseReader, 'releases'>,
  history: ReleaseHistory,
  signal: AbortSignal,
): Promise<Past> {
  const reads = recentRevisions(history).map((revision) =>
    readRevision(reader, history.newest, revision, signal),
  );
  return (await Promise.all(reads))
    .filter((release) => release !== undefined)
    .map(({ revision, values }) => ({
      revision,
      values,
      hasFailed: hasFailed(history, revision),
      isDeploy: history.deployRevisions?.includes(revision) ?? false,
    }));
}

const having = (path: Path, node: TreeNode | undefined) => (one: PastRevision) =>
  isDeepStrictEqual(getNode(one.values, path), node);

export const hasHad = (past: Past, path: Path, node: TreeNode | undefined): boolean =>
  past.some(having(path, node));

/** Returns the failed revision that was the last to have this value, unless it only kept the value of one that ran. */
export function findFailure(past: Past, path: Path, node: TreeNode | undefined) {
  const hasValue = having(path, node);
  const index = past.findIndex(hasValue);
  if (!past[index]?.hasFailed) return undefined;
  const before = past.slice(index).find((one) => !one.hasFailed);
  return before && hasValue(before) ? undefined : past[index].revision;
}

/** Returns the last revision that ran with this value, if a hotfix rather than a deploy replaced it. */
export function findReplaced(past: Past, path: Path, node: TreeNode | undefined) {
  const ran = past.filter((one) => !one.hasFailed);
  const index = ran.findIndex(having(path, node));
  return ran[index - 1]?.isDeploy === false ? ran[index]?.revision : undefined;
}
