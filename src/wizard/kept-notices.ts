// The screen of a rollout vanishes when the change ends. The later screens keep its notices that still hold.

import { exitCodes } from '../base/exit-codes.ts';
import type { Line } from '../plain/line.ts';
import type { NoticeEvent, NoticeLife, ReleaseEvent } from '../release/events.ts';
import { mapEvents, type Outcome } from '../release/outcome.ts';
import type { ReleaseStatus } from '../release/status/release-status.ts';
import type { Followed } from './ui.ts';

const lifeOf = ({ level, brief }: NoticeEvent): NoticeLife =>
  brief?.life ?? (level === 'warning' ? 'lasting' : 'passing');

/** Passes the events on, and adds the notices that outlast the change to `kept`. */
export function keepNotices(
  events: AsyncGenerator<ReleaseEvent, Outcome>,
  kept: NoticeEvent[],
): AsyncGenerator<ReleaseEvent, Outcome> {
  return mapEvents(events, (event) => {
    if (event.type === 'notice' && lifeOf(event) !== 'passing' && !includes(kept, event))
      kept.push(event);
    return event;
  });
}

const includes = (notices: readonly NoticeEvent[], { message }: NoticeEvent): boolean =>
  notices.some((notice) => notice.message === message);

/** A plan or a change repeats some notices of the home screen, or continues their last sentence. */
export const repeatsNotice = (text: string, notices: Iterable<string>): boolean =>
  [...notices].some((notice) => text.startsWith(notice.replace(/\.$/, '')));

export const hasTouchedRelease = ({ outcome, event }: Followed): boolean =>
  outcome.exitCode !== exitCodes.notReady && !event.untouched;

/** Leaves out of each change what a later one repeats or outdates, and what the home screen has dropped. */
export const withoutOutdated = (changes: readonly Followed[]): Followed[] =>
  changes.map((change, index) => afterLater(change, changes.slice(index + 1)));

function afterLater(followed: Followed, later: readonly Followed[]): Followed {
  const { place, since, notices = [] } = followed;
  const { warnings = [], brief } = followed.event;
  const ofRelease = later.filter((one) => one.place === place);
  const isReplaced = ofRelease.some(hasTouchedRelease) || since?.hasMovedOn;
  const isDropped = (text: string) =>
    since && repeatsNotice(text, since.notices) && !repeatsNotice(text, since.last.notices);
  const hasEnded = (text: string) => isReplaced || isDropped(text);

  const repeated = later.flatMap((one) => one.notices ?? []);
  const kept = notices.filter(
    (notice) =>
      !includes(repeated, notice) &&
      !(lifeOf(notice) === 'lasting' ? isDropped(notice.message) : hasEnded(notice.message)),
  );
  const endedAdvice = (brief?.untilNextChange ?? []).filter(hasEnded);
  const event = replaceAdvice(
    followed.event,
    endedAdvice.flatMap((text) => text.split('\n')),
  );

  // The full message counts the pods, and may repeat a warning.
  const isPast =
    ofRelease.length > 0 ||
    isReplaced ||
    warnings.some(isDropped) ||
    (since && wantedPods(since.first) !== wantedPods(since.last));
  const message = (isPast && (brief?.pastResult ?? brief?.result)) || event.message;
  return {
    ...followed,
    notices: kept,
    event: { ...event, message, warnings: warnings.filter((text) => !hasEnded(text)) },
  };
}

const wantedPods = ({ workloads }: ReleaseStatus): number =>
  workloads.reduce((sum, { wanted }) => sum + wanted, 0);

/** Takes lines out of an outcome's advice, and puts others first. */
export function replaceAdvice(
  event: Followed['event'],
  old: readonly string[],
  current: readonly string[] = [],
): Followed['event'] {
  const replace = (lines: readonly string[]) => [
    ...current,
    ...lines.filter((line) => !old.includes(line)),
  ];
  const brief = event.brief?.next && { ...event.brief, next: replace(event.brief.next) };
  return { ...event, next: replace(event.next), ...(brief && { brief }) };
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
