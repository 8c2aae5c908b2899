import { describe, expect, test } from 'vitest';
import { applyRelease } from '../../../src/apply/apply.ts';
import { type Step, type SteppedChange, stepFailed } from '../../../src/apply/steps/step.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import { createWrites } from '../../../src/cluster/writes.ts';
import type { ReleaseEvent } from '../../../src/release/events.ts';
import type { ReleaseWriter } from '../../../src/release/types.ts';

/** A namespace without a release, where nothing can be written. */
const deps = {
  releases: { history: async () => ({ ok: true, value: undefined }) },
  access: {},
} as unknown as ReleaseWriter;

const problem = { message: 'The disk is on fire.' };
const succeed = async () => undefined;
const fail = async () => stepFailed(problem);
const step = (name: string, run: Step['run'] = succeed): Step => ({
  kind: 'supporting',
  name: name,
  why: '',
  writes: true,
  run,
});
const helm = step('helm', async (attempt) => {
  attempt.progress.startedHelm = true;
  attempt.deps.writes.note('release xerv');
  return undefined;
});

async function apply(steps: readonly Step[], signal = new AbortController().signal) {
  const change = {
    action: 'install',
    target: { release: 'xerv', namespace: 'xerv', context: 'lab', server: '', identity: '' },
    manifest: new Manifest(''),
    running: [],
    recorded: [],
    steps,
    secrets: [],
    notes: {},
    chart: {},
  } as unknown as SteppedChange;
  const events: ReleaseEvent[] = [];
  const run = applyRelease({ ...deps, writes: createWrites() }, change, signal);
  for (;;) {
    const next = await run.next();
    if (next.done) {
      const reported = events.flatMap((event) =>
        event.type === 'step' ? `${event.step} ${event.state}` : [],
      );
      return { reported, last: events.at(-1), result: next.value };
    }
    events.push(next.value);
  }
}

describe('the steps of a plan', () => {
  test('run in order', async () => {
    const { reported, result } = await apply([step('one'), helm, step('three')]);
    expect(reported).toEqual([
      ...['one started', 'one done', 'helm started', 'helm done', 'three started', 'three done'],
    ]);
    expect(result).toEqual({ outcome: 'done', exitCode: 0 });
  });

  test('stop at the first failure, and nothing is changed before helm', async () => {
    const { reported, last, result } = await apply([step('one', fail), helm]);
    expect(reported).toEqual(['one started']);
    expect(result).toEqual({ outcome: 'failed', exitCode: 3 });
    expect(last).toMatchObject({
      message: 'The install stopped before helm was started.',
      state: 'No release xerv was created.',
      problems: [problem],
    });
  });

  test('report the release as deployed if a step after helm fails', async () => {
    const { last, result } = await apply([helm, step('two', fail)]);
    expect(result).toEqual({ outcome: 'failed', exitCode: 4 });
    expect(last).toMatchObject({ state: 'Release xerv is deployed.', problems: [problem] });
  });

  test('do not start after an abort, unless helm has already started', async () => {
    const stop = new AbortController();
    const abort = step('one', async () => {
      stop.abort();
      return undefined;
    });
    const { reported, result } = await apply([abort, helm], stop.signal);
    expect(reported).toEqual(['one started', 'one done']);
    expect(result.outcome).toBe('cancelled');
  });
});
