import * as z from 'zod/mini';
import type { ReleaseObject } from '../../apply/hand-over.ts';
import type { Problem } from '../../base/errors.ts';
import { findAddress } from '../../cluster/api/address.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { labelQuery } from '../../cluster/api/paths.ts';
import { readKind } from '../../cluster/api/read-kind.ts';
import { type KindReference, resourcePath } from '../../cluster/api/resources.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { chartKinds, mayLieElsewhere } from '../../cluster/objects/chart-kinds.ts';
import { isPartOfRelease, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { managedObject } from '../../cluster/objects/objects.ts';
import { belongsTo } from '../../cluster/objects/owner.ts';
import { managedMetadata } from '../../cluster/objects/parts.ts';
import { releaseLabel } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiFailure } from '../../cluster/types.ts';
import type { Session } from '../session.ts';

type Reader = Pick<Session, 'api' | 'access' | 'target'>;
type Metadata = ReleaseObject['metadata'];

export interface Found {
  readonly objects: readonly ReleaseObject[];
  /** The objects that are known to belong to the release, but cannot be read. */
  readonly problems: readonly Problem[];
  /** The kinds that cannot be listed in the release's namespace. */
  readonly unlisted: readonly string[];
  /** The kinds that cannot be listed in other namespaces. */
  readonly unlistedElsewhere: readonly string[];
  /** The kinds of object that hold records of the release, whatever HELM_DRIVER says. */
  readonly recordKinds: readonly string[];
}

/**
 * Finds the live objects of a release. The search by labels and annotations also runs beside helm's
 * record, which lacks a kept volume and whatever the tool has removed from it.
 * @param known the workloads, and the objects in helm's record
 * @param hasRecord whether `known` names the objects in other namespaces
 */
export async function findObjects(
  reader: Reader,
  known: readonly ManifestObject[],
  hasRecord: boolean,
  signal: AbortSignal,
): Promise<Found> {
  const { target } = reader;
  const search = (kinds: readonly KindReference[], namespace?: string) =>
    Promise.all(kinds.map((kind) => listKind(reader, kind, namespace, signal)));
  const [named, here, elsewhere] = await Promise.all([
    Promise.all(known.filter(isPartOfRelease).map((one) => readObject(reader, one, signal))),
    search(chartKinds, target.namespace),
    search(hasRecord ? [] : chartKinds.filter(mayLieElsewhere)),
  ]);
  const listed = [...here, ...elsewhere].flatMap(({ objects }) => objects);
  const objects = [
    ...named.flatMap(({ object }) => object ?? []),
    ...listed.filter(({ metadata }) => belongsTo(target, metadata)),
  ].filter(({ metadata }) => !metadata.deletionTimestamp);
  const failedIn = (lists: typeof here) => lists.flatMap(({ failed }) => failed ?? []);
  const records = listed.filter(
    ({ metadata: { labels } }) => labels.owner === 'helm' && labels.name === target.release,
  );
  return {
    objects: [...new Map(objects.map((object) => [object.metadata.uid, object])).values()],
    problems: named.flatMap(({ problem }) => problem ?? []),
    unlisted: failedIn(here),
    unlistedElsewhere: failedIn(elsewhere).filter((kind) => !failedIn(here).includes(kind)),
    recordKinds: [...new Set(records.map(({ kind }) => kind))],
  };
}

async function readObject(
  { api, access, target }: Reader,
  object: ManifestObject,
  signal: AbortSignal,
): Promise<{ readonly object?: ReleaseObject; readonly problem?: Problem }> {
  const { kind } = object;
  const { name } = object.metadata;
  const unread = (failure: ApiFailure) => ({
    problem: describeApiFailure(failure, { doing: `read ${kind} ${name}`, access }),
  });
  const address = await findAddress(api, target.namespace, object, signal);
  if (address.state === 'not-served') return {};
  if (address.state === 'unknown') return unread(address.failure);
  const { path } = address;
  const read = await optional(api.get(path, managedObject, signal));
  if (!read.ok) return unread(read.failure);
  return read.value
    ? { object: { apiVersion: object.apiVersion, kind, path, metadata: read.value.metadata } }
    : {};
}

/**
 * Lists all objects of a namespace, because `extraObjects` have none of the chart's labels.
 * @param namespace undefined for the objects with the release's label in all namespaces
 */
async function listKind(
  { api, target }: Reader,
  reference: KindReference,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<{ readonly objects: readonly ReleaseObject[]; readonly failed?: string }> {
  const { kind } = reference;
  const served = await readKind(api, reference, signal);
  if (served.state === 'not-served') return { objects: [] };
  if (served.state === 'unknown') return { objects: [], failed: kind };
  const { apiVersion, resource } = served;
  const collection =
    namespace === undefined
      ? resourcePath(apiVersion, { ...resource, namespaced: false }, '') +
        labelQuery({ [releaseLabel]: target.release })
      : resourcePath(apiVersion, resource, namespace);
  const read = await api.listMetadata(collection, signal);
  const all = read.ok ? z.safeParse(z.array(managedMetadata), read.value).data : undefined;
  if (!all) return { objects: [], failed: kind };
  const pathOf = ({ namespace = '', name }: Metadata) =>
    resourcePath(apiVersion, resource, namespace, name);
  return {
    objects: all.map((metadata) => ({ apiVersion, kind, path: pathOf(metadata), metadata })),
  };
}
