import { Box, useWindowSize } from 'ink';
import { useEffect, useState } from 'react';
import { adviceForKeys } from '../cli/own-command.ts';
import { briefEvidence } from '../plain/brief-evidence.ts';
import type { Line } from '../plain/line.ts';
import { podSigns } from '../plain/rollout-lines.ts';
import type { ReleaseEvent, Trouble } from '../release/events.ts';
import { countRestarts, describeReason } from '../release/rollout/pod-state.ts';
import { countPods } from '../release/rollout/rollout-state.ts';
import { countRows } from '../wizard/failure/evidence.ts';
import { Spinner } from './Busy.tsx';
import { Lines } from './Lines.tsx';
import { frameRows, Screen } from './Screen.tsx';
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
  const podLines = pods.map((pod) => ({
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
  }));

  const steps = stepLines(events);
  const trouble = currentTrouble(events);
  const freeRows = useWindowSize().rows - frameRows - rowsAroundPods - countRows(podLines);

  return (
    <Screen title={title} keys={['ctrl+c stop']}>
      <Lines lines={trouble ? withTrouble(steps, trouble, freeRows) : steps} />
      {rollout && (
        <Box marginTop={1}>
          <Text bold>{describeReady(rollout)}</Text>
        </Box>
      )}
      <Lines lines={podLines} />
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
    if (event.type === 'notice' && !event.brief?.trouble)
      steps.set(event.message, {
        text: event.message,
        sign: event.level === 'warning' ? 'warning' : 'waiting',
      });
  }
  return [...steps.values()];
}

/** The count of the pods and the clock, each with its margin. */
const rowsAroundPods = 4;

/** Cuts a message to two rows. The scheduler gives its reason first, and a node gives it last. */
const withoutMiddle = (text: string): string =>
  text.length > 140 ? text.replace(/^(.{0,65}) .*? (.{0,65})$/, '$1 … $2') : text;

/** The trouble for which the running step still waits. */
function currentTrouble(events: readonly ReleaseEvent[]): Trouble | undefined {
  const last = events.findLast((event) =>
    event.type === 'notice'
      ? event.brief?.trouble || event.brief?.endsTrouble
      : event.type === 'step' || event.type === 'failure',
  );
  return last?.type === 'notice' ? last.brief?.trouble : undefined;
}

/** Fits a trouble above the pods. The oldest steps give way first, then the quote, and then long advice. */
function withTrouble(steps: readonly Line[], { diagnosis, wait }: Trouble, rows: number): Line[] {
  const said = briefEvidence(diagnosis).toSorted((a, b) => b.length - a.length)[0] ?? '';
  const advice = adviceForKeys(diagnosis.next)
    .split('\n')
    .filter(Boolean)
    .map((text, index) => ({ text: index === 0 ? `If it stays: ${text}` : text }));
  const cause: Line = { text: diagnosis.message, sign: 'warning' };
  const quote: Line = { text: withoutMiddle(said), tone: 'faint' };
  const limit: Line = { text: wait, tone: 'strong' };
  const forms = [
    [cause, quote, limit, ...advice],
    [cause, limit, ...advice],
  ];
  const shortest = [cause, limit, ...advice.slice(0, 1)];
  const lines = forms.find((form) => countRows(form) <= rows) ?? shortest;

  // The trouble says more than the notices of earlier waits.
  const others = steps.filter(({ sign }) => sign !== 'waiting');
  const fitting = others.filter(
    (_, index) => countRows([...others.slice(index), ...lines]) <= rows,
  );
  return [...fitting, ...lines];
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
