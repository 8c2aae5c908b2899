import { idOf, inNamespace } from '../../cluster/objects/identity.ts';
import { workloadsElsewhere } from '../../cluster/objects/manifest.ts';
import { claimNames } from '../../cluster/objects/stateful-set-claims.ts';
import type { PlannedData } from '../../release/preview.ts';
import { asWorkload } from './disruption.ts';
import { type ObjectsInput, objectAfter } from './objects.ts';

/** Finds the PVCs that a StatefulSet in another namespace deletes when the change removes some of its replicas. */
export function findDeletedElsewhere(input: ObjectsInput): PlannedData[] {
  return workloadsElsewhere(input.wanted).flatMap((object) => {
    const id = idOf(object, input.namespace);
    const live = input.live.get(id);
    const before = live?.state === 'present' ? asWorkload(live.object)?.spec : undefined;
    const after = asWorkload(objectAfter(id, input))?.spec;
    if (!before || after?.persistentVolumeClaimRetentionPolicy?.whenScaled !== 'Delete') return [];

    const { name, namespace } = object.metadata;
    return (before.volumeClaimTemplates ?? []).flatMap(({ metadata, spec }) =>
      claimNames(metadata.name, name, before.replicas ?? 1)
        .slice(after.replicas ?? 1)
        .map(
          (claim): PlannedData => ({
            claim: inNamespace(claim, namespace),
            size: String(spec.resources.requests.storage ?? ''),
            fate: 'deleted',
            message: "deleted by the StatefulSet's retention policy",
          }),
        ),
    );
  });
}
