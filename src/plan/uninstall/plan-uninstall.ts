import { findDamage, unservedProblems } from '../../apply/repair.ts';
import { reservationsOf } from '../../apply/reserve-secrets.ts';
import { listOurSecrets } from '../../apply/secrets.ts';
import {
  doomedClaims,
  ownClaims,
  type UninstallPlan,
} from '../../apply/uninstall/uninstall-plan.ts';
import { uninstallPermissionProblems } from '../../checks/cluster/permissions.ts';
import { terminatingNotices } from '../../checks/shared/terminating-claims.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { describeHook } from '../../cluster/helm/describe-hook.ts';
import { hooksToRun } from '../../cluster/helm/hooks.ts';
import { noticeGaps } from '../../cluster/hiccups/complete-reads.ts';
import { stayingBehind } from '../../cluster/objects/current-objects.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import { allWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { describeOwner } from '../../cluster/objects/owner.ts';
import type { ReadApi, Release } from '../../cluster/types.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import {
  describeAtRisk,
  findAtRisk,
  listIds,
  readPosted,
} from '../../release/pipelines/forgotten.ts';
import {
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
  sourceOfPod,
} from '../../release/pipelines/own.ts';
import { describeUnreadable, readStash, stashName } from '../../release/pipelines/stash.ts';
import { readRunningPods } from '../../release/pods/running-pods.ts';
import { listTrialPods } from '../../release/pods/trial-pods.ts';
import { fallbackNamespace } from '../../release/record/context-namespace.ts';
import { findOtherReleases } from '../../release/record/find-other-releases.ts';
import { readRunning } from '../../release/record/read-running.ts';
import {
  isInstalled,
  isPending,
  nothingInstalled,
  releaseStateProblems,
} from '../../release/record/release-state.ts';
import { readTargetState } from '../../release/record/target-state.ts';
import type { Target } from '../../release/target.ts';
import type { ReleaseReader } from '../../release/types.ts';
import {
  describeFate,
  namespaceEnding,
  type ReleaseClaim,
  readReleaseClaims,
} from '../../release/volumes/claims.ts';
import { warnOfClaimHooks } from '../../release/volumes/holders.ts';
import { isPipelineSecret, pipelineKey } from '../../values/pipeline.ts';
import { planRemoval } from './plan-removal.ts';
import { stillRunsProblem } from './still-running.ts';

/** Reads the release and everything that its removal affects. Writes nothing. */
export async function planUninstall(
  deps: ReleaseReader,
  target: Target,
  signal = new AbortController().signal,
): Promise<UninstallPlan> {
  const { result: plan, gap } = await noticeGaps(deps, (reader) =>
    readPlan(reader, target, signal),
  );
  const isRefused = plan.problems.length > 0 && !plan.isAbsent;
  return gap && !isRefused ? { ...plan, isAbsent: false, problems: [gap] } : plan;
}

async function readPlan(
  deps: ReleaseReader,
  target: Target,
  signal: AbortSignal,
): Promise<UninstallPlan> {
  const { api, access } = deps;
  const state = await readTargetState(deps, target, signal);
  const emptyPlan: UninstallPlan = {
    target,
    release: undefined,
    manifest: [],
    removes: [],
    leaves: [],
    holders: [],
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
  if (state.problems.length > 0) return emptyPlan;

  if (state.unrecorded) {
    const pods = await readPods(api, target, state.unrecorded.workloads, signal);
    const atRisk = findAtRisk(await readPosted(deps, { target, pods }, signal), {
      target,
      wanted: [],
      pods,
    });
    const problem = await stillRunsProblem({ api, access, target }, state, atRisk, signal);
    return { ...emptyPlan, problems: [problem] };
  }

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
  if (problems.length > 0) return { ...emptyPlan, problems };

  const pods = await readPods(api, target, manifest, signal);
  const [claims, secrets, stash, posted, forbidden, trialPods, current] = await Promise.all([
    state.keptData ?? readReleaseClaims(api, target, release ? manifest : undefined, signal),
    listOurSecrets(api, target, signal),
    readStash(api, target, signal),
    readPosted(deps, { target, pods }, signal),
    release ? uninstallPermissionProblems(api, target.namespace, manifest, signal) : [],
    listTrialPods(api, target, signal),
    readRunning(api, target, state, signal),
  ]);

  const staying = stayingBehind(current, manifest)
    .map((object) => describeObject(object, target.namespace))
    .join(', ');
  const atRisk = findAtRisk(posted, { target, wanted: [], pods });
  const stashed = stash.pipelines;
  const knownClaims = claims.ok ? claims.value : [];
  const ourSecrets = secrets.ok ? secrets.value : [];
  const secretNames = ourSecrets.map(({ name }) => name);
  const ownPipelines = await readOwnPipelines(api, target, { release, pods, secretNames }, signal);
  const doing = `read the PVCs of namespace ${target.namespace}`;
  const unread = claims.ok ? [] : [describeApiFailure(claims.failure, { doing, access })];
  const hooks = hooksToRun(release?.hooks, 'delete', deps.hookOptions);
  const removal = await planRemoval(api, target, release, knownClaims, signal);

  const plan = {
    ...emptyPlan,
    release,
    manifest,
    ...removal,
    ...(hooks.length > 0 && { hooks: hooks.map((hook) => describeHook(hook, target.namespace)) }),
    claims: removal.claims.map((claim) => withEndingNamespace(claim, emptyPlan)),
    secrets: [...secretNames, ...(stash.exists ? [stashName(target)] : [])],
    reservations: ourSecrets.flatMap((secret) => reservationsOf(secret)),
    stashed,
    ownPipelines,
    atRisk,
    pods: pods ?? [],
    trialPods: trialPods.map(({ metadata }) => metadata.name),
    warnings: [
      ...terminatingNotices(doomedClaims({ ...emptyPlan, claims: knownClaims }), target),
      ...(state.owner ? describeReturn(state.owner, target) : []),
      ...(release ? warningsOf(release) : []),
      ...warnOfClaimHooks(hooks, target.namespace),
      ...describeUnreadableRecord(manifest),
      ...(release || state.workloads.ok ? [] : [mayStillRun]),
      ...(staying ? [`These objects stay, because helm’s record lacks them: ${staying}.`] : []),
      ...pipelineWarnings({ atRisk, stashed }),
      ...describeUnreadable(target, stash),
      ...(emptyPlan.namespaceEnds ? [namespaceEnding(target, knownClaims)] : []),
    ],
    problems: [...unread, ...forbidden],
  };

  if (plan.problems.length > 0 || hasSomethingToRemove(plan)) return plan;
  return withNothingInstalled(deps, plan, signal);
}

/** Warns that the tool which manages the release would bring it back. */
function describeReturn(owner: Owner, target: Target): string[] {
  const { message, next } = describeOwner(owner, target);
  return [
    message,
    'If it applies XERV again, the pods lack the Secrets that this uninstall deletes, such as the API key.',
    next,
  ];
}

const mayStillRun =
  'Could not list the workloads, so XERV may still run here without a helm record. Its new pods cannot start without the Secrets that they use.';

function hasSomethingToRemove({
  release,
  claims,
  secrets,
  trialPods = [],
}: UninstallPlan): boolean {
  return (
    release !== undefined || ownClaims({ claims }).length + secrets.length + trialPods.length > 0
  );
}

/** Adds the problem that the release does not exist, which names the releases found elsewhere. */
async function withNothingInstalled(
  deps: ReleaseReader,
  plan: UninstallPlan,
  signal?: AbortSignal,
): Promise<UninstallPlan> {
  const { target } = plan;
  const elsewhere = await findOtherReleases(deps, target, signal);
  const problem = nothingInstalled(target, 'uninstall', elsewhere);
  // helm would remove the release in the context's namespace, so --ignore-not-found must not pass over it.
  const isInContextNamespace = elsewhere.some(
    ({ name, namespace, revision }) =>
      revision !== null && name === target.release && namespace === fallbackNamespace(deps),
  );
  return { ...plan, ...(!isInContextNamespace && { isAbsent: true }), problems: [problem] };
}

/** Returns the running pods of all workloads, or undefined if those of any workload cannot be read. */
async function readPods(
  api: ReadApi,
  { namespace }: Target,
  manifest: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Pod[] | undefined> {
  const running = await Promise.all(
    allWorkloadsOf(manifest).map((workload) => readRunningPods(api, namespace, workload, signal)),
  );
  return running.every((pods) => pods !== undefined) ? running.flat() : undefined;
}

/** Reads the pipelines that the release runs from Secrets that the uninstall deletes. */
async function readOwnPipelines(
  api: ReadApi,
  { namespace }: Target,
  {
    release,
    pods = [],
    secretNames,
  }: {
    readonly release: Release | undefined;
    readonly pods: readonly Pod[] | undefined;
    readonly secretNames: readonly string[];
  },
  signal?: AbortSignal,
): Promise<OwnPipeline[]> {
  // Without helm's record, any of the pipelines may have run.
  const used = release ? pipelineSecretsInUse(release, pods) : secretNames.filter(isPipelineSecret);
  const pipelines = await Promise.all(
    [...new Set(used)]
      .filter((secret) => secretNames.includes(secret))
      .map((secret) => readOwnPipeline(api, namespace, { secret, key: pipelineKey }, signal)),
  );
  return pipelines.filter((pipeline) => pipeline !== undefined);
}

/** After a failed rollout, pods run another pipeline than helm's record names, so both count. */
function pipelineSecretsInUse({ manifest }: Release, pods: readonly Pod[]): string[] {
  const sources = [
    pipelineSourceOf(manifest.objects),
    ...pods.map(({ spec }) => sourceOfPod(spec)),
  ];
  return sources.flatMap((source) => source?.secret ?? []);
}

function pipelineWarnings({
  atRisk,
  stashed,
}: Pick<UninstallPlan, 'atRisk' | 'stashed'>): string[] {
  const warnings: string[] = [];
  if (atRisk)
    warnings.push(
      describeAtRisk(atRisk, 'all', 'They are saved to files first, unless you delete the data.'),
    );
  if (stashed.length > 0)
    warnings.push(
      `An unfinished change has saved ${listIds(stashed)}. Saved pipelines are written to files, unless you delete the data.`,
    );
  return warnings;
}

/** The deletion of a namespace deletes all of its PVCs. */
function withEndingNamespace(claim: ReleaseClaim, { namespaceEnds }: UninstallPlan): ReleaseClaim {
  if (!namespaceEnds || claim.namespace) return claim;
  return { ...claim, onKeep: `${describeFate(claim.volume)}: its namespace is being deleted` };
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
