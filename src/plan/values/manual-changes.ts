import { manualChangesCheck } from '../../checks/release/manual-changes.ts';
import type { FlagValues } from '../../cli/flag-values.ts';
import { xervClaim } from '../../cluster/objects/xerv-objects.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ManualChoice } from '../../facts/check-input.ts';
import { manualChanges } from '../../facts/reads/change.ts';
import type { Tree } from '../../values/tree.ts';
import { checkDraft } from '../check-draft.ts';
import { type Draft, type DraftRequest, makeDraft } from '../draft.ts';
import type { Session } from '../session.ts';
import { valuesToKeep } from './manual-values.ts';

export function readManualChoice(flags: FlagValues): ManualChoice | undefined {
  return flags.text('manual-changes') as ManualChoice | undefined;
}

/** Makes a draft whose values include the manual changes that stay. */
export async function makeDraftWithManualChanges(
  context: CommandContext,
  session: Session,
  request: DraftRequest,
): Promise<Draft> {
  const draft = await makeDraft(context, session, request);
  const manualValues = await readManualValues(context, draft, 'upgrade');
  return manualValues
    ? { ...(await makeDraft(context, session, { ...request, manualValues })), manualValues }
    : draft;
}

/**
 * Returns the values that keep the manual changes which the draft would revert, or undefined if none
 * stays. With `keep` all of them stay, and with `overwrite` only a grown PVC.
 * @param revision the target of a rollback
 */
export async function readManualValues(
  context: CommandContext,
  draft: Draft,
  action: 'upgrade' | 'rollback',
  revision?: StoredRelease,
): Promise<Tree | undefined> {
  const keepsAll = draft.manualChanges === 'keep';
  const keepsSize = draft.manualChanges === 'overwrite' && xervClaim(draft.current.recorded);
  if (!keepsAll && !keepsSize) return undefined;

  const { cluster } = await checkDraft(context, draft, action, {
    checks: [manualChangesCheck],
    ...(revision && { revision }),
  });
  // XV-907 reports when the manual changes cannot be read.
  const changes = (await cluster.ifKnown(manualChanges)) ?? [];
  const kept = changes.filter(({ isGrownVolume }) => keepsAll || isGrownVolume);
  return kept.length === 0 ? undefined : valuesToKeep(kept, draft.effective, draft.layers);
}
