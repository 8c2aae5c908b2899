import { isDeepStrictEqual } from 'node:util';
import { isLimit } from '../../checks/causes.ts';
import { checksFor } from '../../checks/for-chart.ts';
import type { CheckId, Finding } from '../../checks/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { Preview } from '../../release/preview.ts';
import { versionIn } from '../../release/xerv-version.ts';
import { checkDraft } from '../check-draft.ts';
import type { Draft } from '../draft.ts';
import { dangerIn } from './dangers.ts';
import { liveSide, type Rendered } from './settings.ts';

/** These warnings only matter when a pod stops or starts. */
const aboutNewPods: readonly CheckId[] = [
  ...(['XV-103', 'XV-107', 'XV-201', 'XV-202', 'XV-205', 'XV-303', 'XV-304', 'XV-801'] as const),
  ...(['XV-802', 'XV-803', 'XV-808', 'XV-809', 'XV-810', 'XV-811'] as const),
];

/** Finds the warnings that the live release has, too, and that this change makes no worse. */
export async function findEarlierWarnings(
  context: CommandContext,
  draft: Draft,
  wanted: Pick<Rendered, 'objects'>,
  { findings, preview }: { readonly findings: readonly Finding[]; readonly preview: Preview },
): Promise<readonly Finding[]> {
  const { live } = draft;
  const warnings = findings.filter((finding) => mayBeEarlier(finding, preview));
  // If helm could not apply the live revision, its manifest does not describe the running pods.
  if (live?.status !== 'deployed' || warnings.length === 0) return [];

  const before = liveSide(draft, live);
  const { findings: earlier } = await checkDraft(
    context,
    { ...draft, values: live.values, effective: before.effective, secrets: [] },
    'upgrade',
    {
      dryRun: false,
      revision: live,
      checks: checksFor(draft.chart).filter(({ id }) => warnings.some(({ check }) => check === id)),
    },
  );

  const isNewVersion = versionIn(before.objects) !== versionIn(wanted.objects);
  const isSame = (finding: Finding, earlierFinding: Finding) =>
    finding.check === earlierFinding.check &&
    finding.status === earlierFinding.status &&
    isDeepStrictEqual(finding.evidence, earlierFinding.evidence) &&
    // The message about a limit differs between XERV versions, although the limit is the same.
    (finding.message === earlierFinding.message || (isNewVersion && isLimit(finding)));
  return warnings.filter((finding) =>
    earlier.some((earlierFinding) => isSame(finding, earlierFinding)),
  );
}

/** Returns false for a warning about the change itself, whatever the live release has. */
export function mayBeEarlier(finding: Finding, { objects, steps, opens }: Preview): boolean {
  const { status, category, check } = finding;
  if (status !== 'warn' || category === 'release' || dangerIn(finding, opens)) return false;
  // This check compares with the running members, so it always describes the change.
  if (check === 'XV-209') return false;
  // Someone may have deleted the PVC long after the last change, so this warning is always news.
  if (check === 'XV-312') return false;
  const movesPods =
    steps.some(({ stops = [] }) => stops.length > 0) ||
    objects.some(({ changes }) => changes.some(({ path }) => path === 'spec.replicas'));
  return !movesPods || !aboutNewPods.includes(check);
}
