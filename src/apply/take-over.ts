import { locateObjects } from '../cluster/api/address.ts';
import { optional } from '../cluster/api/api-result.ts';
import { withHelmMetadata } from '../cluster/objects/as-helm.ts';
import { helmAnnotations } from '../cluster/objects/helm-fields.ts';
import { isPartOfRelease, type ManifestObject } from '../cluster/objects/manifest.ts';
import { anyObject, managedObject } from '../cluster/objects/objects.ts';
import { mayTakeOver, type Taker } from '../cluster/objects/owner.ts';
import { giveToHelm } from '../cluster/objects/taken-fields.ts';
import type { Api, ApiResult } from '../cluster/types.ts';

/**
 * Makes objects that no helm release manages part of this release. Sets helm's labels and
 * annotations, and makes helm the owner of the fields that kubectl set; otherwise helm 4 would
 * report a conflict for each field.
 */
export async function takeOver(
  api: Api,
  taker: Taker,
  objects: readonly ManifestObject[],
): Promise<ApiResult<void>> {
  const { namespace, release } = taker;
  const { located } = await locateObjects(api, namespace, objects);
  for (const { path } of located) {
    const found = await optional(api.get(path, managedObject));
    if (!found.ok) return found;
    if (!found.value || !mayTakeOver(found.value.metadata, taker)) continue;
    const body = {
      metadata: {
        resourceVersion: found.value.metadata.resourceVersion,
        labels: { 'app.kubernetes.io/managed-by': 'Helm' },
        annotations: {
          [helmAnnotations.release]: release,
          [helmAnnotations.namespace]: namespace,
        },
        managedFields: giveToHelm(found.value.metadata.managedFields),
      },
    };
    const patched = await api.patch(`${path}?fieldManager=helm`, body, anyObject);
    if (!patched.ok) return patched;
  }
  return { ok: true, value: undefined };
}

/**
 * Applies the objects as helm 4 would. helm 3 removes a field only if its record has it, so after a
 * take-over it would leave an old sidecar or volume in the pods.
 */
export async function applyAsHelm(
  api: Api,
  target: Taker,
  objects: readonly ManifestObject[],
): Promise<ApiResult<void>> {
  const { located } = await locateObjects(api, target.namespace, objects.filter(isPartOfRelease));
  for (const { object, resource, path } of located) {
    const sent = withHelmMetadata(object, target, resource.namespaced);
    const applied = await api.apply(`${path}?fieldManager=helm&force=true`, sent);
    if (!applied.ok) return applied;
  }
  return { ok: true, value: undefined };
}
