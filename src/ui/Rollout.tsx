import { Box } from 'ink';
import { useEffect, useState } from 'react';
import type { Line } from '../plain/line.ts';
import { podSigns } from '../plain/rollout-lines.ts';
import type { ReleaseEvent } from '../release/events.ts';
import { countRestarts, describeReason } from '../release/rollout/pod-state.ts';
import { countPods } from '../release/rollout/rollout-state.ts';
import { Spinner } from './Busy.tsx';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';

/** The progress of a change: its steps, and every pod as it comes up. */
export function Rollout({
  title,
  events,
}: {
  readonly title: string;
  readonly events: readonly ReleaseEvent[];
}) {
  const rollout = events.findLast((event) => event.type === 'rollout');
  const pods = rollout?.pods ?? [];
  const width = Math.max(0, ...pods.map(({ name }) => name.length));

  return (
    <Screen title={title} keys={['ctrl+c stop']}>
      <Lines lines={stepLines(events)} />
      {rollout && (
        <Box marginTop={1}>
          <Text bold>{describeReady(rollout)}</Text>
        </Box>
      )}
      <Lines
        lines={pods.map((pod) => ({
          sign: podSigns[pod.state],
          text: [
            pod.name.padEnd(width),
            pod.state.padEnd(11),
            pod.node,
            describeReason(pod),
            pod.restarts > 0 && countRestarts(pod.restarts),
          ]
            .filter(Boolean)
            .join('  '),
        }))}
      />
      <Box marginTop={1}>
        <Spinner />
        <Text> </Text>
        <Elapsed />
      </Box>
    </Screen>
  );
}

/** Ready pods of the previous revision count, too: each has its green line below. */
function describeReady({
  ready,
  wanted,
  pods,
}: Extract<ReleaseEvent, { type: 'rollout' }>): string {
  const allReady = pods.filter(({ state }) => state === 'ready').length;
  return countPods({ ready, wanted, earlierReady: allReady - ready });
}

const stepSigns = { started: 'running', done: 'done', unfinished: 'waiting' } as const;

/** Each step once, in its latest state. */
function stepLines(events: readonly ReleaseEvent[]): readonly Line[] {
  const steps = new Map<string, Line>();
  for (const event of events) {
    if (event.type === 'step')
      steps.set(event.step, {
        text: event.brief ?? event.step,
        sign: stepSigns[event.state],
      });
    if (event.type === 'removed')
      steps.set(event.object, { text: `removed ${event.object}`, sign: 'done' });
    if (event.type === 'notice')
      steps.set(event.message, {
        text: event.message,
        sign: event.level === 'warning' ? 'warning' : 'waiting',
      });
  }
  return [...steps.values()];
}

function Elapsed() {
  const [startedAt] = useState(Date.now);
  const [now, setNow] = useState(startedAt);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const seconds = Math.round((now - startedAt) / 1000);
  const paddedSeconds = String(seconds % 60).padStart(2, '0');
  return (
    <Text dimColor>
      {Math.floor(seconds / 60)}:{paddedSeconds}
    </Text>
  );
}
