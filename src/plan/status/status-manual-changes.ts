import {
  adviseOnSecrets,
  byWhom,
  canUndoAny,
  describeManualChange,
  manualChangesCheck,
} from '../../checks/release/manual-changes.ts';
import { orElse } from '../../checks/results.ts';
import type { Finding, Remedy } from '../../checks/types.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { idOf, namespaceOf } from '../../cluster/objects/identity.ts';
import type { ManualChoice } from '../../facts/check-input.ts';
import type { ManualChange } from '../../facts/reads/change.ts';
import {
  faults,
  otherWorkload,
  type ReleaseStatus,
  reported,
} from '../../release/status/release-status.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { coalesce } from '../../values/merge.ts';
import { getNode } from '../../values/tree.ts';
import { valuesToKeep } from '../values/manual-values.ts';
import type { RunningChecks } from './check-running.ts';

/** Whether the status explains a manual change already: as a fault, or by another workload. */
function isExplained(status: ReleaseStatus, { object, path }: ManualChange): boolean {
  const fields = [...(status[reported] ?? []), ...(status[otherWorkload]?.fields ?? [])];
  return fields.some((field) => `${object} ${path}.`.startsWith(`${field}.`));
}

/** The manual changes that XV-907 lists in a status. */
export const listedChangesOf = (
  status: ReleaseStatus,
  checks: RunningChecks | undefined,
): ManualChange[] => (checks?.manualChanges ?? []).filter((change) => !isExplained(status, change));

/** Kubernetes knows a port by its number and protocol. So helm would add a second port of that name, and fail. */
const isRenumberedPort = ({ object, path }: ManualChange): boolean =>
  object.startsWith('Service/') && /^spec\.ports\[.+\]\.(?:port|protocol)$/.test(path);

function restorePorts(
  { target }: ReleaseStatus,
  { record, manualChanges }: RunningChecks,
): Remedy[] {
  const renumbered = manualChanges.filter(isRenumberedPort).map(({ id }) => id);
  return (record?.manifest.objects ?? [])
    .filter((object) => renumbered.includes(idOf(object, target.namespace)))
    .map((service) => {
      const patch = JSON.stringify({ spec: { ports: getNode(service, ['spec', 'ports']) } });
      return {
        text: 'An upgrade cannot change that port back. Restore the ports of the release:',
        command: kubectlCommand(
          { ...target, namespace: namespaceOf(service, target.namespace) },
          'patch',
          'service',
          service.metadata.name,
          '--type=merge',
          '-p',
          patch,
        ),
      };
    });
}

/** What an upgrade can do with the manual changes. It keeps them only if none is a fault, and each has a value. */
export function manualChoicesOf(
  status: ReleaseStatus,
  checks: RunningChecks | undefined,
): ManualChoice[] {
  // An upgrade takes all changes or none, so it would include the replicas and the selector.
  if (status[otherWorkload]) return [];
  // This needs no check, so the home screen can open with its cursor on the repair.
  if (status[faults]?.some(({ isUndoable }) => isUndoable)) return ['overwrite'];
  if (!checks?.record || checks.manualChanges.length === 0) return [];
  if (checks.manualChanges.some(isRenumberedPort)) return [];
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
  const ports = status[otherWorkload] ? [] : restorePorts(status, checks);
  const { id, category, title } = manualChangesCheck;
  return [
    {
      check: id,
      category,
      title,
      status: 'warn',
      message: `${fields} changed ${byWhom(changes)}.`,
      evidence: changes.map(describeManualChange),
      remedies: [...adviseOnSecrets(changes), ...ports, ...upgrades],
    },
  ];
}
