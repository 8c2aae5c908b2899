import { managedByUs } from '../base/labels.ts';
import { isSameText } from '../base/line-ends.ts';
import { labelQuery, paths } from '../cluster/api/paths.ts';
import { readSecret, secretText } from '../cluster/api/read-secret.ts';
import { isBusy, retry } from '../cluster/api/retry.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { ApiResult, ObjectMetadata, ReadApi } from '../cluster/types.ts';
import { fileAnnotations } from '../release/pipelines/own.ts';
import type { ReleaseName } from '../release/target.ts';
import { kedaParameters } from '../values/keda-access.ts';
import { pipelineSecretPath, pipelineSecretStem } from '../values/pipeline.ts';
import {
  connectionPaths,
  type GivenSecret,
  newSecretName,
  type PendingSecret,
  type PlannedSecret,
} from '../values/secrets.ts';
import { getNode, type Tree } from '../values/tree.ts';
import { reservationAnnotation } from './reserve-secrets.ts';
import type { Attempt } from './steps/step.ts';

/** Labels of the Secrets that this program creates. */
function secretLabels(release: string): Readonly<Record<string, string>> {
  return {
    [managedByUs.key]: managedByUs.value,
    'app.kubernetes.io/instance': release,
  };
}

/**
 * Names each pending Secret. If a Secret of ours has the same content, we use it again, so that the
 * guard for hotfixes sees a replaced URL or pipeline return. Otherwise the name is new: a changed
 * password then restarts the pods, and a rollback still finds the old Secret. The suffix is random,
 * because a hash would let anyone who can list names test guesses of the password.
 * @param running the user's values of the live release or, without a record, the Secrets of its workloads
 */
export async function planSecrets(
  api: ReadApi,
  target: ReleaseName,
  pending: readonly GivenSecret[],
  running: { readonly values?: Tree | undefined; readonly secrets?: readonly string[] },
  signal?: AbortSignal,
): Promise<PlannedSecret[]> {
  return Promise.all(
    pending.map(async (given) => {
      const [path, stem] =
        given.backend === 'pipeline'
          ? [pipelineSecretPath, pipelineSecretStem(given.pipeline)]
          : [connectionPaths(given.backend).existingSecret, given.backend];
      const liveName = getNode(running.values, path);
      const names = typeof liveName === 'string' && liveName ? [liveName] : (running.secrets ?? []);
      for (const name of names)
        if (await hasSameContent(api, target, name, given, signal))
          return { name, pending: given, exists: true };
      const earlier = running.values && (await findEarlier(api, target, stem, given, signal));
      const name = earlier ?? newSecretName(target.release, stem);
      return { name, pending: given, exists: earlier !== undefined };
    }),
  );
}

/** Returns the newest Secret of an earlier revision that holds what is pending. */
async function findEarlier(
  api: ReadApi,
  target: ReleaseName,
  stem: string,
  pending: PendingSecret,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const ours = await listOurSecrets(api, target, signal);
  const names = (ours.ok ? ours.value : [])
    .filter(
      ({ name, deletionTimestamp }) =>
        !deletionTimestamp && name.startsWith(`${target.release}-${stem}-`),
    )
    .toSorted((one, other) =>
      (other.creationTimestamp ?? '').localeCompare(one.creationTimestamp ?? ''),
    )
    .map(({ name }) => name);
  const areSame = await Promise.all(
    names.map((name) => hasSameContent(api, target, name, pending, signal)),
  );
  return names[areSame.indexOf(true)];
}

/** Whether the named Secret is ours, and holds exactly what is pending. */
export async function hasSameContent(
  api: ReadApi,
  { namespace, release }: ReleaseName,
  name: string,
  { key, material }: PendingSecret,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const found = await readSecret(api, namespace, name, signal);
  if (!found.ok || !isOurs(found.value.metadata, release)) return false;
  const stored = secretText(found.value.data[key]);
  return isSameText(stored, material.reveal());
}

export function isOurs({ labels }: Pick<ObjectMetadata, 'labels'>, release: string): boolean {
  return Object.entries(secretLabels(release)).every(([key, value]) => labels?.[key] === value);
}

/**
 * Creates a planned Secret and reserves it for this change. Its content is only in the request body.
 * A Secret with a random name never changes, so it is immutable. A Secret with a fixed name is mutable:
 * a node caches an immutable Secret even after its deletion, and would give new pods the old password.
 */
export async function createSecret(
  attempt: Attempt,
  { name, pending }: PlannedSecret,
): Promise<ApiResult<unknown>> {
  const { namespace, release } = attempt.change.target;
  const annotations = {
    ...(pending.backend === 'pipeline' && (await fileAnnotations(pending.pipeline.file))),
    ...reservationAnnotation(attempt),
  };
  const body = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace, labels: secretLabels(release), annotations },
    type: 'Opaque',
    immutable: !pending.isGenerated,
    stringData: contentOf(pending, namespace),
  };
  return retry(() => attempt.deps.api.post(paths.secrets(namespace), body, anyObject), isBusy);
}

/** The Secret of a URL also holds the URL's parts, because KEDA does not accept a URL. */
function contentOf({ backend, key, material, isGenerated }: PendingSecret, namespace: string) {
  if (isGenerated || backend === 'pipeline' || backend === 'api-key')
    return { [key]: material.reveal() };
  const url = material.reveal();
  return { ...kedaParameters(backend, url, namespace), [key]: url };
}

/** Lists the Secrets that this program created for a release, without their content. */
export function listOurSecrets(
  api: ReadApi,
  { namespace, release }: ReleaseName,
  signal?: AbortSignal,
): Promise<ApiResult<ObjectMetadata[]>> {
  const query = labelQuery(secretLabels(release));
  return api.listMetadata(`${paths.secrets(namespace)}${query}`, signal);
}
