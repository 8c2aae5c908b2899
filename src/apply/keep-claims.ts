import { locateObjects } from '../cluster/api/address.ts';
import { optional } from '../cluster/api/api-result.ts';
import { paths } from '../cluster/api/paths.ts';
import { idsOf, namespaceOf } from '../cluster/objects/identity.ts';
import type { ManifestObject } from '../cluster/objects/manifest.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { Api, ApiResult, ReadApi, Release } from '../cluster/types.ts';
import {
  keepAnnotations,
  keepObjects,
  keptByUninstall,
} from '../release/record/stored-manifest.ts';
import type { ReleaseWriter } from '../release/types.ts';
import type { Holder } from '../release/volumes/holders.ts';
import { ownFields } from './field-manager.ts';
import { type Poller, poll } from './poll.ts';

/**
 * Makes an upgrade or a rollback keep objects that the new manifest lacks. For this, helm reads the
 * annotation of the live object (pkg/kube/client.go, Update, in helm 3 and 4).
 */
export async function keepOnUpgrade(
  api: Api,
  namespace: string,
  objects: readonly ManifestObject[],
): Promise<ApiResult<void>> {
  const { located, failed } = await locateObjects(api, namespace, objects);
  const body = { metadata: { annotations: keepAnnotations } };
  const answers = await Promise.all(
    located.map(({ path }) => optional(api.patch(ownFields(path), body, anyObject))),
  );
  return failed[0] ?? answers.find((answer) => !answer.ok) ?? success;
}

const success: ApiResult<void> = { ok: true, value: undefined };

/**
 * Makes `helm uninstall` keep objects. helm decides by the manifest that it stored with the newest revision,
 * so the annotation must be there. The live object gets it, too, which tells a later install why it exists.
 * An upgrade could store it, but it needs the old chart and fails on a pending or half-removed release.
 * @returns a failure if the record cannot be changed, or does not show the change afterwards
 */
export async function keepOnUninstall(
  { api, releases }: Pick<ReleaseWriter, 'api' | 'releases'>,
  release: Release,
  objects: readonly ManifestObject[],
): Promise<ApiResult<void>> {
  const { namespace } = release;
  const ids = idsOf(objects, namespace);
  const annotated = await keepOnUpgrade(api, namespace, objects);
  if (!annotated.ok) return annotated;
  const changed = await releases.change(release, { manifest: keepObjects(ids, namespace) });
  if (!changed.ok) return changed;

  const reread = await releases.revision(release);
  if (!reread.ok) return reread;
  const kept = keptByUninstall(reread.value?.manifest.text ?? '', namespace);
  return [...ids].every((id) => kept.has(id)) ? success : notUnderstood;
}

const notUnderstood: ApiResult<never> = {
  ok: false,
  failure: { kind: 'other', message: 'helm’s record does not show that helm keeps them' },
};

/** How long the StatefulSet controller may take to release its PVCs. */
const orphanSeconds = 15;

/** Makes a StatefulSet leave its PVCs behind when it is deleted. */
export const retainPatch = {
  spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
};

/** Makes a workload leave its PVCs behind when helm deletes it. */
export async function detachClaims(
  deps: Poller & { readonly api: Api },
  releaseNamespace: string,
  { object, claims }: Holder,
): Promise<ApiResult<void>> {
  const { api } = deps;
  const { name } = object.metadata;
  const namespace = namespaceOf(object, releaseNamespace);
  const isStatefulSet = object.kind === 'StatefulSet';
  if (isStatefulSet) {
    const path = ownFields(`${paths.statefulSets(namespace)}/${name}`);
    const patched = await optional(api.patch(path, retainPatch, anyObject));
    if (!patched.ok) return patched;
    const freed = await untilUnowned(deps, namespace, name);
    if (freed.ok || freed.failure.kind !== 'timeout') return freed;
  }

  // The StatefulSet controller frees only the PVCs of its current pods, and other controllers free none.
  for (const { metadata } of claims) {
    const path = ownFields(`${paths.claims(namespace)}/${metadata.name}`);
    const others = metadata.ownerReferences.filter(
      (owner) => owner.kind !== object.kind || owner.name !== name,
    );
    // If the workload is not among the owners, any of them may lead to it.
    const ownerReferences = others.length < metadata.ownerReferences.length ? others : [];
    const freed = await optional(api.patch(path, { metadata: { ownerReferences } }, anyObject));
    if (!freed.ok) return freed;
  }
  return isStatefulSet ? untilUnowned(deps, namespace, name) : success;
}

/** Waits until no PVC has the StatefulSet as its owner. Kubernetes would delete such a PVC with its owner. */
export async function untilUnowned(
  deps: Poller & { readonly api: ReadApi },
  namespace: string,
  statefulSet: string,
): Promise<ApiResult<void>> {
  for await (const _ of poll(deps, { pauseMilliseconds: 300, limit: orphanSeconds })) {
    const claims = await deps.api.listMetadata(paths.claims(namespace));
    if (!claims.ok) return claims;
    const isOwned = claims.value.some(({ ownerReferences }) =>
      ownerReferences?.some(({ kind, name }) => kind === 'StatefulSet' && name === statefulSet),
    );
    if (!isOwned) return success;
  }
  return {
    ok: false,
    failure: { kind: 'timeout', message: 'the StatefulSet’s controller still holds the PVCs' },
  };
}
