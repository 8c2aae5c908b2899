import { deleteLeftovers, isStalledByLeftovers } from '../../apply/steps/delete-leftovers.ts';
import { pipelineSteps } from '../../apply/steps/keep-pipelines.ts';
import { brokenMembers, replaceBrokenPods } from '../../apply/steps/replace-broken-pods.ts';
import { rollsByItself } from '../../apply/steps/restart-pods.ts';
import { shownSteps } from '../../apply/steps/step.ts';
import { deleteEndedTrials } from '../../apply/trial/trial.ts';
import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import type { Finding } from '../../checks/types.ts';
import { ownCommand, typedCommand } from '../../cli/own-command.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { refuseGaps } from '../../cluster/hiccups/complete-reads.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import { isWorkload, localObjects, workloadsElsewhere } from '../../cluster/objects/manifest.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { apiPodsOf } from '../../release/pods/running-pods.ts';
import { listEndedTrialPods } from '../../release/pods/trial-pods.ts';
import { isInstalled, releaseStateProblems } from '../../release/record/release-state.ts';
import { expectedSeconds } from '../../release/rollout/expected-seconds.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import {
  isBelowPartition,
  isCurrentPod,
  type WorkloadSnapshot,
} from '../../release/rollout/snapshot.ts';
import { findOutdated } from '../../release/start-inputs/outdated.ts';
import type { Target } from '../../release/target.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { Tree } from '../../values/tree.ts';
import { planPipelines } from '../compare/pipelines.ts';
import { type LiveWorkloads, openLiveWorkloads, readAsTheyRun } from '../findings/live-input.ts';
import { checkNextPods } from '../findings/next-pod.ts';
import { withUpgradeFixes } from '../findings/without-values.ts';
import { type Skips, skipFindings } from '../input/skips.ts';
import type { Plan } from '../plan.ts';
import type { Session } from '../session.ts';
import { watchStep } from '../steps/choose-rollout-steps.ts';
import { secretSteps } from '../steps/choose-steps.ts';
import { findLostMajority } from '../steps/majority.ts';
import { planTerminatingClaims } from '../steps/terminating-claims.ts';
import { readLiveState } from '../target/live-state.ts';
import { notInstalledProblem } from '../target/record-problems.ts';
import { describeRegenerated, planGeneratedSecrets } from '../values/generated-secrets.ts';
import { describeRestart, restartStep } from './restart-step.ts';

/**
 * Plans a restart of the pods as they are: it makes no revision, and keeps manual changes. Writes nothing.
 * A failed check is in `findings`, not thrown.
 * @throws DeployError (3) if there are no pods that a restart would replace
 */
export async function makeRestartPlan(
  { signal }: CommandContext,
  session: Session,
  skips: Skips,
): Promise<Plan> {
  const { api, target } = session;
  const { live, workloads } = await readRelease(session, signal);
  const { manifest } = live;
  const outdated = await findOutdated(api, target, live, signal, workloads);
  const secrets = await planGeneratedSecrets(api, target, live.values as Tree, signal);

  // A bundled server loses its data, so it restarts only for a new password.
  const restarting = workloads.filter(
    (workload) =>
      workload.replicas > 0 && (!workload.server || outdated.affected.includes(workload)),
  );
  throwIfProblems(exitCodes.notReady, [
    ...(restarting.length === 0
      ? [{ message: 'XERV is scaled to zero: there is no pod to restart.' }]
      : []),
    ...restarting.flatMap((workload) => workloadProblems(workload, target)),
  ]);

  const pods = restarting.flatMap((workload) => workload.pods);
  const action = 'restart';
  const running = apiPodsOf(restarting);
  const change = { action, target, manifest, running: manifest.objects, secrets } as const;
  const pipelines = await refuseGaps(session, (access) =>
    planPipelines(access, change, { stopping: pods, running }, signal),
  );

  const judged = { target, record: live, workloads: restarting, secrets };
  const findings = skipFindings(await checkRestart(shareReads(api), judged, signal), skips);
  signal.throwIfAborted();

  const { atRisk } = pipelines;
  const { before, after } = pipelineSteps(target, pipelines);
  const timeoutSeconds = session.timeoutSeconds ?? expectedSeconds(manifest.objects, true);
  const restarts = restarting
    .toReversed()
    .map((workload) => restartStep(workload, pipelines.precondition));
  const steps = [
    ...before,
    ...deleteLeftovers(
      restarting.flatMap(({ live, leftovers = [] }) =>
        isStalledByLeftovers(live) ? leftovers : [],
      ),
    ),
    ...deleteEndedTrials(await listEndedTrialPods(api, target, signal)),
    ...secretSteps(secrets),
    ...restarts,
    ...replaceBrokenPods(
      brokenMembers(restarting.filter(rollsByItself).flatMap(({ pods }) => pods)),
    ),
    watchStep(timeoutSeconds),
    ...after,
  ];

  const terminating = planTerminatingClaims({
    target,
    running: manifest.objects,
    claims: await refuseGaps(session, (access) =>
      readReleaseClaims(access.api, target, manifest.objects, signal),
    ),
    pods: workloads.flatMap(({ pods, leftovers = [] }) => [...pods, ...leftovers]),
    steps,
    data: [],
  });

  const raft = restarting.find(({ kind, isExtra }) => kind === 'StatefulSet' && !isExtra);
  const lostMajority = raft && findLostMajority(target, raft, steps);
  return {
    session,
    change: {
      ...change,
      live,
      // A restart changes no object, and finds its pods by the record.
      recorded: manifest.objects,
      releaseNamespace: target.namespace,
      steps: terminating.steps,
      atRisk,
      timeoutSeconds,
      notes: { editedPipeline: pipelines.edited },
    },
    findings: [...findings, ...skipFindings(terminating.findings, skips)],
    review: {
      choices: [{ label: 'Revision', text: `${live.revision} stays as it is` }],
      notices: [
        ...secrets.map(describeRegenerated),
        ...restarting.flatMap(describeUnfinished),
        ...describeUnreadableRecord(manifest.objects),
        ...workloadsElsewhere(manifest.objects).map(
          (one) => `${describeObject(one, target.namespace)} does not restart.`,
        ),
        ...pipelines.notices,
      ],
    },
    preview: {
      action,
      target,
      objects: [],
      data: terminating.data,
      ...(atRisk && { forgotten: atRisk }),
      ...(lostMajority && { lostMajority }),
      disruption: restarting.map(describeRestart),
      steps: shownSteps(steps),
    },
  };
}

async function checkRestart(
  api: ReadApi,
  judged: Omit<LiveWorkloads, 'live'>,
  signal: AbortSignal,
): Promise<Finding[]> {
  const { target, record } = judged;
  const recorded = localObjects(record?.manifest.objects ?? []).filter(isWorkload);
  const live = await readAsTheyRun(api, target.namespace, recorded, signal);
  const { input, cluster } = openLiveWorkloads(api, { ...judged, live }, signal);
  const findings = await checkNextPods(input, cluster);
  const restart = typedCommand(target, {}, 'restart');
  return findings.map((finding) => withUpgradeFixes(finding, target, restart));
}

async function readRelease(session: Session, signal: AbortSignal) {
  const { api, access, target } = session;
  const { state } = await readLiveState(session, signal);
  const { history, problems } = state;
  throwIfProblems(exitCodes.notReady, problems);
  if (!isInstalled(history)) {
    const problem = await notInstalledProblem(session, target, state, 'restart', signal);
    throw new DeployError(exitCodes.notReady, problem);
  }
  const now = session.now();
  throwIfProblems(
    exitCodes.notReady,
    releaseStateProblems({ target, action: 'restart', chartName: 'xerv', history, now }),
  );

  const live = history.newest;
  const read = await readSnapshot(
    api,
    target.namespace,
    releaseShape(live.manifest.objects),
    signal,
  );
  if (!read.ok)
    throw new DeployError(
      exitCodes.notReady,
      describeApiFailure(read.failure, { doing: 'read the pods', access }),
    );
  return { live, workloads: read.value.workloads };
}

function workloadProblems({ kind, name, live }: WorkloadSnapshot, target: Target): Problem[] {
  if (!live)
    return [
      {
        message: `${kind} ${name} is missing.`,
        next: `Create it again: ${ownCommand(target, 'upgrade')}`,
      },
    ];
  if (!live.spec.paused) return [];
  const resume = kubectlCommand(target, 'rollout', 'resume', `deployment/${name}`);
  return [
    { message: `${kind} ${name} is paused, so it replaces no pod.`, next: `Resume it: ${resume}` },
  ];
}

function describeUnfinished(workload: WorkloadSnapshot): string[] {
  if (workload.pods.every((pod) => isCurrentPod(workload, pod))) return [];
  const effect = workload.pods.some((pod) => isBelowPartition(workload, pod))
    ? 'Pods below its partition come back with their old settings.'
    : 'New pods get its settings, not those of the older pods.';
  return [`The last rollout of ${workload.name} is not finished. ${effect}`];
}
