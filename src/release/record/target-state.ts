import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { paths } from '../../cluster/api/paths.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { withNewProject } from '../../cluster/failures/new-project.ts';
import { asFluxRecord, copiedFrom } from '../../cluster/helm/storage/misplaced-record.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { type Owner, ownerOf } from '../../cluster/objects/object-owner.ts';
import { namespaceObject } from '../../cluster/objects/objects.ts';
import type { Unrecorded } from '../../cluster/objects/owner.ts';
import type { ApiFailure, ApiResult, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import { type NamespaceState, useContextNamespace } from '../../facts/check-input.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import type { ReleaseReader } from '../types.ts';
import { type ReleaseClaim, readReleaseClaims } from '../volumes/claims.ts';
import { asUnrecorded, findWorkloads, isFromHelm } from './live-workloads.ts';
import { copiedProblem, fluxRecordProblem } from './record-elsewhere.ts';
import { isInstalled } from './release-state.ts';

/** What is at a target: in its namespace, under its release's name. */
export interface TargetState {
  /**
   * - `nothing`: no release and no XERV. An uninstall may have left `keptData`.
   * - `release`: a helm release, of any chart and in any status.
   * - `unrecorded`: XERV runs, and helm has no record of it here.
   * - `flux-record`: only the record that Flux keeps of a release in another namespace.
   * - `copy`: a record that was copied from another namespace.
   * - `unreadable`: the cluster does not answer, or helm's record cannot be read.
   */
  readonly kind: 'nothing' | 'release' | 'unrecorded' | 'flux-record' | 'copy' | 'unreadable';
  readonly namespace: NamespaceState;
  /** helm's record of the release, also after `helm uninstall --keep-history`. */
  readonly history: ReleaseHistory | undefined;
  /** The release's live workloads that are not being deleted, including that of a bundled server. */
  readonly workloads: ApiResult<readonly ManifestObject[]>;
  /** The tool that manages the release, such as Flux. */
  readonly owner?: Owner | undefined;
  readonly unrecorded?: Unrecorded | undefined;
  /** Set in both namespaces if a HelmRelease keeps the record in another namespace than XERV's. */
  readonly flux?: { readonly runsIn: string; readonly recordIn: string | undefined } | undefined;
  /** The copied record. It is not part of `history`, since helm must not use it. */
  readonly copy?: StoredRelease;
  /** The PVCs that an earlier release of this name has left. */
  readonly keptData?: ApiResult<readonly ReleaseClaim[]>;
  /** Why the cluster or helm's record cannot be read or used. */
  readonly problems: readonly Problem[];
  /** The failure behind the problem, if helm's record could not be read. */
  readonly unread?: ApiFailure | undefined;
  /** Set if the cluster is unreachable, so that every request would fail. */
  readonly cut?: ApiFailure;
}

export type TargetReader = Pick<ReleaseReader, 'api' | 'releases' | 'access' | 'contextNamespace'>;

/** Finds out what is at the target. Every command and the wizard start with this. */
export async function readTargetState(
  deps: TargetReader,
  target: CommandTarget,
  signal?: AbortSignal,
): Promise<TargetState> {
  const { api, releases } = deps;
  const [namespace, record, listed] = await Promise.all([
    api.get(paths.namespace(target.namespace), namespaceObject, signal),
    releases.history({ namespace: target.namespace, name: target.release }, signal),
    findWorkloads(api, target, signal),
  ]);
  const failures = [namespace, record].flatMap((result) => (result.ok ? [] : [result.failure]));
  const cut = failures.find(isConnectionFailure);
  const phase = cut ? 'unknown' : phaseOf(namespace);
  const workloads: TargetState['workloads'] = phase === 'absent' ? { ok: true, value: [] } : listed;
  const unread = record.ok ? undefined : record.failure;
  const seen = { namespace: phase, history: undefined, workloads, unread };
  if (cut) return { ...cutState(deps, target, cut), ...seen };

  const live = workloads.ok ? workloads.value : [];
  const history = record.ok ? record.value : undefined;
  const misplaced = history && describeMisplaced(target, history.newest, live);
  if (misplaced) return { ...seen, ...misplaced };

  const recorded = isInstalled(history) ? history.newest.manifest.objects : [];
  const owner = await readOwner(deps, [...recorded, ...live], signal);
  const problems = unread ? [await describeUnreadRecord(deps, target, unread, phase)] : [];
  const state = { ...seen, history, owner, problems };
  if (isInstalled(history)) return { ...state, kind: 'release' };
  const runs = workloadsOf(live).length > 0;
  // helm marks all that it installs. So only marked objects can have a record that the user may not read.
  if (unread && (!runs || isFromHelm(live))) return { ...state, kind: 'unreadable' };
  if (runs) {
    const flux = await findFluxRecord(deps, target, owner, signal);
    return { ...state, kind: 'unrecorded', unrecorded: asUnrecorded(live, owner), flux };
  }
  if (phase === 'absent') return { ...state, kind: 'nothing' };
  const keptData = await readReleaseClaims(api, target, undefined, signal);
  return { ...state, kind: 'nothing', keptData };
}

/** The state of a target whose cluster does not answer, or does not accept the user. */
export function cutState(
  { access }: Pick<TargetReader, 'access'>,
  target: CommandTarget,
  cut: ApiFailure,
): TargetState {
  return {
    kind: 'unreadable',
    namespace: 'unknown',
    history: undefined,
    workloads: { ok: false, failure: cut },
    problems: [describeApiFailure(cut, { doing: 'ask the cluster', access, target })],
    cut,
  };
}

/** Whether every later request would fail, too. */
function isConnectionFailure({ kind }: ApiFailure): boolean {
  return ['unreachable', 'timeout', 'unauthorized', 'cancelled'].includes(kind);
}

function phaseOf(namespace: ApiResult<z.infer<typeof namespaceObject>>): NamespaceState {
  if (!namespace.ok) return namespace.failure.kind === 'not-found' ? 'absent' : 'unknown';
  return namespace.value.status.phase === 'Terminating' ? 'terminating' : 'present';
}

async function describeUnreadRecord(
  deps: TargetReader,
  target: CommandTarget,
  failure: ApiFailure,
  namespace: NamespaceState,
): Promise<Problem> {
  const doing = `read helm's record for release ${target.release} in namespace ${target.namespace}`;
  const problem = {
    ...describeApiFailure(failure, { doing, access: deps.access, target }),
    ...(failure.kind === 'forbidden' ? useContextNamespace(deps) : {}),
  };
  const mayBeMissing = namespace === 'unknown' || namespace === 'absent';
  return failure.kind === 'forbidden' && mayBeMissing
    ? withNewProject(problem, deps.api, target)
    : problem;
}

/** Judges a record that describes objects in another namespace. Returns undefined for any other. */
function describeMisplaced(
  target: CommandTarget,
  record: StoredRelease,
  live: readonly ManifestObject[],
): Pick<TargetState, 'kind' | 'problems' | 'owner' | 'flux' | 'copy'> | undefined {
  const origin = copiedFrom(record);
  if (origin === undefined) return undefined;
  const ofFlux = live.length === 0 ? asFluxRecord(record) : undefined;
  if (!ofFlux) {
    const owner = ownerOf(...workloadsOf(live).map(({ object }) => object.metadata));
    return { kind: 'copy', copy: record, owner, problems: [copiedProblem(target, origin)] };
  }
  return {
    kind: 'flux-record',
    owner: ofFlux.owner,
    flux: { runsIn: origin, recordIn: target.namespace },
    problems: [fluxRecordProblem(target, ofFlux)],
  };
}

const fluxObject = z.object({ spec: z.object({ suspend: z.optional(z.boolean()) }) });

/** Finds the tool that manages these workloads, and asks Flux's object whether it is suspended. */
async function readOwner(
  { api }: TargetReader,
  objects: readonly ManifestObject[],
  signal: AbortSignal | undefined,
): Promise<Owner | undefined> {
  const owner = ownerOf(...workloadsOf(objects).map(({ object }) => object.metadata));
  if (!owner?.fluxObject) return owner;
  // A missing object proves nothing: Flux may run in another cluster.
  const read = await api.get(owner.fluxObject.path, fluxObject, signal);
  return read.ok ? { ...owner, isSuspended: read.value.spec.suspend === true } : owner;
}

/** Looks for the record beside the HelmRelease. The user may lack the right to, and Flux may keep it elsewhere. */
async function findFluxRecord(
  { releases }: TargetReader,
  { namespace: runsIn, release: name }: CommandTarget,
  owner: Owner | undefined,
  signal: AbortSignal | undefined,
): Promise<TargetState['flux']> {
  const namespace = owner?.kind === 'HelmRelease' ? owner.fluxObject?.namespace : undefined;
  if (namespace === undefined || namespace === runsIn) return undefined;
  const read = await releases.history({ namespace, name }, signal);
  const isThere = read.ok && read.value && asFluxRecord(read.value.newest)?.runsIn === runsIn;
  return { runsIn, recordIn: isThere ? namespace : undefined };
}

/** Whether the user may not read helm's record, such as with the role `view`. */
export const isRecordForbidden = ({ unread }: Pick<TargetState, 'unread'>): boolean =>
  unread?.kind === 'forbidden';

/** Returns the volumes of an earlier release that a new install can use. */
export function reusableVolumes({ namespace, keptData }: TargetState): ReleaseClaim[] {
  if (namespace === 'terminating' || !keptData?.ok) return [];
  return keptData.value.filter(({ owner, volume }) => owner !== 'user' && volume.kind !== 'none');
}

/** Whether XERV, or a record of a release, is at the target. */
export const isOccupied = ({ kind, workloads }: TargetState): boolean =>
  kind === 'unreadable' ? workloads.ok && workloads.value.length > 0 : kind !== 'nothing';
