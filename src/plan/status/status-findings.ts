import { counted, joinWithAnd } from '../../base/text.ts';
import { findMeshCutOff } from '../../checks/network/network-policy-mesh.ts';
import type { Finding, Remedy } from '../../checks/types.ts';
import { adviceFor } from '../../release/record/advice-under-tool.ts';
import type { LocatedRelease } from '../../release/record/context-namespace.ts';
import type { ReleaseStatus } from '../../release/status/release-status.ts';
import { skipsCheck } from '../findings/finding-problems.ts';
import { withUpgradeFixes } from '../findings/without-values.ts';
import type { RunningChecks } from './check-running.ts';
import { warnOfManualChanges } from './status-manual-changes.ts';

/** Adds what the checks have found and the status has not said yet. All of it warns, and the health stays. */
export function addWarningsToStatus(
  status: ReleaseStatus,
  checks: RunningChecks | undefined,
  found: LocatedRelease,
): ReleaseStatus {
  if (!checks) return { ...status, findings: [] };
  const { target } = found;
  // The status and each finding list what they are about, so no texts are compared.
  const isNew = (finding: Finding): boolean =>
    !finding.subjects?.some((subject) => status.reported?.includes(subject));
  const nextPod = status.health === 'progressing' ? [] : (checks.nextPod ?? []);
  const cutOff = findMeshCutOff(checks.paths);

  const fitAdvice = adviceFor(found);
  const findings = [
    ...nextPod.filter((one) => one.status === 'fail').map(aboutNextPod),
    ...checks.paths.filter(({ closes }) => closes).map(withoutTurningOff),
    ...(cutOff ? [cutOff] : []),
    ...warnOfManualChanges(status, checks),
  ]
    .filter(isNew)
    .map((finding) => withUpgradeFixes(finding, target))
    .map(
      ({ remedies = [], ...finding }): Finding => ({
        ...finding,
        status: 'warn',
        remedies: remedies
          .filter((remedy) => !skipsCheck(remedy))
          .map((remedy) => underTool(remedy, fitAdvice)),
      }),
    );
  const unchecked = [describeUnchecked(checks), status.unchecked].filter(Boolean).join(' ');
  return { ...status, findings, unchecked: unchecked || undefined };
}

/** The pods run now, so the finding must say that it is about later ones. */
const aboutNextPod = (finding: Finding): Finding => ({
  ...finding,
  message: `${finding.message} This affects the next pod, not those that run.`,
});

/** Turning a route off ends the warning, but opens no path. If the check is wrong, it even closes one. */
function withoutTurningOff({ remedies = [], ...finding }: Finding): Finding {
  const turnsOff = ({ changes = [] }: Remedy) =>
    changes.some(({ path, value }) => path.at(-1) === 'enabled' && value === false);
  return { ...finding, remedies: remedies.filter((remedy) => !turnsOff(remedy)) };
}

/** A tool's advice replaces the command with words. */
function underTool({ command, ...remedy }: Remedy, fitAdvice: (text: string) => string): Remedy {
  const text = fitAdvice(remedy.text);
  if (command === undefined) return { ...remedy, text };
  const fitted = fitAdvice(command);
  return fitted === command ? { ...remedy, text, command } : { text: `${text}\n${fitted}` };
}

function describeUnchecked({ record, unknown, isOutOfTime }: RunningChecks): string | undefined {
  const ids = [...new Set(unknown.map(({ check }) => check))];
  const checks = `${counted(ids.length, 'check')} (${joinWithAnd(ids)})`;
  if (isOutOfTime) return `The cluster did not answer ${checks} in time.`;
  if (!record) return 'Without helm’s record, only some checks can run.';
  return unknown[0] && `${checks} could not tell. ${unknown[0].message}`;
}
