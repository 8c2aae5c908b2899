import * as z from 'zod/mini';
import { optional } from '../../cluster/api/api-result.ts';
import { byFields, paths } from '../../cluster/api/paths.ts';
import { isBuiltIn, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { event } from '../../cluster/objects/objects.ts';
import { condition, listOf } from '../../cluster/objects/parts.ts';
import type { ApiFailure, ReadApi } from '../../cluster/types.ts';
import { getNode } from '../../values/tree.ts';

export const isJob = (object: ManifestObject): boolean =>
  object.kind === 'Job' && isBuiltIn(object);

/** Whether Kubernetes removes the object some time after it has ended. */
export const isExpiringJob = (object: ManifestObject): boolean =>
  isJob(object) && typeof getNode(object.spec, ['ttlSecondsAfterFinished']) === 'number';

interface JobResult {
  /** `expired`: its TTL has removed it, and no event says how it ended. */
  readonly state: 'running' | 'complete' | 'expired' | 'failed' | 'missing' | 'unreadable';
  /** The cluster's words, unmasked. */
  readonly why?: string | null | undefined;
}

export interface JobState extends JobResult {
  readonly name: string;
  readonly namespace: string;
  readonly exists: boolean;
  /** Set if it is unreadable. */
  readonly failure?: ApiFailure;
}

const job = z.looseObject({ status: z.optional(z.looseObject({ conditions: listOf(condition) })) });

/** Reads how far a Job of the release has come. */
export async function readJob(
  api: ReadApi,
  object: ManifestObject,
  releaseNamespace: string,
): Promise<JobState> {
  const { name } = object.metadata;
  const namespace = object.metadata.namespace || releaseNamespace;
  const read = await optional(api.get(`${paths.jobs(namespace)}/${encodeURIComponent(name)}`, job));
  const found = { name, namespace, exists: read.ok && read.value !== undefined };
  if (!read.ok)
    return { ...found, state: 'unreadable', why: read.failure.message, failure: read.failure };
  if (!read.value && !isExpiringJob(object)) return { ...found, state: 'missing' };
  if (!read.value) return { ...found, ...(await readExpired(api, namespace, name)) };

  const end = read.value.status?.conditions.find(
    ({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'),
  );
  if (!end) return { ...found, state: 'running' };
  return { ...found, state: end.type === 'Failed' ? 'failed' : 'complete', why: end.message };
}

/** The reasons with which the controller gives a Job up. */
const failureReason =
  /^(?:(?:BackoffLimit|Deadline|MaxFailedIndexes)Exceeded|FailedIndexes|PodFailurePolicy)$/;

/** A TTL removes a failed Job, too. Its events stay for a while. */
async function readExpired(api: ReadApi, namespace: string, name: string): Promise<JobResult> {
  const query = byFields(`involvedObject.kind=Job,involvedObject.name=${name}`);
  const read = await api.list(`${paths.events(namespace)}${query}`, event);
  const newestFirst = (read.ok ? read.value : []).toSorted((one, other) =>
    (other.lastTimestamp ?? '').localeCompare(one.lastTimestamp ?? ''),
  );
  // Earlier revisions may have run a Job of the same name.
  const uid = newestFirst[0]?.involvedObject.uid;
  const events = newestFirst.filter(({ involvedObject }) => involvedObject.uid === uid);

  const failure = events.find(({ reason }) => failureReason.test(reason ?? ''));
  if (failure) return { state: 'failed', why: failure.message };
  return { state: events.some(({ reason }) => reason === 'Completed') ? 'complete' : 'expired' };
}
