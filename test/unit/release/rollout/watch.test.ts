import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import type { Api, ApiFailure } from '../../../../src/cluster/types.ts';
import type { ReleaseEvent } from '../../../../src/release/events.ts';
import {
  defaultGracePeriods,
  type PossibleCause,
} from '../../../../src/release/rollout/causes/possible-cause.ts';
import { releaseShape } from '../../../../src/release/rollout/read-snapshot.ts';
import { confirmedCauses, type Sighting } from '../../../../src/release/rollout/sightings.ts';
import { watchRollout } from '../../../../src/release/rollout/watch.ts';
import { makePod, makeSet } from '../../../support/snapshots.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
const shape = releaseShape(
  parseManifest('apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: xerv}\nspec: {}\n'),
);

/** The scheduler's message for an unschedulable pod. */
const noNodes = 'no nodes available to schedule pods';
const notReady =
  '0/1 nodes are available: 1 node(s) had untolerated taint {node.kubernetes.io/not-ready: }.';

/** A fake server with a scripted answer or failure for each request. */
const fakeServer = (
  turns: readonly (ApiFailure | 'ready' | 'starting' | typeof noNodes | typeof notReady)[],
) => {
  let turn = 0;
  const now = () => turns[Math.min(turn, turns.length - 1)] ?? 'ready';
  const answer = <T>(schema: z.ZodMiniType<T>, value: (ready: boolean) => unknown) => {
    const state = now();
    return typeof state === 'object'
      ? ({ ok: false, failure: state } as const)
      : ({ ok: true, value: z.parse(schema, value(state === 'ready')) } as const);
  };
  const api = {
    get: async (path: string, schema: z.ZodMiniType<unknown>) =>
      path.includes('/statefulsets/')
        ? answer(schema, (ready) =>
            makeSet(ready ? {} : { status: { readyReplicas: 0, availableReplicas: 0 } }),
          )
        : { ok: false, failure: { kind: 'forbidden', message: path } },
    list: async (path: string, schema: z.ZodMiniType<unknown>) => {
      if (!path.includes('/pods')) return { ok: true, value: [] };
      const state = now();
      const pending = state === noNodes || state === notReady;
      const unscheduled = {
        node: null,
        phase: 'Pending',
        conditions: [
          { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: state },
        ],
      };
      const read = answer(schema, (ready) => makePod('xerv-0', pending ? unscheduled : { ready }));
      return read.ok ? { ok: true, value: [read.value] } : read;
    },
    page: async () => ({ ok: false, failure: { kind: 'forbidden', message: 'no nodes for you' } }),
    text: async () => ({ ok: true, value: '' }),
  } as unknown as Api;
  let time = Date.parse('2026-01-31T10:00:10Z');
  return {
    api,
    now: () => time,
    sleep: async (milliseconds: number) => {
      time += milliseconds;
      turn += 1;
    },
    turns: () => turn,
  };
};

const watch = async (
  server: ReturnType<typeof fakeServer>,
  timeoutSeconds = 60,
  signal = new AbortController().signal,
) => {
  const events: ReleaseEvent[] = [];
  const run = watchRollout(server, { target, shape, timeoutSeconds }, signal);
  for (;;) {
    const next = await run.next();
    if (next.done) return { events, result: next.value };
    if (next.value.type !== 'progress') events.push(next.value);
  }
};

const unreachable: ApiFailure = { kind: 'unreachable', message: 'connection refused' };
const forbidden: ApiFailure = { kind: 'forbidden', message: 'pods is forbidden' };

describe('watchRollout', () => {
  test('reports only changes', async () => {
    const server = fakeServer(['starting', 'starting', 'starting', 'ready']);

    const { events, result } = await watch(server);

    expect(events.map((event) => event.type === 'rollout' && event.ready)).toEqual([0, 1]);
    expect(result).toMatchObject({ kind: 'ready' });
  });

  test('tolerates a brief server outage', async () => {
    const server = fakeServer(['starting', unreachable, unreachable, 'ready']);

    expect((await watch(server)).result.kind).toBe('ready');
  });

  test('reports a longer server outage, and the recovery', async () => {
    const away = Array<ApiFailure>(30).fill(unreachable);
    const { events } = await watch(fakeServer(['starting', ...away, 'ready']));
    expect(events.map((event) => (event.type === 'notice' ? event.message : event.type))).toEqual([
      'rollout',
      'The cluster is not answering; trying again: connection refused',
      'The cluster answers again.',
      'rollout',
    ]);
    const moment = await watch(fakeServer(['starting', unreachable, unreachable, 'ready']));
    expect(moment.events.map(({ type }) => type)).toEqual(['rollout', 'rollout']);
  });

  test('reports an unknown result if the server stays unreachable', async () => {
    const server = fakeServer(['starting', unreachable]);
    const startedAt = server.now();

    expect((await watch(server, 5)).result).toEqual({
      kind: 'unwatchable',
      failure: unreachable,
    });
    expect((server.now() - startedAt) / 1000).toBeCloseTo(65, -1);
  });

  test.each([
    ['ready', 'ready'],
    ['starting', 'timeout'],
  ] as const)('after an outage at the time limit, a %s pod means %s', async (state, kind) => {
    const server = fakeServer([...Array<ApiFailure>(40).fill(unreachable), state]);

    expect((await watch(server, 5)).result.kind).toBe(kind);
    expect(server.turns()).toBe(40);
  });

  test.each(['starting', notReady] as const)('counts no sleep against a pod: %s', async (state) => {
    const server = fakeServer([...Array(20).fill(state), 'ready']);
    // After a longer gap, a grace period would start again anyway.
    const asleep = () => server.turns() * 8000;
    const sleepy = { ...server, asleep, now: () => server.now() + asleep() };

    expect((await watch(sleepy)).result.kind).toBe('ready');
  });

  test('waits until a cluster’s first node exists and is ready', async () => {
    const [empty, starting] = [noNodes, notReady].map((state) => Array(40).fill(state));
    const grown = fakeServer([...(empty ?? []), ...(starting ?? []), 'ready']);
    expect((await watch(grown, 600)).result.kind).toBe('ready');

    const stuck = await watch(fakeServer(starting ?? []), 600);
    expect(stuck.result.kind).toBe('failing');
  });

  test('ends at once without permission to read', async () => {
    const server = fakeServer([forbidden]);

    expect((await watch(server)).result).toMatchObject({ kind: 'unwatchable' });
    expect(server.turns()).toBe(0);
  });

  test('polls often at first, then backs off', async () => {
    const server = fakeServer(['starting']);

    await watch(server, 60);

    expect(server.turns()).toBeGreaterThan(30);
    expect(server.turns()).toBeLessThan(50);
  });

  test('stops on abort', async () => {
    const controller = new AbortController();
    controller.abort();

    expect((await watch(fakeServer(['starting']), 60, controller.signal)).result.kind).toBe(
      'stopped',
    );
  });
});

describe('settled', () => {
  const possibleCause = (
    settles: PossibleCause['settles'],
    key = 'a',
    group = key,
  ): PossibleCause => ({
    key,
    group,
    settles,
    diagnosis: { cause: 'unknown', object: key, message: '', evidence: [], next: '' },
  });

  test('waits as long as each kind of cause may take to clear', () => {
    const sightings = new Map<string, Sighting>();
    const at = (seconds: number) =>
      confirmedCauses([possibleCause('image')], sightings, seconds * 1000, defaultGracePeriods)
        .length;

    expect([at(0), at(5), at(10), at(19), at(20)]).toEqual([0, 0, 0, 0, 1]);
  });

  test('restarts the timer for a cause that went away, but not for one that flickered', () => {
    const sightings = new Map<string, Sighting>();
    const at = (seconds: number, found: readonly PossibleCause[]) =>
      confirmedCauses(found, sightings, seconds * 1000, defaultGracePeriods).length;

    at(0, [possibleCause('image')]);
    at(8, []);
    expect(at(9, [possibleCause('image')])).toBe(0);
    expect(at(16, [possibleCause('image')])).toBe(0);
    expect(at(20, [possibleCause('image')])).toBe(1);
    at(30, []);
    expect(at(31, [possibleCause('image')])).toBe(0);
  });

  test('a transient cause never ends the watch, and a certain one is reported with its group', () => {
    const found = [
      possibleCause('now', 'a', 'image x'),
      possibleCause('image', 'b', 'image x'),
      possibleCause('never', 'c'),
    ];

    expect(confirmedCauses(found, new Map(), 0, defaultGracePeriods).map(({ key }) => key)).toEqual(
      ['a', 'b'],
    );
  });
});
