// @module-tag slow
import { expect, test, vi } from 'vitest';
import * as review from '../../../src/wizard/review-plan.ts';
import { currentValues } from '../../../src/wizard/state.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { presets } from '../../support/wizard-state.ts';

/** Four nodes are too few for Raft's preset, and the metrics API lets KEDA scale on CPU. */
async function openSmallLab(): Promise<Lab> {
  const lab = await openLab();
  lab.api.remove('Node', 'node-4');
  lab.api.put({
    kind: 'APIService',
    metadata: { name: 'v1beta1.metrics.k8s.io' },
    spec: { service: { namespace: 'kube-system', name: 'metrics-server' } },
    status: { conditions: [{ type: 'Available', status: 'True' }] },
  });
  return lab;
}

/** Presses Enter until the review, but Tab on the question with this number. */
async function reachReview({ wizard, pressCtrlC }: Lab, flags: string, tabAt?: number) {
  const reviewPlan = vi
    .spyOn(review, 'reviewPlan')
    .mockClear()
    .mockImplementation(async ({ context }) => {
      pressCtrlC();
      throw context.signal.reason;
    });
  let questions = 0;
  await wizard(({ title = '', offersReview }) => {
    expect(questions, title).toBeLessThan(30);
    if (title.startsWith('Not installed')) return 'Install it later';
    return offersReview && questions++ === tabAt ? 'tab' : 'enter';
  }, `--context lab --fresh ${flags}`);
  const state = reviewPlan.mock.lastCall?.[0] ?? expect.unreachable('no review');
  return { answers: state.choices.answers, values: currentValues(state).values };
}

const starts = presets.flatMap(({ name, isAddition }) => [
  `--preset ${name}`,
  ...(isAddition ? [`--preset redis --preset ${name}`] : []),
]);

// Tab on the first question skips all others.
test.each(starts)('with %s, Tab gives the values of Enter', async (flags) => {
  const lab = await openSmallLab();
  const { values } = await reachReview(lab, flags);
  expect((await reachReview(lab, flags, 0)).values).toEqual(values);
});

test('Tab adds only the answers that change a value', async () => {
  const { answers } = await reachReview(await openSmallLab(), '--preset redis --preset keda', 0);
  expect(answers).toMatchObject({ 'keda-triggers': 'cpu' });
  expect(answers).not.toHaveProperty('mesh');
});

test('a resumed review keeps its replicas, although they no longer fit', async () => {
  const { wizard, api } = await openLab();
  await wizard(['Production Raft cluster', 'esc', 'tab'], '--context lab');
  api.remove('Node', 'node-4');
  expect((await wizard([], '--context lab --resume')).last?.text).toContain('Replicas  5');
});

test.each([
  { nodes: 4, open: openSmallLab, isSaid: true },
  { nodes: 5, open: openLab, isSaid: false },
])('on $nodes nodes, the review explains fewer replicas: $isSaid', async ({ open, isSaid }) => {
  const { wizard } = await open();
  const { last } = await wizard(['Production Raft cluster', 'esc', 'tab'], '--context lab');
  expect(last?.verb).toBe('install');
  expect(last?.text.includes('Its 5 replicas do not fit')).toBe(isSaid);
});
