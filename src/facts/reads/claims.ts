import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import {
  type PersistentVolume,
  persistentVolume,
  persistentVolumeClaim,
} from '../../cluster/objects/objects.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import { defineRead, unwrap, type ValueOf } from '../reads.ts';
import type { VolumeTopology } from '../scheduling/place.ts';
import { names } from './common-schemas.ts';
import { hostKey, nodeLabelsOfTerms, valuesOfTerms, zoneKey } from './topology-terms.ts';

/** The PVCs of the release: those with our labels, or with a name that our pods mount. */
const schema = z.array(
  z.strictObject({
    name: z.string(),
    phase: z.string(),
    storageClass: z.string(),
    /** Such as 10Gi. */
    size: z.string(),
    accessModes: names,
    /** Zones of its volume; empty for any zone, null if unknown. */
    zones: z.nullable(names),
    /**
     * Nodes of its volume, by the label kubernetes.io/hostname; empty for any node, null if
     * unknown.
     */
    hosts: z.nullable(names),
    /** Nodes of its volume, by the labels of its driver. */
    labels: z.optional(z.record(z.string(), names)),
  }),
);

type Volume = Pick<PersistentVolume, 'metadata' | 'spec'>;

export const claims = defineRead({
  name: 'claims',
  words: 'the PVCs',
  schema,
  async find({ api, subject }) {
    const labels = Object.entries(subject.selector);
    const ours = unwrap(
      await api.list(paths.claims(subject.namespace), persistentVolumeClaim),
    ).filter(
      ({ metadata }) =>
        subject.pvcNames.includes(metadata.name) ||
        (labels.length > 0 && labels.every(([key, value]) => metadata.labels[key] === value)),
    );
    return Promise.all(
      ours.map(async ({ metadata, spec, status }) => ({
        name: metadata.name,
        phase: status.phase,
        storageClass: spec.storageClassName ?? '',
        size: String(spec.resources.requests.storage ?? ''),
        accessModes: spec.accessModes,
        ...(spec.volumeName
          ? topologyOf(await readVolume(api, spec.volumeName))
          : { zones: [], hosts: [] }),
      })),
    );
  },
});

/** Where the volume of each PVC can be used. What could not be read counts as anywhere. */
export const placesByClaim = (found: ValueOf<typeof claims> = []): Map<string, VolumeTopology> =>
  new Map(
    found.map(({ name, zones, hosts, labels }) => [
      name,
      { zones: zones ?? [], hosts: hosts ?? [], ...(labels && { labels }) },
    ]),
  );

const readVolume = (api: ReadApi, name: string) => api.get(paths.volume(name), persistentVolume);

/** Null if the user may not read the volume. */
function topologyOf(volume: ApiResult<Volume>) {
  return volume.ok ? volumeTopologies(volume.value) : { zones: null, hosts: null };
}

/** Where the volume can be used. */
export function volumeTopologies(volume: Volume) {
  const labels = nodeLabelsOfTerms(termsOf(volume));
  return {
    zones: volumeZones(volume),
    hosts: volumeHosts(volume),
    ...(Object.keys(labels).length > 0 && { labels }),
  };
}

/** Zones that can use the volume; empty for any zone. */
export function volumeZones(volume: Volume): string[] {
  const terms = termsOf(volume);
  if (terms.length > 0) return valuesOfTerms(terms, zoneKey);
  const { labels } = volume.metadata;
  const label =
    labels['topology.kubernetes.io/zone'] ?? labels['failure-domain.beta.kubernetes.io/zone'];
  // A regional volume lists its zones: `zone-a__zone-b`.
  return label ? label.split('__') : [];
}

/** Nodes that can use the volume; empty for any node. */
const volumeHosts = (volume: Volume): string[] => valuesOfTerms(termsOf(volume), hostKey);

/** The node labels that the volume needs: alternatives, each with all of its labels. */
export const termsOf = ({ spec }: Volume) =>
  (spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).map(({ matchExpressions }) =>
    matchExpressions.filter(({ operator }) => operator === 'In'),
  );
