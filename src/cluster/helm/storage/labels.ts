import { formerPullingLabel, revisionLabels } from '../../../base/labels.ts';
import { byLabels } from '../../api/paths.ts';
import type {
  ApiResult,
  ObjectMetadata,
  ReadApi,
  RevisionMark,
  RevisionName,
} from '../../types.ts';

/** helm names its objects `sh.helm.release.v1.RELEASE.vREVISION`. */
export const objectPrefix = 'sh.helm.release.v1.';

/** The marks that still count when a revision is superseded. */
export const marks: readonly RevisionMark[] = [
  'deploy',
  'ran',
  'failed',
  'unwritable',
  'undone',
  'left',
  'halfway',
  'mixed',
];

/** A stored revision, read from the labels of its object. Source: helm, pkg/storage/driver. */
export interface StoredRevision {
  readonly object: string;
  readonly uid: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  readonly status: string;
  readonly labels: ObjectMetadata['labels'];
}

export type RecordKind = 'secrets' | 'configmaps';

export const collectionOfKind = (kind: RecordKind, namespace: string): string =>
  `/api/v1/namespaces/${encodeURIComponent(namespace)}/${kind}`;

/** @returns newest first */
export async function listStored(
  api: ReadApi,
  kind: RecordKind,
  namespace: string | undefined,
  selectors: readonly string[],
  signal: AbortSignal | undefined,
): Promise<ApiResult<StoredRevision[]>> {
  const query = byLabels(['owner=helm', ...selectors].join());
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const listed = await api.listMetadata(`/api/v1${scope}/${kind}${query}`, signal);
  if (!listed.ok) return listed;
  const revisions = listed.value.flatMap((metadata) => toRevision(metadata, namespace));
  return { ok: true, value: revisions.sort((a, b) => b.revision - a.revision) };
}

export interface NewestRevision extends RevisionName {
  readonly status: string;
  /** Whether we saw its rollout fail. */
  readonly hasFailed?: boolean;
  /** Whether we saw it run. */
  readonly hasRun?: boolean;
}

/** The newest revision of every release of any chart, from labels alone. */
export async function listNewestRevisions(
  api: ReadApi,
  kind: RecordKind,
  namespace: string | undefined,
  signal: AbortSignal | undefined,
): Promise<ApiResult<NewestRevision[]>> {
  const listed = await listStored(api, kind, namespace, ['status!=superseded'], signal);
  if (!listed.ok) return listed;
  const value = newestOfEach(listed.value).map((one) => ({
    ...one,
    hasFailed: marked([one], 'failed').length > 0,
    hasRun: marked([one], 'ran').length > 0,
  }));
  return { ok: true, value };
}

function toRevision(metadata: ObjectMetadata, namespace: string | undefined): StoredRevision[] {
  const { name, version, status = 'unknown' } = metadata.labels ?? {};
  const revision = Number(version);
  const where = metadata.namespace ?? namespace;
  if (!metadata.name.startsWith(objectPrefix) || !name || !where || !Number.isInteger(revision))
    return [];
  const { name: object, uid, labels } = metadata;
  return [{ object, uid, namespace: where, name, revision, status, labels }];
}

export function marked(revisions: readonly StoredRevision[], mark: RevisionMark): number[] {
  const keys = [revisionLabels[mark], ...(mark === 'failed' ? [formerPullingLabel] : [])];
  const named = revisions.flatMap(({ labels }) => keys.map((key) => labels?.[key]));
  return revisions.flatMap(({ revision }) => (named.includes(String(revision)) ? revision : []));
}

/** @param revisions newest first */
export function newestOfEach(revisions: readonly StoredRevision[]): StoredRevision[] {
  const newest = new Map<string, StoredRevision>();
  for (const revision of revisions)
    newest.getOrInsert(`${revision.namespace}/${revision.name}`, revision);
  return [...newest.values()];
}
