import { expect, test } from 'vitest';
import { findInterimReplicas } from '../../../../src/apply/steps/change-pods-first.ts';
import type { Attempt } from '../../../../src/apply/steps/step.ts';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import { identified } from '../../../support/identified.ts';
import { makeSet } from '../../../support/snapshots.ts';
import { keptApart } from '../../../support/workloads.ts';

interface Upgrade {
  readonly kind?: string;
  readonly backend?: string;
  /** Of the running pods. */
  readonly rules?: object;
  readonly before?: number;
  /** The number in helm's record, if it is not `before`. */
  readonly recorded?: number;
  readonly changed?: string;
  readonly action?: string;
}

/** An upgrade to five pods. */
function find({
  kind = 'StatefulSet',
  backend = 'raft',
  rules = {},
  before = 3,
  ...more
}: Upgrade) {
  const { changed = 'spec.template.spec.affinity', action = 'upgrade', recorded = before } = more;
  const containers = [{ name: 'xerv', env: [{ name: 'XERV_DISPATCH_BACKEND', value: backend }] }];
  const manifest = new Manifest(`apiVersion: apps/v1
kind: ${kind}
metadata: {name: xerv}
spec:
  replicas: 5
  template: {spec: {containers: ${JSON.stringify(containers)}}}
`);
  const live = {
    manifest: new Manifest(manifest.text.replace('replicas: 5', `replicas: ${recorded}`)),
  };
  return findInterimReplicas({
    change: {
      action,
      recorded: live.manifest.objects,
      target: { namespace: 'xerv' },
      manifest,
      chart: { bundled: true },
    } as unknown as Attempt['change'],
    live: () =>
      makeSet({ replicas: before, spec: { template: { spec: { containers, ...rules } } } }),
    objects: [
      {
        ...identified(`${kind}/xerv`),
        action: 'changed',
        changes: [{ kind: 'changed', path: changed }],
      },
    ],
  });
}

test('running pods change before raft members join, which then start only once', () => {
  expect(find({})).toBe(3);
});

test('running pods change first if their anti-affinity blocks new members', () => {
  const redis = { kind: 'Deployment', backend: 'redis' };
  expect(find({ ...redis, rules: keptApart })).toBe(3);
  expect(find(redis)).toBeUndefined();
});

test.each<[string, Upgrade]>([
  ['only the number changes', { changed: 'spec.replicas' }],
  ['no pod joins', { before: 5 }],
  ['some leave', { before: 7 }],
  ['none runs', { before: 0 }],
  ['somebody has scaled pods away', { before: 1, recorded: 3 }],
  ['helm restores a revision', { action: 'rollback' }],
])('helm does it in one step if %s', (_, upgrade) => {
  expect(find(upgrade)).toBeUndefined();
});
