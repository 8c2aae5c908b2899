import type { ReleaseEvent } from '../../release/events.ts';
import { describeRollback } from '../../release/record/description.ts';
import { type Attempt, type StepResult, unfinished } from './step.ts';

/** Adds the description to helm's record, because `helm rollback` takes none. A failure only warns. */
export async function* recordDescription(
  { deps, change: { target }, progress }: Attempt,
  text: string,
): AsyncGenerator<ReleaseEvent, StepResult> {
  if (!progress.createdRevision) return unfinished;
  const changed = await deps.releases.change(
    {
      namespace: target.namespace,
      name: target.release,
      revision: progress.createdRevision.revision,
    },
    { description: describeRollback(text) },
  );
  if (changed.ok) return undefined;
  const message = `The description was not recorded: ${changed.failure.message}`;
  yield { type: 'notice', level: 'warning', message };
  return unfinished;
}
