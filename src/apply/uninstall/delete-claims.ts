import type { Problem } from '../../base/errors.ts';
import { mayHaveHappened, optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import {
  type PersistentVolumeClaim,
  persistentVolumeClaim,
  pod,
} from '../../cluster/objects/objects.ts';
import type { ApiFailure, ApiResult, ReadApi } from '../../cluster/types.ts';
import { findWorkloads } from '../../release/record/live-workloads.ts';
import { claimsOfPod } from '../../release/rollout/pod-state.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import type { ReleaseClaim } from '../../release/volumes/claims.ts';
import { nameClaim } from '../../release/volumes/claims.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { type Poller, poll } from '../poll.ts';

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

/** How long the deletion of PVCs may take. */
export const erasureSeconds = 60;
const pauseMilliseconds = 250;

/**
 * Deletes PVCs by name and uid, so a new PVC of the same name stays, and waits until they are gone:
 * Kubernetes keeps a PVC until no pod mounts it.
 */
export async function deleteClaims(
  deps: Deleter,
  target: Target,
  claims: readonly DeletedClaim[],
  timeoutSeconds = erasureSeconds,
  signal?: AbortSignal,
): Promise<Deletion[]> {
  return Promise.all(
    claims.map((claim) => deleteClaim(deps, target, claim, timeoutSeconds, signal)),
  );
}

async function deleteClaim(
  deps: Deleter,
  target: Target,
  claim: DeletedClaim,
  timeoutSeconds: number,
  signal?: AbortSignal,
): Promise<Deletion> {
  const { api } = deps;
  const home = { ...target, namespace: claim.namespace ?? target.namespace };
  const path = `${paths.claims(home.namespace)}/${claim.name}`;
  const readClaim = () => optional(api.get(path, persistentVolumeClaim));
  const response = await api.delete(path, {
    uid: claim.uid,
    checkAfterWait: (reader, limit) => checkStillRemoved(reader, target, limit),
  });
  if (!response.ok) {
    // The request may have worked although its answer was lost.
    const wasDeleted = mayHaveHappened(response.failure) && isGone(await readClaim(), claim);
    return wasDeleted ? gone(claim) : notDeleted(claim, response.failure);
  }
  let failure: ApiFailure | undefined;
  for await (const _ of poll(deps, { pauseMilliseconds, limit: timeoutSeconds, signal })) {
    const read = await readClaim();
    if (isGone(read, claim)) return gone(claim);
    failure = read.ok ? undefined : read.failure;
  }
  if (failure) return { claim, fate: 'unknown', problem: unreadable(claim, home, failure.message) };
  const pods = await podsUsing(api, home, claim);
  return { claim, fate: 'there', problem: notDeletedProblem(claim, home, pods) };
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

function isGone(
  read: ApiResult<PersistentVolumeClaim | undefined>,
  { uid }: DeletedClaim,
): boolean {
  return read.ok && read.value?.metadata.uid !== uid;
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
  api: ReleaseWriter['api'],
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
): Problem {
  const users = pods.length > 0 ? ` ${pods.join(', ')} ${pods.length === 1 ? 'does' : 'do'}.` : '';
  return {
    message: `PVC ${name} is marked for deletion but still there.`,
    why: `Kubernetes keeps it until no pod mounts it.${users}`,
    next: `It goes away when the last of them stops. To check: ${kubectlCommand(target, 'describe', 'pvc', name)}`,
  };
}
