import { expect, test } from 'vitest';
import { withRecovery } from '../../../src/wizard/recovered.ts';
import type { Followed } from '../../../src/wizard/ui.ts';

const healthy = {
  release: { revision: 2 },
  health: 'healthy',
  problems: [],
  pods: [{ state: 'ready' }],
};
const failure = {
  event: {
    next: [],
    warnings: ['about old pods', 'other'],
    brief: {
      unready: { revision: 2, undoAdvice: [], stepsLeft: [] },
      untilRestart: ['about old pods'],
    },
  },
  change: { action: 'upgrade', target: { context: 'lab', namespace: 'xerv', release: 'xerv' } },
};

test.each([
  ['that revision is healthy', {}, true],
  ['a colleague’s later revision is healthy', { release: { revision: 3 } }, false],
  ['XERV is failing beside ready pods', { health: 'failing' }, false],
  ['an old pod still serves', { pods: [{ state: 'ready', isOutdated: true }] }, false],
  ['no pod runs', { pods: [] }, false],
])('a failed rollout, once %s', (_, status, hasRecovered) => {
  const followed = { ...failure, since: { last: { ...healthy, ...status } } };
  const { event } = withRecovery(followed as unknown as Followed);
  expect(event.brief?.hasRecovered ?? false).toBe(hasRecovered);
  expect(event.warnings).toEqual(hasRecovered ? ['other'] : failure.event.warnings);
});
