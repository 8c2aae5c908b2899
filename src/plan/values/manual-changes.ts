import { manualChangesCheck } from '../../checks/release/manual-changes.ts';
import type { FlagValues } from '../../cli/flag-values.ts';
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

/** Makes a draft. With `--manual-changes keep`, the draft's values include the manual changes. */
export async function makeDraftWithManualChanges(
  context: CommandContext,
  session: Session,
  request: DraftRequest,
): Promise<Draft> {
  const draft = await makeDraft(context, session, request);
  const manualValues =
    request.manualChanges === 'keep' && (await readManualValues(context, draft, 'upgrade'));
  return manualValues
    ? { ...(await makeDraft(context, session, { ...request, manualValues })), manualValues }
    : draft;
}

/**
 * Returns the values that keep the manual changes which the draft would revert, or undefined if it
 * reverts none.
 * @param revision the target of a rollback
 */
export async function readManualValues(
  context: CommandContext,
  draft: Draft,
  action: 'upgrade' | 'rollback',
  revision?: StoredRelease,
): Promise<Tree | undefined> {
  const { cluster } = await checkDraft(context, draft, action, {
    checks: [manualChangesCheck],
    ...(revision && { revision }),
  });
  // XV-907 reports when the manual changes cannot be read.
  const changes = (await cluster.ifKnown(manualChanges)) ?? [];
  return changes.length === 0 ? undefined : valuesToKeep(changes, draft.effective, draft.layers);
}
