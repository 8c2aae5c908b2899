// The remarks of an install or upgrade, by subject. `review.ts` puts them in order.

import { servers } from '../../base/backends.ts';
import { isInRange, isNewer } from '../../base/versions.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import type { CommandContext } from '../../command-context.ts';
import { describeUnreadableRecord } from '../../facts/unreadable.ts';
import { describeFailure } from '../../release/record/describe-state.ts';
import { skippedRevisions, withSkipped } from '../../release/record/skipped-revisions.ts';
import { ranBefore, stateOf } from '../../release/record/working-revisions.ts';
import { versionIn } from '../../release/xerv-version.ts';
import { valueAfter } from '../../values/edits.ts';
import type { ExtractedSecrets } from '../../values/secrets.ts';
import type { Draft } from '../draft.ts';
import { findFailure } from '../last-deploy/past.ts';
import { changesOf } from '../values/changed-values.ts';
import { findEmptyUrl } from '../values/empty-url.ts';
import { reviewIgnoredChoices } from '../values/ignored-choices.ts';
import { describeKeptSize } from '../values/manual-values.ts';
import { listPaths } from '../values-file/list-paths.ts';
import type { FileMerge } from '../values-file/merged-files.ts';
import type { Planned } from './planned.ts';
import type { Remark, Warning } from './remark.ts';

/** Says where the values differ from what the user typed, or from the user's files. */
export function valuesRemarks(
  context: CommandContext,
  planned: Planned,
  merge: FileMerge | undefined,
): Warning[] {
  const { request, draft, findings, behind } = planned;
  const chosen = { ...draft, layers: request.layers ?? [], findings };
  const ofFiles = [...(merge?.warning ? [merge.warning] : []), ...behind.differences];
  return [
    ...reviewIgnoredChoices(context, chosen, draft.session.target),
    ...findEmptyUrl(context, draft),
    ...ofFiles.map((text): Warning => ({ text, kind: 'values' })),
  ];
}

/** Says what the change inherits from the live release. */
export function releaseRemarks(planned: Planned, makesRevision: boolean): Remark[] {
  const { draft, withoutSteps } = planned;
  return [
    ...describeOtherChart(draft, versionIn(withoutSteps.manifest.objects)),
    ...describeBase(planned, makesRevision),
    ...describeFailedValues(planned),
    ...describeUnreadableRecord(draft.current.recorded),
    ...draft.overrides.remarks.map(releaseNote),
    ...describeKeptSize(draft.manualValues),
  ];
}

const releaseNote = (text: string): Remark => ({ label: 'Release', text });

/** Warns if the values hold XERV back, or of a downgrade to a named chart. XV-904 covers the bundled chart. */
function describeOtherChart({ chart, chartVersion, appVersion, live }: Draft, version = '') {
  if (live && isNewer(chartVersion, live.chartVersion) && isInRange(version, `<${appVersion}`))
    return [
      `The values pin XERV ${version}, but chart ${chartVersion} comes with ${appVersion}. To upgrade XERV, too, add --xerv-version ${appVersion}.`,
    ];
  if (chart.bundled || !live || !isNewer(live.chartVersion, chartVersion)) return [];
  return [
    `This takes the release back from chart ${live.chartVersion} to ${chartVersion}. An older XERV may not read the data of a newer one.`,
  ];
}

/** Says if the live revision failed or is unfinished, because its values may be the cause. */
function describeBase({ revisions, request, draft }: Planned, makesRevision: boolean): Remark[] {
  if (!revisions) return [];
  const { startsFromLive, isRetry } = request;
  const { newest: live, isUnfinished } = revisions;
  const hasFailed = stateOf(revisions, live.revision) === 'failed';
  if (!hasFailed && !(isUnfinished && makesRevision)) return [];
  const unfinished = `The rollout of revision ${live.revision} is not finished. This change replaces it`;
  if (!startsFromLive)
    return [hasFailed ? releaseNote(describeFailure(revisions)) : `${unfinished}.`];

  const workingRevision = ranBefore(revisions);
  const start = hasFailed
    ? `Revision ${live.revision} failed. This starts from its values`
    : `${unfinished} and starts from its values`;
  // The user has no other revision to start from, or has already chosen this one.
  if (workingRevision === undefined || isRetry)
    return [hasFailed ? releaseNote(`${start}.`) : `${start}.`];
  const rollback = ownCommand(draft.session.target, 'rollback', String(workingRevision));
  return [
    advise(
      withSkipped(
        `${start}, not those of revision ${workingRevision}, which ran before. To start from that one, roll back`,
        skippedRevisions(revisions, workingRevision),
      ),
      rollback,
    ),
  ];
}

/** Warns of each value that the change brings back from a revision that has failed. */
function describeFailedValues({ request, draft, working, deploys: { past } }: Planned): string[] {
  if (past.length === 0) return [];
  // `describeBase` already says that the change starts from a failed revision's values.
  const changes = changesOf(draft, request.startsFromLive ? undefined : working?.values);
  const byRevision = Map.groupBy(changes, (one) => findFailure(past, one.path, valueAfter(one)));
  return [...byRevision].flatMap(([revision, repeated]) =>
    revision ? `This repeats what failed in revision ${revision}: ${listPaths(repeated)}.` : [],
  );
}

/** A password that goes into a Secret needs a warning only if helm's record already holds it. */
export function describeMovedPasswords(movedPasswords: ExtractedSecrets['movedPasswords']) {
  const recorded = movedPasswords.filter(({ origin }) => origin.kind === 'live');
  const given = movedPasswords.filter(({ origin }) => origin.kind !== 'live');
  return {
    rows: given.map(({ backend }) => ({
      label: 'Password',
      text: `the ${servers[backend].product} URL goes into a Secret, not into the values`,
    })),
    remarks: recorded.map(
      ({ backend }) =>
        `The live values hold the ${servers[backend].product} URL with its password. It moves to a Secret now, but helm's older revisions still hold it: change the password when the upgrade is done.`,
    ),
  };
}
