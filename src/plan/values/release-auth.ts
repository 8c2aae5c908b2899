// Which API key do the callers of a release use? The plan, the wizard and saved facts all ask here.

import { isDeepStrictEqual } from 'node:util';
import type { Problem } from '../../base/errors.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { apiKeySourceOf } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiFailure, ApiResult, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import { restoredRevision } from '../../release/record/description.ts';
import { findRunning } from '../../release/record/read-running.ts';
import { isInstalled } from '../../release/record/release-state.ts';
import type { TargetState } from '../../release/record/target-state.ts';
import { hasYetToRun, stateOf } from '../../release/record/working-revisions.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import { isPodReady, readyNewPods, xervWorkloads } from '../../release/rollout/snapshot.ts';
import {
  apiKeyPath,
  apiKeySecretName,
  defaultApiKeyKey,
  isApiKeyEnabled,
} from '../../values/api-key.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import type { Session } from '../session.ts';
import type { FormerAuth } from './default-api-key.ts';

export interface ReleaseAuth {
  readonly auth: FormerAuth;
  /** Set if the key no longer runs, and a deploy restores it. */
  readonly remark?: string;
  /** Set if a failed read makes `auth` a guess. */
  readonly problem?: Problem;
}

type Reader = Pick<Session, 'api' | 'releases' | 'access' | 'target'>;

/**
 * Reads the `auth` values that a deploy gets if its own values are silent. It sends no request if
 * this program saw the newest revision run.
 */
export async function readReleaseAuth(
  reader: Reader,
  state: Pick<TargetState, 'history' | 'workloads' | 'copy'>,
  signal: AbortSignal,
): Promise<ReleaseAuth> {
  const { target, access } = reader;
  const history = isInstalled(state.history) ? state.history : undefined;
  const recorded = history?.newest.manifest.objects ?? [];
  const { running } = findRunning(target, state, recorded, { objects: [], unlisted: [] });
  const current = authOf(running, target.release, history?.newest ?? state.copy);
  if (!history) return { auth: current };

  const unknown = (failure: ApiFailure): ReleaseAuth => {
    const doing = `find out whether release ${target.release} requires the API key`;
    const problem = describeApiFailure(failure, { doing, access, target });
    const choice = 'To decide that yourself, pass --require-api-key or --no-require-api-key.';
    const next = [problem.next, choice].filter(Boolean).join('\n');
    return { auth: current, problem: { ...problem, next } };
  };

  const before = await readAuthBeforeChange(reader, history, signal);
  if (!before.ok) return unknown(before.failure);
  const auth = before.value ?? current;
  if (auth?.enabled) return { auth };

  const dropped = await readBeforeDrop(reader, history, signal);
  if (!dropped.ok) return unknown(dropped.failure);
  if (!dropped.value) return { auth };
  return {
    auth: recordedAuth(dropped.value),
    remark: `Revision ${dropped.value.revision} required the API key, and another tool has dropped it since. This restores it. To run without it, set auth.enabled to false.`,
  };
}

/**
 * Reads the API key's settings from a release's objects, because a take-over has no values.
 * @param record stands in if no workload is known, because an installed release is never new
 */
function authOf(
  objects: readonly ManifestObject[],
  release: string,
  record: StoredRelease | undefined,
): FormerAuth {
  const [workload] = workloadsOf(objects);
  if (!workload) return record && { enabled: isApiKeyEnabled(record.values) };
  return authFrom(apiKeySourceOf(workload.object.spec.template?.spec), release);
}

const recordedAuth = (record: StoredRelease): FormerAuth =>
  authOf(record.manifest.objects, record.name, record);

function authFrom(source: ReturnType<typeof apiKeySourceOf>, release: string): Tree {
  if (!source) return { enabled: false };
  return {
    enabled: true,
    ...(source.name !== apiKeySecretName(release) && { existingSecret: source.name }),
    ...(source.key !== defaultApiKeyKey && { existingSecretKey: source.key }),
  };
}

const found = <T>(value: T): ApiResult<T> => ({ ok: true, value });

/**
 * Reads the API key's settings from before an unfinished change, so that a revert of the user's files restores them.
 * It finds none if the newest revision's settings count.
 */
async function readAuthBeforeChange(
  reader: Reader,
  history: ReleaseHistory,
  signal: AbortSignal,
): Promise<ApiResult<FormerAuth>> {
  if (!hasYetToRun(history)) return found(undefined);
  const { newest } = history;
  const shape = releaseShape(newest.manifest.objects);
  const snapshot = await readSnapshot(reader.api, newest.namespace, shape, signal);
  const [workload] = snapshot.ok ? xervWorkloads(snapshot.value) : [];
  if (snapshot.ok && !workload?.replicas) return found(undefined);

  // The key stays as long as any pod that serves asks for it.
  const ready = workload ? [...readyNewPods(workload), ...workload.pods.filter(isPodReady)] : [];
  const source = ready.map(({ spec }) => apiKeySourceOf(spec)).find(Boolean);
  if (source) return found(authFrom(source, newest.name));
  if (stateOf(history, newest.revision) !== 'failed') return found(undefined);
  if (ready.length > 0) return found({ enabled: false });

  const earlier = await readRecord(
    reader,
    history,
    servedUpTo(history, newest.revision - 1),
    signal,
  );
  if (!earlier.ok) return earlier;
  const auth = earlier.value && recordedAuth(earlier.value);
  // Only the pods can tell which of two different settings the callers use.
  const isDisputed = auth && !isDeepStrictEqual(auth, recordedAuth(newest));
  return !snapshot.ok && isDisputed ? snapshot : found(auth);
}

/**
 * Finds the revision whose key plain helm has dropped without saying `false`. The search goes back
 * through the silent revisions that this program did not choose.
 */
async function readBeforeDrop(
  reader: Reader,
  history: ReleaseHistory,
  signal: AbortSignal,
): Promise<ApiResult<StoredRelease | undefined>> {
  // For a team that has used only helm, a deleted line means that the key is off.
  if (!history.ranRevisions.some((one) => isOurs(history, one))) return found(undefined);

  const last = servedUpTo(history, history.newest.revision);
  let read = await readRecord(reader, history, last, signal);
  while (read.ok && read.value && !decidesOnKey(history, read.value)) {
    const { revision } = read.value;
    // A rollback stands for its destination.
    const limit = Math.min(restoredRevision(read.value) ?? revision, revision - 1);
    read = await readRecord(reader, history, servedUpTo(history, limit), signal);
  }
  if (!read.ok || !read.value) return read;
  const isDropped = read.value.revision !== last && isApiKeyEnabled(read.value.values);
  return found(isDropped ? read.value : undefined);
}

const isOurs = ({ ranRevisions, inheritedRevisions }: ReleaseHistory, revision: number): boolean =>
  ranRevisions.includes(revision) && !inheritedRevisions?.includes(revision);

function decidesOnKey(history: ReleaseHistory, record: StoredRelease): boolean {
  if (typeof getNode(record.values, apiKeyPath('enabled')) === 'boolean') return true;
  // The way back from a failed change only repeats an earlier state.
  const endsFailure =
    restoredRevision(record) !== undefined &&
    ['failed', 'undone'].includes(stateOf(history, record.revision - 1));
  return isOurs(history, record.revision) && !endsFailure;
}

/** Any revision whose rollout we did not see fail may have served: plain helm's, or one with a failed hook. */
const servedUpTo = (history: ReleaseHistory, limit: number): number | undefined =>
  history.revisions.find(
    ({ revision }) =>
      revision <= limit &&
      (stateOf(history, revision) === 'ran' || !history.failedRevisions.includes(revision)),
  )?.revision;

async function readRecord(
  { releases }: Reader,
  { newest }: ReleaseHistory,
  revision: number | undefined,
  signal: AbortSignal,
): Promise<ApiResult<StoredRelease | undefined>> {
  if (revision === undefined) return found(undefined);
  if (revision === newest.revision) return found(newest);
  return releases.revision({ namespace: newest.namespace, name: newest.name, revision }, signal);
}
