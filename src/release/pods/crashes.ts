import pMap from 'p-map';
import { containersOf } from '../rollout/pod-state.ts';
import type { ReleasePods } from './find-pods.ts';
import { isLeftover } from './leftovers.ts';
import { type LogLine, readLogs } from './logs.ts';

/** The last run of a container that crashed or was restarted. */
export interface Crash {
  readonly pod: string;
  readonly container: string;
  readonly exitCode: number | null | undefined;
  readonly hasRecovered: boolean;
  readonly lines: readonly LogLine[];
}

const parallelReads = 5;

/** Reads the end of the log of each such container, init containers included. */
export function readCrashes(
  release: ReleasePods,
  tail: number,
  signal: AbortSignal,
): Promise<Crash[]> {
  const crashed = release.pods
    .filter((pod) => !isLeftover(pod))
    .flatMap((pod) =>
      containersOf(pod).flatMap(({ name: container, ready, state, lastState }) => {
        const endedNow = state.terminated?.exitCode ? state.terminated : undefined;
        const ended = endedNow ?? lastState.terminated;
        return ended ? { pod, container, ready, ended, previous: !endedNow } : [];
      }),
    );
  return pMap(
    crashed,
    async ({ pod, container, ready, ended, previous }) => {
      const request = { container, tail, previous };
      const { lines } = await readLogs({ ...release, pods: [pod] }, request, signal);
      const { exitCode } = ended;
      return { pod: pod.metadata.name, container, exitCode, hasRecovered: ready, lines };
    },
    { concurrency: parallelReads },
  );
}
