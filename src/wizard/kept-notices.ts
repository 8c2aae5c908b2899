// The screen of a rollout vanishes when the change ends. The later screens keep its notices that still hold.

import { exitCodes } from '../base/exit-codes.ts';
import type { Line } from '../plain/line.ts';
import type { NoticeEvent, NoticeLife, ReleaseEvent } from '../release/events.ts';
import type { Outcome } from '../release/outcome.ts';
import type { Followed } from './ui.ts';

const lifeOf = ({ level, brief }: NoticeEvent): NoticeLife =>
  brief?.life ?? (level === 'warning' ? 'lasting' : 'passing');

/** Passes the events on, and adds the notices that outlast the change to `kept`. */
export async function* keepNotices(
  events: AsyncGenerator<ReleaseEvent, Outcome>,
  kept: NoticeEvent[],
): AsyncGenerator<ReleaseEvent, Outcome> {
  for (;;) {
    const { done, value } = await events.next();
    if (done) return value;
    if (value.type === 'notice' && lifeOf(value) !== 'passing' && !includes(kept, value))
      kept.push(value);
    yield value;
  }
}

const includes = (notices: readonly NoticeEvent[], { message }: NoticeEvent): boolean =>
  notices.some((notice) => notice.message === message);

/** Leaves out the notices and warnings of each change that a later one repeats or outdates. */
export const withoutOutdated = (changes: readonly Followed[]): Followed[] =>
  changes.map((change, index) => afterLater(change, changes.slice(index + 1)));

function afterLater(change: Followed, later: readonly Followed[]): Followed {
  const isReplaced = later.some(
    ({ place, outcome, event }) =>
      place === change.place && outcome.exitCode !== exitCodes.notReady && !event.untouched,
  );
  const repeated = later.flatMap(({ notices = [] }) => notices);
  const notices = (change.notices ?? []).filter(
    (notice) => !includes(repeated, notice) && (!isReplaced || lifeOf(notice) === 'lasting'),
  );
  return { ...change, notices, event: { ...change.event, ...(isReplaced && { warnings: [] }) } };
}

export const noticeLines = ({ notices = [] }: Followed): Line[] =>
  notices.map(({ level, message }) => ({
    text: message,
    ...(level === 'warning' && { sign: 'warning' }),
  }));

/** The outcome of a change, with its kept notices as a part of its state and its warnings. */
export function outcomeWithNotices({ event, notices = [] }: Followed): Followed['event'] {
  const textsOf = (level: NoticeEvent['level']) =>
    notices.filter((notice) => notice.level === level).map(({ message }) => message);
  const state = [event.brief?.state ?? event.state, ...textsOf('info')].filter(Boolean).join('\n');
  return {
    ...event,
    warnings: [...(event.warnings ?? []), ...textsOf('warning')],
    brief: { ...event.brief, state },
  };
}
