import { findDamage, unservedProblems } from '../apply/repair.ts';
import { reservationsOf } from '../apply/reserve-secrets.ts';
import { listOurSecrets } from '../apply/secrets.ts';
import { ownClaims, type UninstallPlan } from '../apply/uninstall/uninstall-plan.ts';
import { uninstallPermissionProblems } from '../checks/cluster/permissions.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import {
  allWorkloadsOf,
  isKeptOnUninstall,
  type ManifestObject,
} from '../cluster/objects/manifest.ts';
import { describeOwner, findOwner } from '../cluster/objects/owner.ts';
import type { ReadApi, Release } from '../cluster/types.ts';
import { describeAtRisk, findAtRisk, listIds, readPosted } from '../release/pipelines/forgotten.ts';
import { pipelineSourceOf, readOwnPipeline, sourceOfPod } from '../release/pipelines/own.ts';
import { describeUnreadable, readStash, stashName } from '../release/pipelines/stash.ts';
import { readRunningPods } from '../release/pods/running-pods.ts';
import { listTrialPods } from '../release/pods/trial-pods.ts';
import { fallbackNamespace } from '../release/record/context-namespace.ts';
import { findOtherReleases } from '../release/record/find-other-releases.ts';
import {
  isInstalled,
  isPending,
  nothingInstalled,
  releaseStateProblems,
} from '../release/record/release-state.ts';
import { readTargetState } from '../release/record/target-state.ts';
import { findWorkloads } from '../release/record/unrecorded.ts';
import type { Target } from '../release/target.ts';
import type { ReleaseReader } from '../release/types.ts';
import {
  describeFate,
  namespaceEnding,
  type ReleaseClaim,
  readReleaseClaims,
} from '../release/volumes/claims.ts';
import { isPipelineSecret, pipelineKey } from '../values/pipeline.ts';

/** After a hand-over to another tool, the release's leftovers are still in use. */
async function warnOfRunningXerv(
  api: ReadApi,
  target: Target,
  signal?: AbortSignal,
): Promise<string[]> {
  const workloads = await findWorkloads(api, target, signal);
  if (!workloads.ok || workloads.value.length === 0) return [];
  return [
    'XERV still runs here without a helm record, and this does not stop it. Its new pods cannot start without the Secrets that they use.',
  ];
}

/** Reads the release and everything that its removal affects. Writes nothing. */
export async function planUninstall(
  deps: ReleaseReader,
  target: Target,
  signal?: AbortSignal,
): Promise<UninstallPlan> {
  const { api, access } = deps;
  const state = await readTargetState(deps, target, signal);
  const nothing: UninstallPlan = {
    target,
    release: undefined,
    manifest: [],
    removes: [],
    leaves: [],
    claims: [],
    secrets: [],
    atRisk: undefined,
    pods: [],
    stashed: [],
    ownPipelines: [],
    namespaceEnds: state.namespace === 'terminating',
    warnings: [],
    problems: state.problems,
  };
  if (state.problems.length > 0) return nothing;
  const release = isInstalled(state.history) ? state.history.newest : undefined;
  const manifest = release?.manifest.objects ?? [];
  const problems = releaseStateProblems({
    target,
    action: 'uninstall',
    chartName: 'xerv',
    history: state.history,
    now: deps.now(),
  });
  const damage = await findDamage(api, state.history, 'uninstall', signal);
  if (damage) problems.push(...unservedProblems(damage, target, 'uninstall'));
  if (problems.length > 0) return { ...nothing, problems };
  const running = await Promise.all(
    allWorkloadsOf(manifest).map((one) => readRunningPods(api, target.namespace, one, signal)),
  );
  const pods = running.every((one) => one !== undefined) ? running.flat() : undefined;
  const [claims, secrets, stash, owner, posted, forbidden, trialPods] = await Promise.all([
    readReleaseClaims(api, target, release ? manifest : undefined, signal),
    listOurSecrets(api, target, signal),
    readStash(api, target, signal),
    findOwner(api, target, release?.manifest.objects, signal),
    readPosted(deps, { target, pods }, signal),
    release ? uninstallPermissionProblems(api, target.namespace, manifest, signal) : [],
    listTrialPods(api, target, signal),
  ]);
  const atRisk = findAtRisk(posted, { target, wanted: [], pods });
  const stashed = stash.pipelines;
  const ours = secrets.ok ? secrets.value.map(({ name }) => name) : [];
  // After a failed rollout, pods run another pipeline than the record names. Without a record, any may have run.
  const used =
    release &&
    [pipelineSourceOf(manifest), ...(pods ?? []).map(({ spec }) => sourceOfPod(spec))].flatMap(
      (one) => one?.secret ?? [],
    );
  const ownPipelines = await Promise.all(
    [...new Set(used ?? ours.filter(isPipelineSecret))]
      .filter((secret) => ours.includes(secret))
      .map((secret) =>
        readOwnPipeline(api, target.namespace, { secret, key: pipelineKey }, signal),
      ),
  );
  const doing = `read the PVCs of namespace ${target.namespace}`;
  const unread = claims.ok ? [] : [describeApiFailure(claims.failure, { doing, access })];
  const plan = {
    ...nothing,
    release,
    manifest,
    removes: manifest.filter((object) => !isKeptOnUninstall(object)).map(nameOf),
    leaves: manifest.filter((object) => isKeptOnUninstall(object) && !isClaim(object)).map(nameOf),
    claims: claims.ok ? claims.value.map((entry) => inNamespace(entry, nothing)) : [],
    secrets: [...ours, ...(stash.exists ? [stashName(target)] : [])],
    reservations: secrets.ok ? secrets.value.flatMap((one) => reservationsOf(one)) : [],
    stashed,
    ownPipelines: ownPipelines.filter((one) => one !== undefined),
    atRisk,
    pods: pods ?? [],
    trialPods: trialPods.map(({ metadata }) => metadata.name),
    warnings: [
      ...(owner ? Object.values(describeOwner(owner, target.release)) : []),
      ...(release ? warningsOf(release) : await warnOfRunningXerv(api, target, signal)),
      ...(atRisk
        ? [
            describeAtRisk(
              atRisk,
              'all',
              'They are saved to files first, unless you delete the data.',
            ),
          ]
        : []),
      ...(stashed.length > 0
        ? [
            `An unfinished change has saved ${listIds(stashed)}. Saved pipelines are written to files, unless you delete the data.`,
          ]
        : []),
      ...describeUnreadable(target, stash),
      ...(nothing.namespaceEnds ? [namespaceEnding(target, claims.ok ? claims.value : [])] : []),
    ],
    problems: [...unread, ...forbidden],
  };
  const empty =
    !release && ownClaims(plan).length === 0 && plan.secrets.length + trialPods.length === 0;
  if (!empty || plan.problems.length > 0) return plan;
  const elsewhere = await findOtherReleases(deps, target, signal);
  const problem = nothingInstalled(target, 'uninstall', elsewhere);
  // helm would remove that one, so --ignore-not-found must not pass over it.
  const isInContextNamespace = elsewhere.some(
    ({ name, namespace }) => name === target.release && namespace === fallbackNamespace(deps),
  );
  return { ...plan, ...(!isInContextNamespace && { isAbsent: true }), problems: [problem] };
}

/** The deletion of a namespace deletes all of its PVCs. */
function inNamespace(entry: ReleaseClaim, { namespaceEnds }: UninstallPlan): ReleaseClaim {
  if (!namespaceEnds) return entry;
  return { ...entry, onKeep: `${describeFate(entry.volume)}: its namespace is being deleted` };
}

function isClaim({ kind }: ManifestObject): boolean {
  return kind === 'PersistentVolumeClaim';
}

function nameOf({ kind, metadata }: ManifestObject): string {
  return `${kind} ${metadata.name}`;
}

function warningsOf({ status, name, updated }: Release): string[] {
  if (isPending(status))
    return [
      `Release ${name} has been ${status} since ${updated}: if helm is still running for it, let that finish first.`,
    ];
  if (status === 'uninstalling')
    return [`Release ${name} is partly removed: an earlier uninstall did not finish.`];
  return [];
}
