import { findSupersededSecrets } from '../../apply/delete-secrets.ts';
import { listOurSecrets } from '../../apply/secrets.ts';
import { isStalledByLeftovers } from '../../apply/steps/delete-leftovers.ts';
import { replicasBefore } from '../../apply/steps/hand-over-replicas.ts';
import type { Step } from '../../apply/steps/step.ts';
import { shownSteps } from '../../apply/steps/step.ts';
import { stayingBehind } from '../../cluster/objects/current-objects.ts';
import {
  backendOf,
  keyOf,
  type ManifestObject,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { XervAccess } from '../../release/pods/request-xerv.ts';
import { listEndedTrialPods } from '../../release/pods/trial-pods.ts';
import type { PlannedObject, Preview } from '../../release/preview.ts';
import { unfinishedChange } from '../../release/record/unfinished-change.ts';
import type { Change, InstallChange, ReleaseReader, RollbackChange } from '../../release/types.ts';
import { templateClaims } from '../../release/volumes/claim-sizes.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { isSmaller } from '../../values/quantity.ts';
import { chooseSteps } from '../choose-steps.ts';
import type { ObjectDryRun } from '../dry-run/dry-run.ts';
import { findLostMajority } from '../majority.ts';
import { type PipelinePlan, planPipelines } from '../pipelines.ts';
import { describeRestart } from '../restart-step.ts';
import { compareApiKey } from './api-key.ts';
import { planData } from './data.ts';
import { asWorkload, estimateDisruption } from './disruption.ts';
import { findTrials } from './find-trial.ts';
import { findPasswordRestarts, type PasswordRestarts } from './new-password.ts';
import { keepReplicas, type LiveObject, planObjects } from './objects.ts';
import { planTrials } from './plan-trials.ts';
import { parseLiveWorkload, readLiveObjects } from './read-live.ts';
import { podsToStop, readWorkloadChanges, type WorkloadChange } from './stopping-pods.ts';
import { findChangeSinceReview } from './unchanged-since.ts';

export interface CompareInput {
  readonly change: InstallChange | RollbackChange;
  readonly dryRuns: readonly ObjectDryRun[];
  readonly serverSide: boolean;
  /** Whether the release's values change. */
  readonly changesValues: boolean;
  readonly isRetry?: boolean | undefined;
}

/**
 * Compares the new manifest with the live objects. Writes nothing.
 * @returns the preview, the steps and the live objects
 */
export async function compareWithLive(
  access: XervAccess & Pick<ReleaseReader, 'releases'> & { readonly historyLimit?: number },
  { change, serverSide, ...input }: CompareInput,
  signal?: AbortSignal,
): Promise<{
  readonly preview: Preview;
  readonly steps: readonly Step[];
  readonly liveObjects: ReadonlyMap<string, LiveObject>;
  readonly pipelines: PipelinePlan;
  readonly restarts: PasswordRestarts['restarts'];
  /** Notices about untried images, new passwords and the API key. */
  readonly notices: readonly string[];
}> {
  const { api } = access;
  const { action, target, claimsToKeep, running, recorded } = change;
  const wanted = change.manifest.objects;
  const runs = workloadsOf(running).length > 0;
  const staysBehind = stayingBehind(change, wanted).map(keyOf);
  const reading = Promise.all([
    readReleaseClaims(api, target, runs ? running : wanted, signal),
    listOurSecrets(api, target, signal),
    runs ? listEndedTrialPods(api, target, signal) : [],
  ]);
  const liveObjects = await readLiveObjects(
    api,
    target.namespace,
    [...recorded, ...wanted],
    signal,
  );
  const withReplicas = keepReplicas(
    { wanted, dryRuns: input.dryRuns, recorded, live: liveObjects },
    replicasBefore(change),
  );
  const { dryRuns } = withReplicas;
  const compared = { ...withReplicas, claimsToKeep, serverSide };
  const objects = planObjects(compared);
  const [workloads, [claims, secrets, endedTrials]] = await Promise.all([
    readWorkloadChanges(api, target.namespace, compared, signal),
    reading,
  ]);
  const sizes = new Map(templateClaims(wanted));
  const smallClaims = (claims.ok ? claims.value : []).flatMap(({ name, size }) => {
    const wanted = sizes.get(name);
    return wanted !== undefined && isSmaller(size, wanted) ? [{ name, wanted }] : [];
  });
  const runsHelm =
    input.changesValues || !isSame(change.live, objects) || isUnfinished(change.live, liveObjects);
  const password = await findPasswordRestarts(api, change, workloads, runsHelm, signal);
  const passwordRestarts = password.restarts;
  const apiKey = compareApiKey(change, workloads);
  const restarted = passwordRestarts.map(({ kind, name }) => `${kind}/${name}`);
  const disruption = [
    ...(runsHelm ? estimateDisruption(objects, workloads, action === 'rollback', restarted) : []),
    ...passwordRestarts.map(describeRestart),
  ];
  const stops = podsToStop(workloads, smallClaims, runsHelm);
  const mayStop = smallClaims.length > 0 || disruption.some(({ restarts }) => restarts > 0);
  const hasUnknownPods = mayStop && workloads.some(({ pods }) => !pods);
  const stopping = [...Object.values(stops), ...passwordRestarts.map(({ pods }) => pods)].flat();
  const stoppingIfKnown = hasUnknownPods ? undefined : [...new Set(stopping)];
  const xervPods = workloads
    .flatMap((workload) => workload.pods ?? [])
    .filter((pod) => !bundledServerOf(pod));
  const [pipelines, { trials, untried }] = await Promise.all([
    planPipelines(access, change, { stopping: stoppingIfKnown, running: xervPods }, signal),
    planTrials(api, target, runsHelm ? findTrials(change, workloads, objects) : [], signal),
  ]);
  const { atRisk } = pipelines;
  const raft = raftOf(wanted, workloads);
  const ownSecrets = secrets.ok ? secrets.value.map(({ name }) => name) : [];
  const superseded = runsHelm
    ? await findSupersededSecrets(access.releases, change, ownSecrets, access.historyLimit)
    : [];
  const steps = chooseSteps({
    change,
    live: (object) => parseLiveWorkload(liveObjects.get(object)),
    objects,
    dryRuns,
    serverSide,
    smallClaims,
    pipelines,
    ownSecrets,
    superseded,
    runsHelm,
    stops,
    retriedPods: input.isRetry
      ? workloads.flatMap(({ pods = [] }) => pods).filter((pod) => !stopping.includes(pod))
      : [],
    leftovers: stallingPods(workloads, stopping),
    trials,
    endedTrials,
    raft: raft?.after,
    restarts: passwordRestarts,
    precondition: async (deps) => {
      const problems = await Promise.all([
        findChangeSinceReview(deps.api, target.namespace, [...recorded, ...wanted], liveObjects),
        pipelines.precondition(deps),
      ]);
      return problems.find(Boolean);
    },
  });
  const lostMajority = raft && findLostMajority(target, raft.members, steps);
  return {
    liveObjects,
    steps,
    pipelines,
    restarts: passwordRestarts,
    notices: [...untried, ...apiKey.notices, ...password.notices],
    preview: {
      action,
      target,
      ...(lostMajority && { lostMajority }),
      ...(apiKey.opensApi && { opensApi: true }),
      ...(untried.length > 0 && { untried }),
      ...(staysBehind.length > 0 && { staysBehind }),
      objects,
      data: planData({
        wanted,
        running,
        workloads,
        claims: claims.ok ? claims.value : undefined,
        claimsToKeep,
        addsMembersFirst: addsMembersFirst(steps),
      }),
      disruption,
      ...(pipelines.change && { pipeline: pipelines.change }),
      ...(atRisk && { forgotten: atRisk }),
      steps: shownSteps(steps),
    },
  };
}

function addsMembersFirst(steps: readonly Step[]): boolean {
  const earliest = steps.find(
    ({ kind }) => kind === 'scale-members' || kind === 'replace-stateful-set',
  );
  return earliest?.kind === 'scale-members';
}

/** Finds the ended pods that would stall this change's rollout, or a rollout that has begun. */
function stallingPods(workloads: readonly WorkloadChange[], stopping: readonly Pod[]): Pod[] {
  const stops = ({ metadata }: Pod) => stopping.some((pod) => pod.metadata.uid === metadata.uid);
  return workloads.flatMap(({ after, pods = [], leftovers }) =>
    isStalledByLeftovers(asWorkload(after)) && pods.every(stops) ? leftovers : [],
  );
}

/** Returns Raft's current members, and their StatefulSet after the change. */
function raftOf(wanted: readonly ManifestObject[], workloads: readonly WorkloadChange[]) {
  const name = workloadsOf(wanted)[0]?.name ?? '';
  const { before, after, pods } =
    workloads.find((workload) => workload.object === `StatefulSet/${name}`) ?? {};
  if (backendOf(wanted) !== 'raft' || !pods) return undefined;
  const replicas = asWorkload(before)?.spec.replicas ?? undefined;
  return { members: { name, replicas, pods }, after: asWorkload(after) };
}

/** Whether nothing changes. A failed release always needs a new revision. */
function isSame(live: Change['live'], objects: readonly PlannedObject[]): boolean {
  const same = objects.every(({ action }) => action === 'unchanged' || action === 'kept');
  return live?.status === 'deployed' && same;
}

/** Whether an earlier change stopped halfway. Only a new revision ends it, even with equal values. */
function isUnfinished(release: Change['live'], live: ReadonlyMap<string, LiveObject>): boolean {
  const [main] = workloadsOf(release?.manifest.objects ?? []);
  if (!release || !main) return false;
  const running = parseLiveWorkload(live.get(`${main.kind}/${main.name}`));
  return Object.keys(unfinishedChange(running, release.revision)).length > 0;
}
