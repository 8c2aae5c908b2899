import { clock } from '../base/clock.ts';
import { timeAwake } from '../base/heartbeat.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { toJson } from './json.ts';
import type { LiveLine } from './live-line.ts';
import {
  advance,
  describeCount,
  describeTimeLeft,
  describeWaiting,
  elapsedTime,
  type LiveProgress,
} from './live-progress.ts';

/** Where the events of an invocation go. */
export interface Reporter {
  readonly event: (event: ReleaseEvent) => void;
}

type Write = (text: string) => void;

/** Some CI services end a job that prints nothing for minutes. */
const reminderMilliseconds = 60_000;

/** Appends lines. The live line shows the progress of a change; where none is visible, a reminder ends each long silence. */
export function createTextReporter(
  write: Write,
  format: (event: ReleaseEvent) => string[],
  live?: LiveLine,
): Reporter {
  let progress: LiveProgress | undefined;
  let reminder: NodeJS.Timeout | undefined;
  const remind = () => {
    if (progress && !live?.canDraw()) write(`${describeSilence(progress, timeAwake(clock))}\n`);
  };

  return {
    event: (event) => {
      progress = advance(progress, event, timeAwake(clock));
      if (event.type === 'outcome') live?.close();
      live?.show(progress);

      const lines = format(event);
      for (const line of lines) write(`${line}\n`);

      if (lines.length > 0 || !progress) {
        clearInterval(reminder);
        reminder = undefined;
      }
      if (progress) reminder ??= setInterval(remind, reminderMilliseconds).unref();
    },
  };
}

/** Such as ` 2:00  Still waiting: watch the pods; 3 of 5 ready; xerv-1: waiting for a node`. */
function describeSilence(progress: LiveProgress, time: number): string {
  const { step, count } = progress;
  const parts = [
    step,
    count && describeCount(count),
    describeWaiting(progress),
    describeTimeLeft(progress, time),
  ].filter(Boolean);
  return ` ${elapsedTime(progress, time)}  Still waiting: ${parts.join('; ') || 'for the cluster'}`;
}

/** One JSON document a line; the last one is the outcome. */
export function createJsonReporter(write: Write): Reporter {
  return {
    event: (event) => {
      if (event.type !== 'progress') write(toJson(event));
    },
  };
}
