import type { Problem } from '../../base/errors.ts';
import { slowClusterSeconds } from '../../base/time-limit.ts';
import { mayHaveHappened, optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { describeFinalizers } from '../../cluster/objects/finalizers.ts';
import {
  type PersistentVolumeClaim,
  persistentVolumeClaim,
  pod,
} from '../../cluster/objects/objects.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../../cluster/types.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { findWorkloads } from '../../release/record/live-workloads.ts';
import { claimsOfPod } from '../../release/rollout/pod-state.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { nameClaim, type ReleaseClaim } from '../../release/volumes/claims.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { Poller } from '../poll.ts';
import { type DeletionLimits, startDeletionWait } from './deletion-wait.ts';

/** The facts about a PVC that its deletion needs. */
export type DeletedClaim = Pick<ReleaseClaim, 'name' | 'namespace' | 'uid' | 'volume'>;

/** The result of deleting one PVC. It has a problem unless the PVC is gone. */
export interface Deletion {
  readonly claim: DeletedClaim;
  /** The fate is `unknown` if the cluster did not answer. */
  readonly fate: 'gone' | 'there' | 'unknown';
  readonly problem: Problem | undefined;
}

type Deleter = Poller & Pick<ReleaseWriter, 'api'>;

/** How long the deletion of PVCs and their holders may take. */
export const erasureLimits = (timeoutSeconds: number | undefined): DeletionLimits => ({
  seconds: timeoutSeconds ?? 60,
  slowSeconds: timeoutSeconds ?? slowClusterSeconds,
});

export const areAllGone = (deletions: readonly Deletion[]): boolean =>
  deletions.every(({ fate }) => fate === 'gone');

/** A PVC with the answer to its latest read. */
interface ReadClaim {
  readonly claim: DeletedClaim;
  readonly read: ApiResult<PersistentVolumeClaim | undefined>;
}

/**
 * Deletes PVCs by name and uid, so a new PVC of the same name stays, and waits until they are gone:
 * Kubernetes keeps a PVC until no pod mounts it.
 */
export async function* deleteClaims(
  deps: Deleter,
  target: Target,
  claims: readonly DeletedClaim[],
  timeoutSeconds?: number,
  signal?: AbortSignal,
): AsyncGenerator<ReleaseEvent, Deletion[]> {
  const { api } = deps;
  const settled = await Promise.all(claims.map((claim) => requestDeletion(api, target, claim)));

  let awaited = claims.filter((_, index) => !settled[index]);
  let remaining: readonly ReadClaim[] = [];
  const wait = startDeletionWait(deps, erasureLimits(timeoutSeconds), signal);
  for await (const _ of wait.rounds) {
    const reads = await Promise.all(awaited.map((claim) => readClaim(api, target, claim)));
    remaining = reads.filter((one) => !isGone(one));
    awaited = remaining.map(({ claim }) => claim);
    if (awaited.length === 0) break;
    if (wait.isLate()) yield* wait.extendFor(await nameSlowClaims(api, target, remaining));
  }

  return Promise.all(
    claims.map((claim, index) => {
      const left = remaining.find((one) => one.claim === claim);
      return left ? explainRemaining(api, target, left) : (settled[index] ?? gone(claim));
    }),
  );
}

const homeOf = (claim: DeletedClaim, target: Target): Target => ({
  ...target,
  namespace: claim.namespace ?? target.namespace,
});

const pathOf = (claim: DeletedClaim, target: Target): string =>
  `${paths.claims(homeOf(claim, target).namespace)}/${claim.name}`;

async function readClaim(api: ReadApi, target: Target, claim: DeletedClaim): Promise<ReadClaim> {
  return { claim, read: await optional(api.get(pathOf(claim, target), persistentVolumeClaim)) };
}

/** @returns the result if there is nothing to wait for */
async function requestDeletion(
  api: ReleaseWriter['api'],
  target: Target,
  claim: DeletedClaim,
): Promise<Deletion | undefined> {
  const response = await api.delete(pathOf(claim, target), {
    uid: claim.uid,
    checkAfterWait: (reader, limit) => checkStillRemoved(reader, target, limit),
  });
  if (response.ok) return undefined;
  // The request may have worked although its answer was lost.
  const wasDeleted =
    mayHaveHappened(response.failure) && isGone(await readClaim(api, target, claim));
  return wasDeleted ? gone(claim) : notDeleted(claim, response.failure);
}

/** Names the PVCs that only need time. No wait helps a PVC that another pod mounts. */
async function nameSlowClaims(
  api: ReadApi,
  target: Target,
  remaining: readonly ReadClaim[],
): Promise<string[]> {
  const names: string[] = [];
  for (const { claim, read } of remaining)
    if (read.ok && (await podsUsing(api, homeOf(claim, target), claim)).length === 0)
      names.push(`PVC ${nameClaim(claim)}`);
  return names;
}

async function explainRemaining(
  api: ReadApi,
  target: Target,
  { claim, read }: ReadClaim,
): Promise<Deletion> {
  const home = homeOf(claim, target);
  if (!read.ok)
    return { claim, fate: 'unknown', problem: unreadable(claim, home, read.failure.message) };
  const pods = await podsUsing(api, home, claim);
  const finalizers = read.value?.metadata.finalizers ?? [];
  return { claim, fate: 'there', problem: notDeletedProblem(claim, home, pods, finalizers) };
}

/** A new install takes over the same PVCs, so their uids do not reveal it. */
export async function checkStillRemoved(
  api: ReadApi,
  target: Target,
  signal?: AbortSignal,
): Promise<ApiResult<void>> {
  const read = await findWorkloads(api, target, signal);
  if (!read.ok) return read;
  if (read.value.length === 0) return { ok: true, value: undefined };
  const message = `Release ${target.release} was installed again in the meantime.`;
  return { ok: false, failure: { kind: 'invalid', message } };
}

function gone(claim: DeletedClaim): Deletion {
  return { claim, fate: 'gone', problem: undefined };
}

function notDeleted(claim: DeletedClaim, failure: ApiFailure): Deletion {
  const { kind, message } = failure;
  // A conflict means that the PVC of that name has another uid.
  if (kind === 'not-found' || kind === 'conflict') return gone(claim);
  const fate = mayHaveHappened(failure) ? 'unknown' : 'there';
  return { claim, fate, problem: deletionFailure(claim, message) };
}

function isGone({ claim, read }: ReadClaim): boolean {
  return read.ok && read.value?.metadata.uid !== claim.uid;
}

function deletionFailure(claim: DeletedClaim, why: string): Problem {
  return { message: `PVC ${nameClaim(claim)} could not be deleted.`, why };
}

function unreadable({ name }: DeletedClaim, target: Target, why: string): Problem {
  return {
    message: `PVC ${name} is marked for deletion; could not read whether it is gone.`,
    why,
    next: `To inspect it: ${kubectlCommand(target, 'get', 'pvc', name)}`,
  };
}

/** Returns the names of all pods that mount the PVC, of any release. */
async function podsUsing(
  api: ReadApi,
  { namespace }: Target,
  { name }: DeletedClaim,
): Promise<string[]> {
  const pods = await api.list(paths.pods(namespace), pod);
  if (!pods.ok) return [];
  return pods.value
    .filter((candidate) => claimsOfPod(candidate).includes(name))
    .map(({ metadata }) => metadata.name);
}

function notDeletedProblem(
  { name }: DeletedClaim,
  target: Target,
  pods: readonly string[],
  finalizers: readonly string[],
): Problem {
  const message = `PVC ${name} is marked for deletion but still there.`;
  const check = `To check: ${kubectlCommand(target, 'describe', 'pvc', name)}`;
  const others = finalizers.filter((finalizer) => finalizer !== 'kubernetes.io/pvc-protection');
  if (pods.length === 0 && others.length > 0)
    return { message, why: describeFinalizers(others), next: check };

  const users = pods.length > 0 ? ` ${pods.join(', ')} ${pods.length === 1 ? 'does' : 'do'}.` : '';
  return {
    message,
    why: `Kubernetes keeps it until no pod mounts it.${users}`,
    next: `It goes away when the last of them stops. ${check}`,
  };
}
