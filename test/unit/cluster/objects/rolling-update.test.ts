import { expect, test } from 'vitest';
import {
  deploymentLimits,
  statefulSetUnavailable,
} from '../../../../src/cluster/objects/rolling-update.ts';

test.each([
  { replicas: 1, surge: 1, unavailable: 0 },
  { replicas: 3, surge: 1, unavailable: 0 },
  { replicas: 5, surge: 2, unavailable: 1 },
  { replicas: 50, maxSurge: '14%', maxUnavailable: '58%', surge: 7, unavailable: 29 },
  { replicas: 2, maxSurge: '1%', maxUnavailable: 0, surge: 1, unavailable: 0 },
  { replicas: 2, maxSurge: '0%', maxUnavailable: '1%', surge: 0, unavailable: 1 },
  { replicas: 3, maxSurge: 0, surge: 0, unavailable: 1 },
  { replicas: 2, maxSurge: 5, maxUnavailable: 5, surge: 2, unavailable: 2 },
  { replicas: 0, maxSurge: 0, maxUnavailable: 1, surge: 0, unavailable: 0 },
])(
  'a Deployment of $replicas with maxSurge $maxSurge and maxUnavailable $maxUnavailable adds $surge and stops $unavailable',
  ({ replicas, surge, unavailable, ...rollingUpdate }) => {
    const limits = deploymentLimits({ strategy: { rollingUpdate } }, replicas);
    expect(limits).toEqual({ surge, unavailable });
  },
);

test('Recreate stops every pod and adds none', () => {
  const limits = deploymentLimits({ strategy: { type: 'Recreate' } }, 3);
  expect(limits).toEqual({ surge: 0, unavailable: 3 });
});

test.each([
  { replicas: 5, stops: 1 },
  { replicas: 5, maxUnavailable: 2, stops: 2 },
  { replicas: 5, maxUnavailable: '50%', stops: 2 },
  { replicas: 3, maxUnavailable: '10%', stops: 1 },
  { replicas: 50, maxUnavailable: '58%', stops: 29 },
])(
  'a StatefulSet of $replicas with maxUnavailable $maxUnavailable stops $stops at once',
  ({ replicas, stops, ...rollingUpdate }) => {
    expect(statefulSetUnavailable({ updateStrategy: { rollingUpdate } }, replicas)).toBe(stops);
  },
);
