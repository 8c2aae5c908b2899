import { backupGuide } from '../../base/repository.ts';
import { isNewer } from '../../base/versions.ts';
import { catalogue } from '../../checks/catalogue.ts';
import { chartVersionCheck } from '../../checks/cluster/versions.ts';
import type { Check, Finding } from '../../checks/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { type Revisions, stateOf } from '../../release/record/working-revisions.ts';
import { type ReleaseVersion, serverVersion, versionOf } from '../../release/upgrade-notes.ts';
import { type CheckReport, checkDraft } from '../check-draft.ts';
import type { Comparison } from '../compare/compare.ts';
import { checkNextPods } from '../findings/next-pod.ts';
import { withoutValueFixes } from '../findings/without-values.ts';
import { type Skips, skipFindings } from '../input/skips.ts';
import { withTerminatingFindings } from '../steps/terminating-claims.ts';
import type { RollbackDraft } from './rollback-draft.ts';
import type { RollbackState } from './rollback-state.ts';

/**
 * A rollback is urgent, and its revision ran before. So beside `checkNextPods`, only those checks run that
 * find what stops helm or that need consent. XV-209 runs, too, because the Raft members' volumes may have
 * become stale since. `checkServerDowngrade` replaces XV-904.
 */
const rollbackChecks: readonly Check[] = catalogue
  .filter(({ nextPod }) => !nextPod)
  .filter(
    (check) =>
      check.stopsHelm ||
      check.id === 'XV-209' ||
      (check.needsTypedName && check !== chartVersionCheck),
  );

/** Sends the revision as a dry run, and runs the checks of a rollback. */
export async function checkRollback(
  context: CommandContext,
  { draft, goal, hooks }: RollbackDraft,
): Promise<CheckReport> {
  const report = await checkDraft(context, draft, 'rollback', {
    checks: rollbackChecks,
    revision: goal,
    dueHooks: hooks,
  });
  const nextPods = await checkNextPods(report.input, report.cluster);
  return { ...report, findings: [...nextPods, ...report.findings] };
}

/** Adds the findings that depend on the comparison, and applies the user's skips. */
export function completeFindings(
  { history, live }: RollbackState,
  { goal }: RollbackDraft,
  report: CheckReport,
  compared: Comparison,
  skips: Skips,
): Finding[] {
  const findings = withTerminatingFindings(report.findings, compared.findings);
  const { objects } = goal.manifest;
  return [
    ...skipFindings(findings, skips).map(withoutValueFixes),
    ...(usesLiveData(history, compared) ? checkServerDowngrade(versionOf(live), { objects }) : []),
  ];
}

/** Whether the rollback uses volumes that the newest revision may have written to. */
function usesLiveData(history: Revisions, { preview }: Comparison): boolean {
  const hasRun =
    stateOf(history, history.newest.revision) === 'ran' ||
    (history.isUnfinished === false && history.serving === undefined);
  return hasRun && preview.data.some(({ fate }) => fate === 'used');
}

/** Stands in for check XV-904 in a rollback: an older server may not read the data of a newer one. */
function checkServerDowngrade(
  live: Pick<ReleaseVersion, 'objects'>,
  goal: Pick<ReleaseVersion, 'objects'>,
): Finding[] {
  const newer = serverVersion(live);
  const older = serverVersion(goal);
  if (!newer || !older || !isNewer(newer, older)) return [];
  const { id, category, title } = chartVersionCheck;
  const message = `XERV ${older} may not read the data that XERV ${newer} has written.`;
  const remedies = [{ text: `Back up the volumes first. ${backupGuide}` }];
  return [{ check: id, category, title, status: 'warn', message, remedies }];
}
