import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { describeRollback } from '../../release/record/description.ts';
import { helmNameOf } from '../../release/target.ts';
import { type Attempt, type StepResult, unfinished } from './step.ts';

/** Adds the description to helm's record, because `helm rollback` takes none. A failure only warns. */
export async function* recordDescription(
  { deps, change: { target }, progress }: Attempt,
  text: string,
): AsyncGenerator<ReleaseEvent, StepResult> {
  if (!progress.createdRevision) return unfinished;
  const changed = await deps.releases.change(
    { ...helmNameOf(target), revision: progress.createdRevision.revision },
    { description: describeRollback(text) },
  );
  if (changed.ok) return undefined;
  yield notice(`The description was not recorded: ${changed.failure.message}`, 'warning');
  return unfinished;
}
