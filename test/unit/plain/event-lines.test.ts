import { describe, expect, it } from 'vitest';
import {
  createEventFormatter,
  createQuietFormatter,
  describeTarget,
} from '../../../src/plain/event-lines.ts';
import { createPalette } from '../../../src/plain/palette.ts';
import { createJsonReporter } from '../../../src/plain/reporter.ts';
import type { ReleaseEvent } from '../../../src/release/events.ts';
import type { PodState } from '../../../src/release/rollout/pod-state.ts';

const palette = createPalette({ colors: false, unicode: true });
const pod = (state: PodState['state'], ageSeconds = 1): PodState => ({
  name: 'xerv-0',
  state,
  reason: state === 'ready' ? '' : 'container starting',
  node: 'node-1',
  restarts: 0,
  ageSeconds,
});
const claim = { name: 'data-xerv-0', phase: 'Bound', size: '1Gi', storageClass: 'standard' };
const rollout = (...pods: PodState[]): Extract<ReleaseEvent, { type: 'rollout' }> => ({
  type: 'rollout',
  ready: 0,
  wanted: 1,
  pods,
  claims: [claim],
  elapsedSeconds: 1,
});

it('a target names release, namespace, context and server', () => {
  const where = { context: 'prod-eu', server: 'https://10.0.0.1', identity: 'uid' };
  const target = { ...where, namespace: 'xerv', release: 'xerv', flags: undefined };
  expect(describeTarget(target)).toBe(
    'release xerv in namespace xerv on prod-eu (https://10.0.0.1)',
  );
});

describe('createEventFormatter', () => {
  it('counts the restarts of a failing pod', () => {
    const format = createEventFormatter(palette);
    const crashing = { ...pod('failing'), reason: 'CrashLoopBackOff', restarts: 2 };
    expect(format(rollout(crashing))[0]).toBe(
      ' 0:00    ✗ xerv-0       failing      node-1  CrashLoopBackOff  2 restarts',
    );
  });

  it.each([
    [119, '119s'],
    [2815, '46m'],
    [30_000, '8h'],
    [900_000, '10d'],
  ])('shows a pod’s age as kubectl does: %i s', (seconds, age) => {
    const format = createEventFormatter(palette);
    format(rollout(pod('starting')));
    expect(format(rollout(pod('ready', seconds)))[0]).toMatch(new RegExp(` {2}${age}$`));
    expect(format(rollout(pod('ready', seconds * 2)))).toEqual([]);
  });

  it('appends only what changed, with the time since the first step', () => {
    let now = 0;
    const format = createEventFormatter(palette, { now: () => now });
    format({ type: 'notice', level: 'info', message: 'A prompt follows.' });
    now = 30_000;
    format({ type: 'step', step: 'helm install', state: 'started' });
    now += 2000;
    const claims = [{ ...claim, phase: 'Pending' }];
    expect(format({ ...rollout(pod('starting')), claims })).toEqual([
      ' 0:02    · data-xerv-0  Pending      1Gi  standard',
      ' 0:02    ● xerv-0       starting     node-1  container starting',
    ]);
    expect(format({ ...rollout(pod('starting', 5)), claims })).toEqual([]);
    now += 65_000;
    expect(format(rollout(pod('ready', 66)))).toEqual([
      ' 1:07    · data-xerv-0  Bound        1Gi  standard',
      ' 1:07    ✓ xerv-0       ready        node-1  66s',
    ]);
    expect(format(rollout(pod('ready', 69)))).toEqual([]);
  });

  it('leaves out bound PVCs and old pods until they change', () => {
    const format = createEventFormatter(palette);
    expect(format(rollout(pod('ready', 500)))).toEqual([]);
    expect(format(rollout({ ...pod('ready', 501), isOutdated: true }))).toEqual([]);
    expect(format(rollout(pod('ready', 1)))).toEqual([expect.stringMatching(/xerv-0 +ready/)]);
    expect(format({ ...rollout(), claims: [{ ...claim, size: '2Gi' }] })).toHaveLength(1);
  });

  it('shows a new pod that is ready at first sight', () => {
    expect(createEventFormatter(palette)(rollout(pod('ready')))).toHaveLength(1);
  });

  it('says what failed once, then the evidence and what to do', () => {
    const format = createEventFormatter(createPalette({ colors: false, unicode: false }));
    const lines = format({
      type: 'outcome',
      outcome: 'failed',
      message: 'The rollout failed: xerv-0 cannot start: the registry has no image xerv:9',
      state: 'Release xerv is deployed (revision 1); 0 of 1 pods are ready.',
      brief: { quotedCause: 'xerv-0 cannot start: the registry has no image xerv:9' },
      diagnoses: [
        {
          cause: 'image-pull',
          object: 'Pod xerv-0',
          message: 'xerv-0 cannot start: the registry has no image xerv:9',
          evidence: ['manifest unknown'],
          next: 'Choose another image: --image',
        },
        {
          cause: 'not-ready',
          object: 'Pod xerv-1',
          message: 'xerv-1 is not ready: running, not ready yet',
          evidence: [],
          next: 'See why: kubectl describe pod xerv-1',
        },
      ],
      problems: [],
      next: [],
    });
    expect(lines).toEqual([
      '',
      'x The rollout failed: xerv-0 cannot start: the registry has no image xerv:9',
      '  Release xerv is deployed (revision 1); 0 of 1 pods are ready.',
      '',
      '  Pod xerv-0',
      '    | manifest unknown',
      '    Choose another image: --image',
      '',
      '  xerv-1 is not ready: running, not ready yet',
      '    See why: kubectl describe pod xerv-1',
    ]);
  });
});

it('text output uses an event’s brief text, and JSON keeps all of it', () => {
  const step = { type: 'step', step: 'watch the pods', state: 'done' } as const;
  const event = { ...step, brief: 'the rollout is complete' };
  expect(createEventFormatter(palette)(event)).toEqual([' 0:00  ✓ the rollout is complete']);
  let json = '';
  createJsonReporter((text) => {
    json = text;
  }).event(event);
  expect(JSON.parse(json)).toEqual(step);
});

it('a run with nothing to change shows warnings, and pods only while it waits for them', () => {
  const format = createQuietFormatter(palette);
  expect(format({ ...rollout(pod('ready')), ready: 1 })).toEqual([]);
  expect(format({ type: 'notice', level: 'warning', message: 'Mind' })).toEqual([
    ' ! Warning: Mind',
  ]);
  expect(format(rollout(pod('starting')))).toHaveLength(1);
});
