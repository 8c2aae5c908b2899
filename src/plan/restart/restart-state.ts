import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import type { StoredRelease } from '../../cluster/helm/storage/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { isInstalled, releaseStateProblems } from '../../release/record/release-state.ts';
import { readSnapshot, releaseShape } from '../../release/rollout/read-snapshot.ts';
import type { WorkloadSnapshot } from '../../release/rollout/snapshot.ts';
import { findOutdated } from '../../release/start-inputs/outdated.ts';
import type { Target } from '../../release/target.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import type { Session } from '../session.ts';
import { readLiveState } from '../target/live-state.ts';
import { notInstalledProblem } from '../target/record-problems.ts';
import { planGeneratedSecrets } from '../values/generated-secrets.ts';

/** The release as it runs, and the part of it that restarts. */
export interface RestartState {
  readonly target: Target;
  readonly live: StoredRelease;
  readonly workloads: readonly WorkloadSnapshot[];
  readonly restarting: readonly WorkloadSnapshot[];
  /** The generated Secrets to create again. */
  readonly secrets: readonly PlannedSecret[];
}

/** @throws DeployError (3) if there are no pods that a restart would replace */
export async function lookAtWorkloads(
  context: CommandContext,
  session: Session,
): Promise<RestartState> {
  const { signal } = context;
  const { api, target } = session;
  const { live, workloads } = await readRelease(context, session);
  const outdated = await findOutdated(api, target, live, signal, workloads);
  const secrets = await planGeneratedSecrets(api, target, live.values, signal);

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
  return { target, live, workloads, restarting, secrets };
}

async function readRelease(context: CommandContext, session: Session) {
  const { signal } = context;
  const { api, access, target } = session;
  const { state } = await readLiveState(session, signal);
  const { history, problems } = state;
  throwIfProblems(exitCodes.notReady, problems);
  if (!isInstalled(history)) {
    const problem = await notInstalledProblem(session, target, state, 'restart', signal, context);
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
