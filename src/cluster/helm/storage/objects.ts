import * as z from 'zod/mini';
import { inParallel } from '../../../base/in-parallel.ts';
import { ownLabels, revisionLabels } from '../../../base/labels.ts';
import { parseJson } from '../../../base/parse-json.ts';
import { optional } from '../../api/api-result.ts';
import { paths } from '../../api/paths.ts';
import { configMap, objectMetadata, secret } from '../../objects/objects.ts';
import type {
  Api,
  ApiResult,
  ReleaseHistory,
  ReleaseStorage,
  RevisionName,
  StoredRelease,
} from '../../types.ts';
import {
  listStored,
  marked,
  marks,
  newestOfEach,
  objectPrefix,
  type RecordKind,
  type StoredRevision,
} from './labels.ts';
import { changeRecord, decodeChart, decodeRelease, parseFilesNote } from './record.ts';
import { sortReleases } from './sort.ts';

/** Number of parallel requests when we list releases. */
const parallelReads = 8;

type RevisionObject = Pick<StoredRevision, 'object' | 'namespace' | 'name' | 'revision'>;

/** Our keys in helm's object; helm reads only `release`. */
const filesKey = 'create-xerv-deploy.files';
const inputsKey = 'create-xerv-deploy.inputs';
const digestsSchema = z.record(z.string(), z.record(z.string(), z.string()));

const labelled = z.looseObject({ metadata: objectMetadata });

/**
 * Reads and changes helm's release records through the API, which is faster than starting helm.
 * Lists only the objects' metadata, and reads a whole record only if its content is needed.
 */
export function createObjectStorage(api: Api, kind: RecordKind): ReleaseStorage {
  const listRevisions = (
    namespace: string | undefined,
    name: string | undefined,
    signal: AbortSignal | undefined,
  ) => listStored(api, kind, namespace, name === undefined ? [] : [`name=${name}`], signal);

  const pathOf = ({ namespace, object }: RevisionObject) =>
    `/api/v1/namespaces/${encodeURIComponent(namespace)}/${kind}/${encodeURIComponent(object)}`;

  const schema = kind === 'secrets' ? secret : configMap;

  const unreadable = ({ name, revision, object }: RevisionObject): ApiResult<never> => ({
    ok: false,
    failure: {
      kind: 'other',
      message: `helm's record of release ${name}, revision ${revision} (${kind} ${object}) cannot be read`,
    },
  });

  /** helm's encoding, without the base64 that the API adds to Secrets. */
  const encodedIn = ({ data: { release = '' } }: { data: Readonly<Record<string, string>> }) =>
    kind === 'secrets' ? Buffer.from(release, 'base64').toString('latin1') : release;

  /** Returns undefined if the record no longer exists. */
  const read = async (
    revision: RevisionObject,
    signal: AbortSignal | undefined,
  ): Promise<ApiResult<StoredRelease | undefined>> => {
    const found = await optional(api.get(pathOf(revision), schema, signal));
    if (!found.ok) return found;
    if (!found.value) return { ok: true, value: undefined };
    const release = await decodeRelease(encodedIn(found.value));
    const { data } = found.value;
    const noted = (key: string) =>
      Buffer.from(data[key] ?? '', kind === 'secrets' ? 'base64' : 'utf8').toString();
    const inputDigests = parseJson(noted(inputsKey), digestsSchema);
    const filesNote = parseFilesNote(noted(filesKey));
    return release
      ? {
          ok: true,
          value: storedIn(revision.namespace, {
            ...release,
            ...(inputDigests && { inputDigests }),
            ...(filesNote && { filesNote }),
          }),
        }
      : unreadable(revision);
  };

  const setLabel = async (revision: RevisionName, label: string, value: string | null) => {
    const body = { metadata: { labels: { [label]: value } } };
    await api.patch(pathOf(toObject(revision)), body, labelled);
  };

  const mark: ReleaseStorage['mark'] = (revision, how) =>
    setLabel(revision, revisionLabels[how], String(revision.revision));

  return {
    async revision(wanted, signal) {
      return read(toObject(wanted), signal);
    },
    async chart(wanted, signal) {
      const object = toObject(wanted);
      const found = await api.get(pathOf(object), schema, signal);
      if (!found.ok) return found;
      const chart = await decodeChart(encodedIn(found.value));
      return chart ? { ok: true, value: chart } : unreadable(object);
    },
    async change(wanted, change, { backup } = {}) {
      const object = toObject(wanted);
      const found = await api.get(pathOf(object), schema);
      if (!found.ok) return found;
      const inSecret = (text: string) => Buffer.from(text).toString('base64');
      const encoded = encodedIn(found.value);
      const changed = await changeRecord(encoded, change);
      if (changed === undefined) return unreadable(object);
      if (backup !== undefined) {
        const labels = { [ownLabels.recordOf]: wanted.name };
        const copy = { apiVersion: 'v1', kind: 'Secret', metadata: { name: backup, labels } };
        const collection = paths.secrets(wanted.namespace);
        const body = { ...copy, data: { release: inSecret(encoded) } };
        const kept = await api.post(collection, body, labelled);
        if (!kept.ok) return kept;
      }
      const body = {
        // Makes the server refuse our change if helm has written the record meanwhile.
        metadata: {
          resourceVersion: found.value.metadata.resourceVersion,
          ...(change.status && { labels: { status: change.status } }),
        },
        data: { release: kind === 'secrets' ? inSecret(changed) : changed },
      };
      const patched = await api.patch(pathOf(object), body, labelled);
      return patched.ok ? { ok: true, value: undefined } : patched;
    },
    async history({ namespace, name, expected }, signal) {
      for (;;) {
        const [listed, early] = await Promise.all([
          listRevisions(namespace, name, signal),
          expected ? read(toObject({ namespace, name, revision: expected }), signal) : undefined,
        ]);
        if (!listed.ok) return listed;
        const [newest] = listed.value;
        if (!newest) return { ok: true, value: undefined };
        const isRead = early?.ok && early.value?.revision === newest.revision;
        const release = isRead ? early : await read(newest, signal);
        if (!release.ok) return release;
        // Otherwise helm removed the record between the two requests: read again.
        if (release.value) return { ok: true, value: toHistory(release.value, listed.value) };
      }
    },
    async forget({ namespace, name }) {
      const listed = await listRevisions(namespace, name, undefined);
      if (!listed.ok) return listed;
      // The newest last: if this is interrupted, the values are still there.
      for (const revision of listed.value.toReversed()) {
        const deleted = await api.delete(pathOf(revision));
        if (!deleted.ok && deleted.failure.kind !== 'not-found') return deleted;
      }
      return { ok: true, value: undefined };
    },
    mark,
    unmark: (revision, how) => setLabel(revision, revisionLabels[how], null),
    async noteInputs(revision, digests) {
      if (kind !== 'secrets' || Object.keys(digests).length === 0) return;
      const body = { stringData: { [inputsKey]: JSON.stringify(digests) } };
      await api.patch(pathOf(toObject(revision)), body, labelled);
    },
    async noteFiles(revision, note) {
      const text = JSON.stringify(note);
      if (!parseFilesNote(text)) return;
      const body = { [kind === 'secrets' ? 'stringData' : 'data']: { [filesKey]: text } };
      await api.patch(pathOf(toObject(revision)), body, labelled);
    },
    async rememberMarks({ namespace, name }) {
      const before = await listRevisions(namespace, name, undefined);
      return async () => {
        if (!before.ok || before.value.length === 0) return;
        const after = await listRevisions(namespace, name, undefined);
        if (!after.ok) return;
        for (const how of marks) {
          const had = marked(before.value, how);
          const has = marked(after.value, how);
          const lost = after.value.filter(
            ({ revision }) => had.includes(revision) && !has.includes(revision),
          );
          await Promise.all(lost.map((one) => mark(one, how)));
        }
      };
    },
    async list({ namespace, chartName }, signal) {
      const listed = await listRevisions(namespace, undefined, signal);
      if (!listed.ok) return listed;
      const newest = newestOfEach(listed.value);
      const reads = await inParallel(newest, parallelReads, (one) => read(one, signal));
      const releases: StoredRelease[] = [];
      for (const one of reads) {
        if (!one.ok) return one;
        if (one.value && (chartName === undefined || one.value.chartName === chartName))
          releases.push(one.value);
      }
      return { ok: true, value: sortReleases(releases) };
    },
  };
}

function storedIn(namespace: string, release: StoredRelease): StoredRelease {
  const { namespace: named } = release;
  const isCopy = named !== '' && named !== namespace;
  return { ...release, namespace, ...(isCopy && { copiedFrom: named }) };
}

/** The object that stores a revision. */
function toObject({ name, namespace, revision }: RevisionName): RevisionObject {
  return { object: `${objectPrefix}${name}.v${revision}`, namespace, name, revision };
}

function toHistory(newest: StoredRelease, revisions: readonly StoredRevision[]): ReleaseHistory {
  return {
    newest,
    deployedRevision: revisions.find(({ status }) => status === 'deployed')?.revision,
    ranRevisions: marked(revisions, 'ran'),
    failedRevisions: marked(revisions, 'failed'),
    unwritableRevisions: marked(revisions, 'unwritable'),
    halfwayRevisions: marked(revisions, 'halfway'),
    ...(marked(revisions.slice(0, 1), 'untouched').length > 0 && { isUntouched: true }),
    revisions: revisions.map(({ revision, status }) => ({ revision, status })),
  };
}
