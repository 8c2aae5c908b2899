import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import {
  claimDifferences,
  workloadDifferences,
} from '../../../../src/cluster/objects/immutable-fields.ts';
import { workload } from '../../../../src/cluster/objects/objects.ts';
import { parseQuantity } from '../../../../src/values/quantity.ts';
import { makeClaim } from '../../../support/snapshots.ts';

const set = (spec: object = {}, claim: object = {}) =>
  z.parse(workload, {
    metadata: { name: 'xerv' },
    spec: {
      selector: { matchLabels: { app: 'xerv' } },
      serviceName: 'xerv-headless',
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: {
            accessModes: ['ReadWriteOnce'],
            resources: { requests: { storage: '1Gi' } },
            ...claim,
          },
        },
      ],
      ...spec,
    },
  });

const fields = (live: ReturnType<typeof set>, wanted: ReturnType<typeof set>) =>
  workloadDifferences('StatefulSet', live, wanted).map(
    ({ field, live: one, wanted: other }) => `${field}: ${one} → ${other}`,
  );

describe('a StatefulSet', () => {
  test('may change everything else', () => {
    expect(
      fields(set({ replicas: 3 }), set({ replicas: 5, updateStrategy: { type: 'OnDelete' } })),
    ).toEqual([]);
  });

  test('may contain the server’s defaults', () => {
    expect(
      fields(set({ podManagementPolicy: 'OrderedReady' }, { volumeMode: 'Filesystem' }), set()),
    ).toEqual([]);
  });

  test('may not change these', () => {
    const wanted = set(
      {
        serviceName: 'other',
        podManagementPolicy: 'Parallel',
        selector: { matchLabels: { app: 'x' } },
      },
      {
        storageClassName: 'fast',
        accessModes: ['ReadWriteMany'],
        resources: { requests: { storage: '2Gi' } },
      },
    );

    expect(fields(set(), wanted)).toEqual([
      'spec.selector.matchLabels: {"app":"xerv"} → {"app":"x"}',
      'spec.serviceName: xerv-headless → other',
      'spec.podManagementPolicy: OrderedReady → Parallel',
      'spec.volumeClaimTemplates[data].spec.resources.requests.storage: 1Gi → 2Gi',
      'spec.volumeClaimTemplates[data].spec.storageClassName: not set → fast',
      'spec.volumeClaimTemplates[data].spec.accessModes: ["ReadWriteOnce"] → ["ReadWriteMany"]',
    ]);
  });

  test('may not gain or lose a template', () => {
    expect(fields(set(), set({ volumeClaimTemplates: [] }))).toEqual([
      'spec.volumeClaimTemplates[data]: present → absent',
    ]);
  });
});

test('only the selector of a Deployment is immutable', () => {
  const wanted = set({ serviceName: 'other', selector: { matchLabels: { app: 'x' } } });

  expect(workloadDifferences('Deployment', set(), wanted).map(({ field }) => field)).toEqual([
    'spec.selector.matchLabels',
  ]);
});

describe('a claim', () => {
  const live = makeClaim('xerv-data');
  const change = (spec: object) =>
    claimDifferences(live, makeClaim('xerv-data', { spec })).map(({ field }) => field);

  test('may grow, and keeps what the manifest leaves out', () => {
    expect(
      change({ resources: { requests: { storage: '2Gi' } }, storageClassName: undefined }),
    ).toEqual([]);
  });

  test.each([
    [undefined, 0],
    ['', 1],
  ])('with the class %j has %i obstacles to getting one', (storageClassName, count) => {
    const before = makeClaim('xerv-data', { spec: { storageClassName } });
    const after = makeClaim('xerv-data', { spec: { storageClassName: 'fast' } });
    expect(claimDifferences(before, after)).toHaveLength(count);
  });

  test.each([
    ['2Gi', 0],
    ['1Gi', 1],
  ])('that has not grown from 1Gi to 9Gi can ask for %s with %i obstacles', (size, count) => {
    const asking = (storage: string) => ({
      ...makeClaim('xerv-data', { spec: { resources: { requests: { storage } } } }),
      status: { ...live.status, capacity: { storage: '1Gi' } },
    });
    expect(claimDifferences(asking('9Gi'), asking(size))).toHaveLength(count);
  });

  test('may not shrink nor change its class or modes', () => {
    expect(
      change({
        resources: { requests: { storage: '500Mi' } },
        storageClassName: 'fast',
        accessModes: ['ReadWriteMany'],
      }),
    ).toEqual(['spec.resources.requests.storage', 'spec.storageClassName', 'spec.accessModes']);
  });
});

test.each([
  ['1Gi', 2 ** 30],
  ['1024Mi', 2 ** 30],
  ['1G', 1e9],
  ['1.5Gi', 1.5 * 2 ** 30],
  ['500m', 0.5],
  ['500u', 0.0005],
  ['2n', 2e-9],
  ['1.Gi', 2 ** 30],
  ['.5Gi', 2 ** 29],
  ['1.', 1],
  ['1E', 1e18],
  ['1.e3', 1000],
  ['1e3Gi', Number.NaN],
  ['.', Number.NaN],
  ['1e3', 1000],
  [10, 10],
  ['ten', Number.NaN],
  ['10Zi', Number.NaN],
])('the quantity %s is %d', (text, number) => {
  expect(parseQuantity(text)).toBe(number);
});
