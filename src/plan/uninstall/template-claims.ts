// Kubernetes leaves the PVCs of a StatefulSet's claim templates behind, unless the StatefulSet owns them.

import { paths } from '../../cluster/api/paths.ts';
import { nameInSentence, namespaceOf, otherNamespaceOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { persistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { ordinalOf } from '../../cluster/objects/stateful-set-claims.ts';
import { workload } from '../../cluster/objects/workloads.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { type ReleaseClaim, readVolumes, toReleaseClaim } from '../../release/volumes/claims.ts';
import { type Holder, holderKindOf } from '../../release/volumes/holders.ts';

/** Returns the StatefulSets with claim templates among these objects, each with its live PVCs. */
export async function readTemplateClaims(
  api: ReadApi,
  releaseNamespace: string,
  objects: readonly ManifestObject[],
  signal: AbortSignal,
): Promise<Holder[]> {
  const sets: Holder[] = [];
  for (const object of objects) {
    if (object.kind !== 'StatefulSet' || holderKindOf(object) !== 'workload') continue;
    const { volumeClaimTemplates, selector, replicas } = readFields(workload, object).spec;
    if (!volumeClaimTemplates?.length) continue;

    const path = paths.claims(namespaceOf(object, releaseNamespace));
    const read = await api.list(path, persistentVolumeClaim, signal);
    const selected = Object.entries(selector?.matchLabels ?? {});
    const claims = (read.ok ? read.value : []).filter(({ metadata }) =>
      volumeClaimTemplates.some((template) => {
        const ordinal = ordinalOf(metadata.name, template.metadata.name, object.metadata.name);
        if (ordinal === undefined || metadata.deletionTimestamp) return false;
        // If no pod mounts the PVC, only its labels show that this StatefulSet has made it.
        const isLabelled = selected.every(([key, value]) => metadata.labels[key] === value);
        return ordinal < (replicas ?? 1) || isLabelled;
      }),
    );
    sets.push({ object, claims, isUnsure: !read.ok });
  }
  return sets;
}

/** Lists the PVCs of these StatefulSets as kept, unless they are known to belong to the release. */
export async function withTemplateClaims(
  api: ReadApi,
  releaseNamespace: string,
  known: readonly ReleaseClaim[],
  sets: readonly Holder[],
  signal: AbortSignal,
): Promise<ReleaseClaim[]> {
  const entries = new Map(known.map((entry) => [entry.uid, entry]));
  for (const { object, claims } of sets) {
    const names = claims.flatMap(({ spec }) => spec.volumeName || []);
    const volumes = await readVolumes(api, names, signal);
    const namespace = otherNamespaceOf(object, releaseNamespace);
    const origin = `left by ${nameInSentence(object, releaseNamespace)}`;
    const fate = `kept even with --delete-data, ${origin}`;

    for (const claim of claims) {
      const found = toReleaseClaim(claim, { owner: 'user', origin }, { volumes });
      const entry = entries.get(found.uid) ?? { ...found, ...(namespace && { namespace }) };
      if (entry.owner === 'user')
        entries.set(entry.uid, { ...entry, onKeep: fate, onDelete: fate });
    }
  }
  return [...entries.values()];
}

/** Returns the uids of the PVCs of these StatefulSets that the values name, directly or through a template. */
export function findNamedClaims(
  { values, manifest, hooks }: Release,
  sets: readonly Holder[],
): string[] {
  const texts = JSON.stringify([values, manifest.objects, hooks]);
  return sets
    .flatMap(({ claims }) => claims)
    .flatMap(({ metadata: { name, uid = '' } }) => (texts.includes(`"${name}"`) ? uid : []));
}
