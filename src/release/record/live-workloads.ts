import { byLabels, collectionOf } from '../../cluster/api/paths.ts';
import { fieldManager, isController } from '../../cluster/objects/field-managers.ts';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import { type ManagedField, type Workload, workload } from '../../cluster/objects/objects.ts';
import type { Unrecorded } from '../../cluster/objects/owner.ts';
import { chartLabel, isOfRelease } from '../../cluster/objects/xerv-workloads.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';
import type { ReleaseName } from '../target.ts';

/**
 * Lists the workloads of a release by the chart's labels, for `readTargetState`.
 * @returns a failure only if it finds no workload of XERV
 */
export async function findWorkloads(
  api: ReadApi,
  { namespace, release }: ReleaseName,
  signal?: AbortSignal,
): Promise<ApiResult<ManifestObject[]>> {
  const reads = await Promise.all(
    (['StatefulSet', 'Deployment'] as const).map(async (kind) => {
      const path = collectionOf(kind, namespace) + byLabels(chartLabel);
      return { kind, read: await api.list(path, workload, signal) };
    }),
  );
  const found = reads.flatMap(({ kind, read }) =>
    (read.ok ? read.value : [])
      .filter((one) => isOfRelease(one, release) && !one.metadata.deletionTimestamp)
      .map((one) => ({ ...one, apiVersion: 'apps/v1', kind })),
  );
  const [failure] = reads.flatMap(({ read }) => (read.ok ? [] : read.failure));
  return failure && workloadsOf(found).length === 0
    ? { ok: false, failure }
    : { ok: true, value: found };
}

const metadataOf = (workloads: readonly ManifestObject[]) =>
  workloadsOf(workloads).map(({ object }) => object.metadata);

/** Whether helm has installed or adopted one of these workloads. */
export const isFromHelm = (workloads: readonly ManifestObject[]): boolean =>
  metadataOf(workloads).some(({ annotations }) => helmAnnotations.release in annotations);

/** Says who has written the workloads of a release that has no record. */
export function asUnrecorded(
  workloads: readonly ManifestObject[],
  owner: Owner | undefined,
): Unrecorded {
  const metadata = metadataOf(workloads);
  const managedBy =
    owner?.name ?? (metadata.some(isAppliedByKubectl) ? 'kubectl apply' : undefined);
  const hasOtherWriter = metadata.some(({ managedFields }) => managedFields.some(isOtherWriter));
  const hasLostRecord = isFromHelm(workloads) && !managedBy && !hasOtherWriter;
  return { workloads, owner, managedBy, hasLostRecord };
}

function isAppliedByKubectl({ annotations, managedFields }: Workload['metadata']): boolean {
  return (
    'kubectl.kubernetes.io/last-applied-configuration' in annotations ||
    managedFields.some(({ manager, operation }) => manager === 'kubectl' && operation === 'Apply')
  );
}

/** Whether a person or a script has set a part of the workload's specification. */
function isOtherWriter({ manager = '', fieldsV1 = {} }: ManagedField): boolean {
  return (
    'f:spec' in fieldsV1 && !['helm', fieldManager].includes(manager) && !isController(manager)
  );
}
