import { Box, useAnimation } from 'ink';
import { useContext } from 'react';
import { clock } from '../base/clock.ts';
import { timeAwake } from '../base/heartbeat.ts';
import { describeCount, drawBar, elapsedTime, type LiveProgress } from '../plain/live-progress.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { Spinner } from './Busy.tsx';
import { Lines } from './Lines.tsx';
import { Look } from './Look.ts';
import { layOutRollout } from './rollout-layout.ts';
import { Screen, useContentSize } from './Screen.tsx';
import { Text } from './Text.tsx';
import { useKeys } from './use-keys.ts';
import { useWindow } from './Window.tsx';

interface RolloutProps {
  readonly title: string;
  /** The steps and notices so far. */
  readonly events: readonly ReleaseEvent[];
  readonly progress: LiveProgress;
}

/** A running change: its steps, a bar, every pod as it comes up, and what holds it up. */
export function Rollout({ title, events, progress }: RolloutProps) {
  // The clock and the countdown move without an event.
  useAnimation({ interval: 500 });
  const time = timeAwake(clock);
  const giveUp = progress.wait?.giveUp;
  useKeys((_, key) => {
    if (key.escape) giveUp?.();
  });

  const { gap } = useWindow();
  const size = { ...useContentSize({ title }), gap };
  const { past, running, pods, trouble } = layOutRollout(events, progress, time, size);
  return (
    <Screen title={title} keys={['ctrl+c quit']} backLabel={giveUp && 'stop waiting'}>
      <Lines lines={past} />
      <Box columnGap={1}>
        <Box flexShrink={0}>
          <Spinner />
        </Box>
        <Box flexGrow={1}>
          <Text wrap="truncate-end">{running}</Text>
        </Box>
        {!progress.count && <Clock progress={progress} time={time} />}
      </Box>
      <Box height={gap} />
      <Bar progress={progress} time={time} />
      <Lines lines={pods} />
      <Lines lines={trouble} />
    </Screen>
  );
}

interface Moment {
  readonly progress: LiveProgress;
  readonly time: number;
}

function Bar({ progress, time }: Moment) {
  const { unicode } = useContext(Look);
  const { columns } = useWindow();
  const { count } = progress;
  if (!count) return null;
  const [filled, empty] = drawBar(count, Math.min(40, columns - 40), unicode);
  return (
    <Box columnGap={2}>
      <Text>
        <Text color="green">{filled}</Text>
        <Text dimColor>{empty}</Text>
      </Text>
      <Box flexGrow={1}>
        <Text bold wrap="truncate-end">
          {describeCount(count)}
        </Text>
      </Box>
      <Clock progress={progress} time={time} />
    </Box>
  );
}

function Clock({ progress, time }: Moment) {
  return (
    <Box flexShrink={0}>
      <Text dimColor>{elapsedTime(progress, time)}</Text>
    </Box>
  );
}
