import { paths } from '../cluster/api/paths.ts';
import {
  allWorkloadsOf,
  isKeptByHelm,
  type ManifestObject,
  resourcePolicyAnnotation,
} from '../cluster/objects/manifest.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { Api, ApiResult, ReadApi, Release } from '../cluster/types.ts';
import { keepClaimsOf } from '../release/record/stored-manifest.ts';
import type { ReleaseWriter } from '../release/types.ts';
import { type Poller, poll } from './poll.ts';

/**
 * Makes `helm upgrade` keep PVCs that the new manifest no longer has. For this, helm reads the
 * annotation of the live object (pkg/kube/client.go, Update, in helm 3 and 4).
 */
export async function keepOnUpgrade(
  api: Api,
  namespace: string,
  claims: readonly string[],
  signal?: AbortSignal,
): Promise<ApiResult<void>> {
  const body = { metadata: { annotations: { [resourcePolicyAnnotation]: 'keep' } } };
  const answers = await Promise.all(
    claims.map((name) => api.patch(`${paths.claims(namespace)}/${name}`, body, anyObject, signal)),
  );
  return answers.find((answer) => !answer.ok) ?? success;
}

const success: ApiResult<void> = { ok: true, value: undefined };

/**
 * Makes `helm uninstall` keep PVCs that the chart did not protect (upstream 0.1.0). helm decides by
 * the manifest that it stored with the newest revision, so the annotation must be there; the live
 * PVC gets it as well, for people who look at it. An upgrade could store it, but it needs the old
 * chart and fails on a pending or half-removed release. Changing the record always works, and we
 * read it back before anything is deleted.
 * @returns a failure if the record cannot be read, changed or understood; then nothing may be
 *   uninstalled
 */
export async function keepOnUninstall(
  { api, releases }: Pick<ReleaseWriter, 'api' | 'releases'>,
  release: Release,
  claims: readonly string[],
  signal?: AbortSignal,
): Promise<ApiResult<void>> {
  const annotated = await keepOnUpgrade(api, release.namespace, claims, signal);
  if (!annotated.ok) return annotated;
  const changed = await releases.change(release, { manifest: keepClaimsOf(claims) });
  if (!changed.ok) return changed;
  const reread = await releases.revision(release, signal);
  if (!reread.ok) return reread;
  const stored = reread.value?.manifest.objects ?? [];
  return claims.every((name) => isProtected(stored, name)) ? success : notUnderstood;
}

const notUnderstood: ApiResult<never> = {
  ok: false,
  failure: { kind: 'other', message: 'helm’s record does not show that helm keeps them' },
};

function isProtected(objects: readonly ManifestObject[], claim: string): boolean {
  const stored = objects.filter(
    ({ kind, metadata }) => kind === 'PersistentVolumeClaim' && metadata.name === claim,
  );
  return stored.length > 0 && stored.every(({ metadata }) => isKeptByHelm(metadata.annotations));
}

/** How long the StatefulSet controller may take to release its PVCs. */
const orphanSeconds = 15;

/** Makes a StatefulSet leave its PVCs behind when it is deleted. */
export const retainPatch = {
  spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
};

/**
 * Keeps PVCs that the StatefulSet's retention policy would delete
 * (persistentVolumeClaimRetentionPolicy.whenDeleted: Delete): sets the policy to Retain, and waits
 * until the controller has removed the owner references.
 */
export async function keepWithStatefulSet(
  deps: Poller & { readonly api: Api },
  namespace: string,
  manifest: readonly ManifestObject[],
): Promise<ApiResult<void>> {
  for (const { kind, name } of allWorkloadsOf(manifest)) {
    if (kind !== 'StatefulSet') continue;
    const patched = await deps.api.patch(
      `${paths.statefulSets(namespace)}/${name}`,
      retainPatch,
      anyObject,
    );
    if (!patched.ok && patched.failure.kind !== 'not-found') return patched;
    const freed = await untilUnowned(deps, namespace, name);
    if (!freed.ok) return freed;
  }
  return success;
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
