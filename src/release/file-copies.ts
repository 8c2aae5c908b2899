import type { FileCopy, ReleaseEvent } from './events.ts';
import type { Outcome, OutcomeEvent } from './outcome.ts';

export const describeFileCopy = ({ file, path }: FileCopy): string =>
  `The old content of ${file} is kept in ${path}.`;

export const describeCopies = ({ copies = [] }: Pick<OutcomeEvent, 'copies'>): string[] =>
  copies.map(describeFileCopy);

/** Adds the copies that an action has made to its outcome, however the action ends. */
export async function* withCopies(
  events: AsyncGenerator<ReleaseEvent, Outcome>,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const copies: FileCopy[] = [];
  for (;;) {
    const { done, value } = await events.next();
    if (done) return value;
    if (value.type === 'notice' && value.copy) copies.push(value.copy);
    yield value.type === 'outcome' && copies.length > 0 ? { ...value, copies } : value;
  }
}
