import { setFlagsOf } from '../checks/describe-remedy.ts';
import { podQuotaCheck } from '../checks/pods/pod-quota.ts';
import { judgeRestartQuota } from '../checks/pods/restart-quota.ts';
import { unread } from '../checks/results.ts';
import type { Finding, Remedy } from '../checks/types.ts';
import { ownCommand, typedCommand } from '../cli/own-command.ts';
import { readScopeOf } from '../facts/read-scope.ts';
import { openClusterReader } from '../facts/reads.ts';
import type { WorkloadSnapshot } from '../release/rollout/snapshot.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { inTurn } from '../shell/command.ts';
import type { Session } from './session.ts';

/** Checks the quota for the workloads as they run, with their manual changes. */
export async function checkRestart(
  { api, target }: Session,
  workloads: readonly WorkloadSnapshot[],
  signal: AbortSignal,
): Promise<Finding[]> {
  const restarting = workloads.flatMap(({ kind, live, pods }) =>
    live ? [{ object: { ...live, apiVersion: 'apps/v1', kind }, pods }] : [],
  );
  const objects = restarting.map(({ object }) => object);
  const subject = readScopeOf({ target, objects, effective: {} });
  const cluster = openClusterReader({ api, subject, signal });
  const { remedies, ...result } = await judgeRestartQuota(restarting, cluster).catch(unread);
  const { id, category, title } = podQuotaCheck;
  const finding = { check: id, category, title, ...result };
  if (!remedies) return [finding];
  const skip = {
    text: 'Or restart anyway:',
    command: typedCommand(target, { 'skip-check': [`${id}=REASON`] }, 'restart'),
  };
  const fixes = remedies.map((remedy) => asCommands(remedy, target));
  return [{ ...finding, remedies: result.status === 'fail' ? [...fixes, skip] : fixes }];
}

/** Turns a fix into commands. A restart takes no values, so an upgrade must set them first. */
function asCommands({ changes, ...remedy }: Remedy, target: CommandTarget): Remedy {
  if (!changes) return remedy;
  const upgrade = ownCommand(target, 'upgrade', ...changes.flatMap(setFlagsOf));
  return { ...remedy, command: inTurn(upgrade, typedCommand(target, {}, 'restart')) };
}
