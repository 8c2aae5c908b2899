import {
  discoverResources,
  type KindReference,
  kindKey,
  resourcePath,
} from '../../cluster/api/resources.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { idOf } from '../../cluster/objects/identity.ts';
import { foreignClaimNames, type ManifestObject } from '../../cluster/objects/manifest.ts';
import { anyObject, type Metadata } from '../../cluster/objects/objects.ts';
import { belongsTo } from '../../cluster/objects/owner.ts';
import { releaseLabel } from '../../cluster/objects/xerv-workloads.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { ReleaseName } from '../target.ts';
import { isInstalled } from './release-state.ts';
import type { TargetState } from './target-state.ts';

/** The kinds that give the API an address. */
const addressKinds = [
  { apiVersion: 'v1', kind: 'Service' },
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
  { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute' },
  { apiVersion: 'networking.istio.io/v1', kind: 'VirtualService' },
];
const claimKind = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' };

type ListedObject = ManifestObject & { readonly metadata: Metadata };

/** The objects of a namespace, whoever owns them, and the kinds that could not be listed. */
export interface Listed extends Pick<CurrentObjects, 'isListingDenied'> {
  readonly objects: readonly ListedObject[];
  readonly unlisted: readonly string[];
}

interface Unlisted {
  readonly kind: string;
  readonly isDenied?: boolean;
}

/** Lists Services, routes and PVCs in parallel. It selects no label, because `extraObjects` have none. */
export async function listNamespace(
  api: ReadApi,
  namespace: string,
  signal?: AbortSignal,
): Promise<Listed> {
  const list = async (reference: KindReference): Promise<ListedObject[] | Unlisted> => {
    const { kind } = reference;
    const { found, failed } = await discoverResources(api, [reference], signal);
    const resource = found.get(kindKey(reference));
    if (!resource) return failed.length > 0 ? { kind } : [];
    const read = await api.list(
      resourcePath(reference.apiVersion, resource, namespace),
      anyObject,
      signal,
    );
    if (!read.ok) return { kind, isDenied: read.failure.kind === 'forbidden' };
    return read.value.map((object) => ({ ...object, ...reference }));
  };
  const lists = await Promise.all([...addressKinds, claimKind].map(list));
  const unlisted = lists.flatMap((one) =>
    Array.isArray(one) || one.kind === claimKind.kind ? [] : one,
  );
  return {
    objects: lists.filter((one) => Array.isArray(one)).flat(),
    unlisted: unlisted.map(({ kind }) => kind),
    isListingDenied: unlisted.length > 0 && unlisted.every(({ isDenied }) => isDenied),
  };
}

/** Says what runs, with or without helm's record. */
export function findRunning(
  target: ReleaseName,
  state: Pick<TargetState, 'workloads'>,
  recorded: readonly ManifestObject[],
  { objects, ...gaps }: Listed,
): CurrentObjects {
  const workloads = state.workloads.ok ? state.workloads.value : [];
  // Argo CD may have replaced this label on every object.
  const label = workloads[0]?.metadata.labels[releaseLabel];
  const mounted = foreignClaimNames(workloads);
  const own = objects
    .filter(({ metadata }) => belongsTo(target, metadata, label) && !metadata.deletionTimestamp)
    .filter(({ kind, metadata }) => kind !== claimKind.kind || mounted.includes(metadata.name));
  const releaseNamespace = target.namespace;
  const running = new Map(
    [...recorded, ...workloads, ...own].map((one) => [idOf(one, releaseNamespace), one]),
  );
  const foreign = objects.filter(
    (one) => one.kind !== claimKind.kind && !running.has(idOf(one, releaseNamespace)),
  );
  return { releaseNamespace, running: [...running.values()], recorded, foreign, ...gaps };
}

/** Finds the objects that run for a release, for a caller that has not listed the namespace yet. */
export async function readRunning(
  api: ReadApi,
  target: ReleaseName,
  state: Pick<TargetState, 'workloads' | 'history'>,
  signal?: AbortSignal,
  recorded = isInstalled(state.history) ? state.history.newest.manifest.objects : [],
): Promise<CurrentObjects> {
  return findRunning(
    target,
    state,
    recorded,
    await listNamespace(shareReads(api), target.namespace, signal),
  );
}
