import {
  adviseOnPorts,
  adviseOnSecrets,
  byWhom,
  canUndoAny,
  describeManualChange,
  manualChangesCheck,
} from '../../checks/release/manual-changes.ts';
import { orElse } from '../../checks/results.ts';
import type { Finding } from '../../checks/types.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { ManualChoice } from '../../facts/check-input.ts';
import type { ManualChange } from '../../facts/reads/change.ts';
import type { ReleaseStatus } from '../../release/status/release-status.ts';
import { onCluster } from '../../shell/cluster-commands.ts';
import { coalesce } from '../../values/merge.ts';
import { valuesToKeep } from '../values/manual-values.ts';
import type { RunningChecks } from './check-running.ts';

/** Whether the status explains a manual change already: as a fault, or by another workload. */
function isExplained(status: ReleaseStatus, { object, path }: ManualChange): boolean {
  const ofFaults = status.reported ?? [];
  const ofOtherWorkload = status.otherWorkload?.fields ?? [];
  const changed = `${object} ${path}`;
  // A field such as `Service/xerv spec.selector` covers the fields below it, too.
  return [...ofFaults, ...ofOtherWorkload].some(
    (field) => changed === field || changed.startsWith(`${field}.`),
  );
}

/** The manual changes that XV-907 lists in a status. */
export const listedChangesOf = (
  status: ReleaseStatus,
  checks: RunningChecks | undefined,
): ManualChange[] => (checks?.manualChanges ?? []).filter((change) => !isExplained(status, change));

/** What an upgrade can do with the manual changes. It keeps them only if none is a fault, and each has a value. */
export function manualChoicesOf(
  status: ReleaseStatus,
  checks: RunningChecks | undefined,
): ManualChoice[] {
  // An upgrade takes all changes or none, so it would include the replicas and the selector.
  if (status.otherWorkload) return [];
  // This needs no check, so the home screen can open with its cursor on the repair.
  if (status.faults?.some(({ isUndoable }) => isUndoable)) return ['overwrite'];
  if (!checks?.record || checks.manualChanges.length === 0) return [];
  if (checks.manualChanges.some(({ portsPatch }) => portsPatch)) return [];
  if (!canUndoAny(checks.manualChanges)) return ['keep'];

  const effective = coalesce(checks.record.chartValues, checks.record.values);
  const canKeep = checks.manualChanges.every(
    (change) =>
      !isExplained(status, change) && Object.keys(valuesToKeep([change], effective)).length > 0,
  );
  return canKeep ? ['keep', 'overwrite'] : ['overwrite'];
}

/** Lists the manual changes, with a command for each choice. */
export function warnOfManualChanges(status: ReleaseStatus, checks: RunningChecks): Finding[] {
  const changes = listedChangesOf(status, checks);
  if (changes.length === 0) return [];
  const [fields, them] =
    changes.length === 1 ? ['A field was', 'it'] : [`${changes.length} fields were`, 'them'];
  const advice = {
    keep: { text: `Keep ${them}, as values of the release:` },
    overwrite: orElse(`undo ${them}:`),
  };
  const upgrades = manualChoicesOf(status, checks).map((choice) => ({
    ...advice[choice],
    command: ownCommand(status.target, 'upgrade', '--manual-changes', choice),
  }));
  const ports = status.otherWorkload
    ? []
    : adviseOnPorts(
        checks.manualChanges,
        'An upgrade cannot change that port back, so restore it with kubectl',
      ).map(({ text, command }) => ({ text, command: onCluster(status.target, command) }));
  const { id, category, title } = manualChangesCheck;
  return [
    {
      check: id,
      category,
      title,
      status: 'warn',
      message: `${fields} changed ${byWhom(changes)}.`,
      evidence: changes.map((change) => describeManualChange(change)),
      remedies: [...adviseOnSecrets(changes), ...ports, ...upgrades],
    },
  ];
}
