import { EventEmitter, on } from 'node:events';
import { exitCodes } from '../base/exit-codes.ts';
import { findSwap } from '../cluster/kubeconfig/changes.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { holdOutcome, notice, type Outcome, type OutcomeEvent } from '../release/outcome.ts';
import type { ReleaseWriter } from '../release/types.ts';

type Waiter = Pick<ReleaseWriter, 'patience'>;
type Entry<T> = IteratorResult<ReleaseEvent, T> | { readonly notice: ReleaseEvent };

const notices = {
  began: (seconds: number) =>
    notice(
      `The cluster is not answering. Waiting for it for up to ${seconds} s.`,
      'warning',
      'passing',
    ),
  ended: () => notice('The cluster answers again.'),
};

/** Adds notices about outages to the events. A step cannot yield them, because it awaits the request that waits. */
export async function* withOutageNotices<T>(
  { patience }: Waiter,
  events: AsyncGenerator<ReleaseEvent, T>,
): AsyncGenerator<ReleaseEvent, T> {
  // An automatic rollback runs within a change that listens already.
  if (!patience || patience.onOutage) return yield* events;

  // Notices and events wait in one queue, so a notice gets through while a step is still at work.
  const queue = new EventEmitter();
  const entries = on(queue, 'entry');
  const add = (entry: Entry<T>) => queue.emit('entry', entry);
  const askForEvent = () => events.next().then(add, (error) => queue.emit('error', error));
  patience.onOutage = (state) => add({ notice: notices[state](patience.seconds) });

  askForEvent();
  for (;;) {
    const [entry] = (await entries.next()).value as [Entry<T>];
    if ('notice' in entry) yield entry.notice;
    else if (entry.done) return entry.value;
    else {
      yield entry.value;
      askForEvent();
    }
  }
}

/**
 * Reports the outages of a change, and a swap of the kubeconfig. If the change fails because a signal has
 * ended the wait, it counts as cancelled.
 */
export async function* reportOutages(
  deps: Waiter & Pick<ReleaseWriter, 'access'>,
  events: AsyncGenerator<ReleaseEvent, Outcome>,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { event: held, exitCode } = yield* holdOutcome(withOutageNotices(deps, events));
  const event = await warnOfSwap(deps, held);
  if (event.outcome !== 'failed' || !deps.patience?.wasInterrupted) {
    yield event;
    return { outcome: event.outcome, exitCode };
  }
  yield {
    ...event,
    outcome: 'cancelled',
    message: 'Cancelled while waiting for the cluster.',
    ...(event.brief && { brief: { ...event.brief, quotedCause: undefined } }),
  };
  return { outcome: 'cancelled', exitCode: exitCodes.cancelled };
}

/** The commands that an outcome advises would reach the other cluster. Its warnings come before them. */
async function warnOfSwap(
  { access }: Pick<ReleaseWriter, 'access'>,
  event: OutcomeEvent,
): Promise<OutcomeEvent> {
  const swap = await findSwap(access);
  if (!swap || event.problems[0]?.message === swap.message) return event;
  const warnings = new Set([`${swap.message} ${swap.next}`, ...(event.warnings ?? [])]);
  return { ...event, warnings: [...warnings] };
}
