import { deleteLeftovers, isStalledByLeftovers } from '../../apply/steps/delete-leftovers.ts';
import { pipelineSteps } from '../../apply/steps/keep-pipelines.ts';
import { brokenMembers, replaceBrokenPods } from '../../apply/steps/replace-broken-pods.ts';
import { rollsByItself } from '../../apply/steps/restart-pods.ts';
import { type Step, shownSteps } from '../../apply/steps/step.ts';
import { deleteEndedTrials } from '../../apply/trial/trial.ts';
import { findMeshCutOff, meshPortsCheck } from '../../checks/network/network-policy-mesh.ts';
import { runChecks } from '../../checks/run.ts';
import type { Finding } from '../../checks/types.ts';
import { typedCommand } from '../../cli/own-command.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { refuseGaps } from '../../cluster/hiccups/complete-reads.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import { isWorkload, localObjects, workloadsElsewhere } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { apiPodsOf } from '../../release/pods/running-pods.ts';
import { listEndedTrialPods } from '../../release/pods/trial-pods.ts';
import type { Preview } from '../../release/preview.ts';
import { expectedSeconds } from '../../release/rollout/expected-seconds.ts';
import {
  isBelowPartition,
  isCurrentPod,
  type WorkloadSnapshot,
} from '../../release/rollout/snapshot.ts';
import type { RestartChange } from '../../release/types.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { fullNotices, measureVolumes, type VolumeUse } from '../../release/volumes/fullness.ts';
import { type PipelinePlan, planPipelines } from '../compare/pipelines.ts';
import { openLiveWorkloads, readAsTheyRun } from '../findings/live-input.ts';
import { checkNextPods } from '../findings/next-pod.ts';
import { withUpgradeFixes } from '../findings/without-values.ts';
import { type Skips, skipFindings } from '../input/skips.ts';
import type { Plan } from '../plan.ts';
import type { Session } from '../session.ts';
import { watchStep } from '../steps/choose-rollout-steps.ts';
import { secretSteps } from '../steps/choose-steps.ts';
import { findLostMajority } from '../steps/majority.ts';
import { planTerminatingClaims } from '../steps/protect-volumes.ts';
import { warnOfDeadMembers } from '../summary/dead-members.ts';
import type { Review } from '../summary/review.ts';
import { describeRegenerated } from '../values/generated-secrets.ts';
import { lookAtWorkloads, type RestartState } from './restart-state.ts';
import { describeRestart, restartStep } from './restart-step.ts';

/**
 * Plans a restart of the pods as they are: it makes no revision, and keeps manual changes. Writes nothing.
 * A failed check is in `findings`, not thrown.
 * @throws DeployError (3) if there are no pods that a restart would replace
 */
export async function makeRestartPlan(
  context: CommandContext,
  session: Session,
  skips: Skips,
): Promise<Plan> {
  const { signal } = context;
  const release = await lookAtWorkloads(context, session);
  const { target, live, secrets } = release;
  const { manifest } = live;
  const change = {
    action: 'restart',
    target,
    manifest,
    running: manifest.objects,
    secrets,
  } as const;
  const timeoutSeconds = session.timeoutSeconds ?? expectedSeconds(manifest.objects, true);

  const claims = await refuseGaps(session, ({ api }) =>
    readReleaseClaims(api, target, manifest.objects, signal),
  );
  const pods = release.workloads.flatMap((workload) => workload.pods);
  const [pipelines, volumeUse] = await Promise.all([
    comparePipelines(session, release, change, signal),
    measureVolumes(session, target.namespace, pods, claims.ok ? claims.value : [], signal),
  ]);
  const checked = await checkRestart(shareReads(session.api), release, signal);
  signal.throwIfAborted();
  const restart = typedCommand(target, {}, 'restart');
  const findings = checked.map((finding) => withUpgradeFixes(finding, target, restart));

  const steps = await chooseRestartSteps(session, release, pipelines, timeoutSeconds, signal);
  const terminating = planTerminatingClaims({
    target,
    running: manifest.objects,
    claims,
    pods: [...pods, ...release.workloads.flatMap(({ leftovers = [] }) => leftovers)],
    steps,
    data: [],
  });

  return {
    session,
    change: {
      ...change,
      live,
      // A restart changes no object, and finds its pods by the record.
      recorded: manifest.objects,
      releaseNamespace: target.namespace,
      steps: terminating.steps,
      atRisk: pipelines.atRisk,
      timeoutSeconds,
      meshCutOff: findMeshCutOff(checked),
      notes: { editedPipeline: pipelines.edited },
    },
    findings: [...skipFindings(findings, skips), ...skipFindings(terminating.findings, skips)],
    review: writeRestartReview(release, pipelines, volumeUse),
    preview: previewRestart(release, pipelines, steps, terminating.data),
    planAgain: (current) => makeRestartPlan(context, current, skips),
  };
}

/** Finds the pipelines that the restarting pods would forget, and plans how to keep them. */
function comparePipelines(
  session: Session,
  { restarting }: RestartState,
  change: Pick<RestartChange, 'action' | 'target' | 'manifest' | 'running' | 'secrets'>,
  signal: AbortSignal,
): Promise<PipelinePlan> {
  const stopping = restarting.flatMap(({ pods }) => pods);
  const running = apiPodsOf(restarting);
  return refuseGaps(session, (access) =>
    planPipelines(access, change, { stopping, running }, signal),
  );
}

/** Checks whether new pods can start. */
async function checkRestart(
  api: ReadApi,
  { target, live: record, restarting, secrets }: RestartState,
  signal: AbortSignal,
): Promise<Finding[]> {
  const judged = { target, record, workloads: restarting, secrets };
  const recorded = localObjects(record.manifest.objects);
  const policies = recorded.filter(({ kind }) => kind === 'NetworkPolicy');
  const [live, livePolicies] = await Promise.all([
    readAsTheyRun(api, target.namespace, recorded.filter(isWorkload), signal),
    readAsTheyRun(api, target.namespace, policies, signal),
  ]);
  const { input, cluster } = openLiveWorkloads(api, { ...judged, live }, signal);
  const withPolicies = { ...input, objects: [...live.objects, ...livePolicies.objects] };
  const findings = await Promise.all([
    checkNextPods(input, cluster),
    runChecks([meshPortsCheck], withPolicies, cluster),
  ]);
  return findings.flat();
}

async function chooseRestartSteps(
  { api }: Session,
  { target, restarting, secrets }: RestartState,
  pipelines: PipelinePlan,
  timeoutSeconds: number,
  signal: AbortSignal,
): Promise<Step[]> {
  const { before, after } = pipelineSteps(target, pipelines);
  const stallingPods = restarting.flatMap(({ live, leftovers = [] }) =>
    isStalledByLeftovers(live) ? leftovers : [],
  );
  const endedTrials = await listEndedTrialPods(api, target, signal);
  const rollingPods = restarting.filter(rollsByItself).flatMap(({ pods }) => pods);

  return [
    ...before,
    ...deleteLeftovers(stallingPods),
    ...deleteEndedTrials(endedTrials),
    ...secretSteps(secrets),
    ...restarting.toReversed().map((workload) => restartStep(workload, pipelines.precondition)),
    ...replaceBrokenPods(brokenMembers(rollingPods)),
    watchStep(timeoutSeconds),
    ...after,
  ];
}

function writeRestartReview(
  { target, live, restarting, secrets }: RestartState,
  pipelines: PipelinePlan,
  volumeUse: readonly VolumeUse[],
): Review {
  const { manifest } = live;
  return {
    choices: [{ label: 'Revision', text: `${live.revision} stays as it is` }],
    remarks: [
      ...fullNotices({ target, objects: manifest.objects }, volumeUse),
      ...secrets.map(describeRegenerated),
      ...warnOfDeadMembers(restarting.flatMap(({ pods }) => pods)),
      ...restarting.flatMap(describeUnfinished),
      ...describeUnreadableRecord(manifest.objects),
      ...workloadsElsewhere(manifest.objects).map(
        (one) => `${describeObject(one, target.namespace)} does not restart.`,
      ),
      ...pipelines.remarks,
    ],
  };
}

function previewRestart(
  { target, restarting }: RestartState,
  { atRisk }: PipelinePlan,
  steps: readonly Step[],
  data: Preview['data'],
): Preview {
  const raft = restarting.find(({ kind, isExtra }) => kind === 'StatefulSet' && !isExtra);
  const lostMajority = raft && findLostMajority(target, raft, steps);
  return {
    action: 'restart',
    target,
    objects: [],
    data,
    ...(atRisk && { forgotten: atRisk }),
    ...(lostMajority && { lostMajority }),
    disruption: restarting.map(describeRestart),
    steps: shownSteps(steps),
  };
}

function describeUnfinished(workload: WorkloadSnapshot): string[] {
  if (workload.pods.every((pod) => isCurrentPod(workload, pod))) return [];
  const effect = workload.pods.some((pod) => isBelowPartition(workload, pod))
    ? 'Pods below its partition come back with their old settings.'
    : 'New pods get its settings, not those of the older pods.';
  return [`The last rollout of ${workload.name} is not finished. ${effect}`];
}
