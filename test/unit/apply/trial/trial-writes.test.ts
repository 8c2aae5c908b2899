import { expect, test } from 'vitest';
import { unfinished } from '../../../../src/apply/steps/step.ts';
import { type Change, failed, openChange } from '../../../support/memory/change.ts';
import { plannedSecret, podTemplate, raftSet } from '../../../support/memory/manifests.ts';

const members = ['xerv-0', 'xerv-1', 'xerv-2'];
const deletion = expect.stringMatching(/^DELETE pods\/xerv-trial-/);
const runTrial = ({ run, pod }: Change, hasNewPipeline = false) =>
  run('in a short-lived pod', {
    trials: [
      {
        template: pod('xerv-0'),
        selectedLabels: [],
        newImages: ['xerv'],
        hasNewPipeline,
        exposedPod: 'xerv-0',
        nodeName: 'node-0',
      },
    ],
  });

test.each([
  { image: 'xerv:2', end: undefined },
  { image: 'unpullable', end: 'trial-failed' },
])(
  'the trial of $image creates and deletes its own pod, and nothing else',
  async ({ image, end }) => {
    const change = await openChange({
      from: [raftSet({ replicas: 1, template: podTemplate(image) })],
      change: { secrets: [plannedSecret('api')] },
    });
    expect((await runTrial(change))?.kind).toBe(end);
    expect(change.requests()).toEqual(['POST pods', deletion]);
    expect(change.api.names('Pod')).toEqual(['xerv-0']);
  },
);

test('the pod is deleted even if its creation got no answer', async () => {
  const change = await openChange();
  change.server.losesAnswerTo = /^POST/;
  expect(await runTrial(change)).toBe(unfinished);
  expect(change.api.names('Pod')).toEqual(members);
});

test.each([
  { refusal: 'a missing permission', status: 403, attempts: 1 },
  { refusal: 'a policy', status: 422, attempts: 4 },
])(
  '$refusal ends the trial after attempt $attempts, and nothing is deleted',
  async ({ status, attempts }) => {
    const change = await openChange();
    change.api.refuse(/^POST pods/, status);
    expect(await runTrial(change)).toBe(unfinished);
    expect(change.requests()).toEqual(Array(attempts).fill('POST pods'));
    expect(change.warnings).toHaveLength(1);
  },
);

test('only the pipeline’s Secret precedes the pod, which is not created without it', async () => {
  const { pending, ...secret } = plannedSecret('flow');
  const flow = {
    ...secret,
    pending: {
      ...pending,
      backend: 'pipeline',
      pipeline: { name: 'hello', file: 'hello.yaml' },
    } as typeof pending,
  };
  const change = await openChange({ change: { secrets: [plannedSecret('api'), flow] } });
  change.api.refuse(/^POST secrets/);
  expect(await runTrial(change, true)).toMatchObject(failed);
  expect(change.sent).toMatchObject([
    { request: 'POST secrets', body: { metadata: { name: 'flow' } } },
  ]);
});

test('a refused deletion of an ended trial pod does not spare the others', async () => {
  const { api, run, pod } = await openChange();
  for (const name of ['trial-a', 'trial-b'])
    api.put({ kind: 'Pod', metadata: { name }, spec: podTemplate().spec });
  api.refuse(/^DELETE pods\/trial-a/);
  expect(
    await run('delete the ended trial', { endedTrials: ['trial-a', 'trial-b'].map(pod) }),
  ).toBe(unfinished);
  expect(api.names('Pod')).toEqual(['trial-a', ...members]);
});
