import type { FileCopy, ReleaseEvent } from './events.ts';
import { mapEvents, type Outcome, type OutcomeEvent } from './outcome.ts';

export const describeFileCopy = ({ file, path }: FileCopy): string =>
  `The old content of ${file} is kept in ${path}.`;

export const describeCopies = ({ copies = [] }: Pick<OutcomeEvent, 'copies'>): string[] =>
  copies.map(describeFileCopy);

/** Adds the copies that an action has made to its outcome, however the action ends. */
export function withCopies(
  events: AsyncGenerator<ReleaseEvent, Outcome>,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const copies: FileCopy[] = [];
  return mapEvents(events, (event) => {
    if (event.type === 'notice' && event.copy) copies.push(event.copy);
    return event.type === 'outcome' && copies.length > 0 ? { ...event, copies } : event;
  });
}
