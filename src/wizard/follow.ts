import { createEventFormatter } from '../plain/event-lines.ts';
import type { ReleaseEvent } from '../release/events.ts';
import type { Outcome } from '../release/outcome.ts';
import { type Ending, left, type WizardState } from './state.ts';
import type { Followed } from './ui.ts';

/** A change that failed, and the revision to roll back to. */
export interface Failure extends Followed {
  /** Such as `Upgrading XERV`. */
  readonly title: string;
  readonly ranBefore: number | undefined;
}

/** Follows a change to its end. */
export async function follow(
  { ui, context, ended }: WizardState,
  title: string,
  events: AsyncGenerator<ReleaseEvent, Outcome>,
  ranBefore?: number,
): Promise<Ending | Failure> {
  const { outcome, event } = await ui.follow(title, events);
  ended.push({ outcome, event });
  context.concluded(outcome.exitCode);
  // After Ctrl+C the wizard asks nothing more.
  if (event.outcome === 'failed' && !context.signal.aborted)
    return { title, outcome, event, ranBefore };
  return endingOf(context, { outcome, event });
}

/** What is printed below the prompt once the screen is gone. */
export function endingOf(
  { palette }: Pick<WizardState['context'], 'palette'>,
  { outcome, event }: Followed,
): Ending {
  return { exitCode: outcome.exitCode, lines: createEventFormatter(palette)(event) };
}

/** Makes the ending true for the whole run: after a change, quitting tells how that one ended. */
export function completeEnding({ context, ended }: WizardState, ending: Ending): Ending {
  const last = ended.at(-1);
  if (ending !== left) return ending;
  return last ? endingOf(context, last) : { ...left, lines: [context.writes.describe()] };
}
