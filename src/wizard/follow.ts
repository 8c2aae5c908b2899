import { exitCodes } from '../base/exit-codes.ts';
import { createEventFormatter } from '../plain/event-lines.ts';
import type { ReleaseEvent } from '../release/events.ts';
import type { Outcome } from '../release/outcome.ts';
import { forTour } from '../review/report.ts';
import type { Ending, Failure, Quit } from './results.ts';
import type { WizardState } from './state.ts';
import type { Followed } from './ui.ts';

/** Follows a change to its end. */
export async function follow(
  { ui, context, ended }: WizardState,
  title: string,
  events: AsyncGenerator<ReleaseEvent, Outcome>,
  ranBefore?: number,
): Promise<Ending | Failure> {
  // The exit code of an earlier change no longer holds.
  context.concluded(exitCodes.cancelled);
  const { outcome, event } = await ui.follow(title, events);
  ended.push({ outcome, event });
  context.concluded(outcome.exitCode);
  // After Ctrl+C the wizard asks nothing more.
  if (event.outcome === 'failed' && !context.signal.aborted)
    return {
      kind: 'failed',
      title,
      outcome,
      event,
      ranBefore: event.untouched ? undefined : ranBefore,
    };
  return endingOf(context, { outcome, event });
}

/** Returns the exit code of a change, and the lines to print once the screen is gone. */
export function endingOf(
  context: Pick<WizardState['context'], 'palette' | 'env'>,
  { outcome, event }: Followed,
): Ending {
  const lines = createEventFormatter(context.palette)(forTour(context, event));
  return { kind: 'ended', exitCode: outcome.exitCode, lines };
}

/** Reports the ending of the whole run: after a change, quitting shows that change's result. */
export function completeEnding({ context, ended }: WizardState, result: Ending | Quit): Ending {
  const last = ended.at(-1);
  if (!last) {
    if (result.kind === 'ended') return result;
    return { kind: 'ended', exitCode: exitCodes.cancelled, lines: [context.writes.describe()] };
  }
  const { exitCode, lines } = result.kind === 'quit' ? endingOf(context, last) : result;
  const earlier = ended
    .slice(0, -1)
    .filter(({ event }) => event.outcome === 'done')
    .flatMap(({ outcome, event }) => {
      // Only the last change can say what runs now, so earlier changes leave that out.
      const brief = { ...event, state: '', xerv: [], next: [] };
      return endingOf(context, { outcome, event: brief }).lines;
    });
  return { kind: 'ended', exitCode, lines: [...earlier, ...lines] };
}
