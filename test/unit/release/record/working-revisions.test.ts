import { expect, test } from 'vitest';
import { podTemplate } from '../../../../src/cluster/objects/pods.ts';
import type { ReleaseHistory } from '../../../../src/cluster/types.ts';
import {
  currentRevision,
  lastWorkingRevision,
  ranBefore,
  stateOf,
} from '../../../../src/release/record/working-revisions.ts';
import { followsTemplate } from '../../../../src/release/rollout/pod-template.ts';

/** @param statuses by revision, the first one first */
function history(
  statuses: readonly string[],
  ranRevisions: readonly number[],
  failedRevisions: readonly number[] = [],
): ReleaseHistory {
  const revisions = statuses.map((status, index) => ({ revision: index + 1, status })).reverse();
  const marks = { ranRevisions, failedRevisions, unwritableRevisions: [] };
  return { newest: revisions[0], revisions, ...marks } as unknown as ReleaseHistory;
}

test.each([
  ['the live revision if it ran', ['superseded', 'deployed'], [2, 1], 2],
  ['an earlier revision if the live one never ran', ['superseded', 'deployed'], [1], 1],
  ['none if helm only says superseded', ['superseded', 'deployed'], [], undefined],
  ['an earlier revision if helm failed', ['superseded', 'failed'], [1], 1],
  ['the live revision after an interrupted uninstall', ['superseded', 'failed'], [2, 1], 2],
  ['none if the first install failed', ['failed'], [], undefined],
])('the rollback target is %s', (_, statuses, ran, revision) => {
  expect(lastWorkingRevision(history(statuses, ran))).toBe(revision);
});

test.each([
  ['the newest if it ran', [2, 1], [], {}, 2],
  ['the newest if it has no pods to show that', [1], [], {}, 2],
  [
    'the newest if only some of its pods are ready',
    [1],
    [],
    { isUnfinished: true, isServing: true },
    2,
  ],
  ['an earlier one if the newest has no ready pod yet', [1], [], { isUnfinished: true }, 1],
  ['an earlier one if the newest failed', [1], [2], {}, 1],
  ['none if none ran', [], [2, 1], {}, undefined],
])('the current revision is %s', (_, ran, failed, pods, revision) => {
  const revisions = { ...history(['superseded', 'deployed'], ran, failed), ...pods };
  expect(currentRevision(revisions)).toBe(revision);
});

test('a rollback never goes to the newest revision', () => {
  expect(ranBefore(history(['superseded', 'superseded', 'failed'], [3, 1]))).toBe(1);
});

test('a revision failed if helm or the watch says so, unless it ran later', () => {
  const all = history(['superseded', 'superseded', 'failed', 'deployed'], [1], [2, 1]);
  expect([1, 2, 3, 4].map((one) => stateOf(all, one))).toEqual([
    'ran',
    'failed',
    'failed',
    'unknown',
  ]);
});

test.each([
  [{ image: 'a', resources: { limits: { cpu: '500m' } }, imagePullPolicy: 'Always' }, true],
  [{ image: 'b', resources: { limits: { cpu: '500m' } } }, false],
  [{ image: 'a', resources: { limits: { cpu: '1' } } }, false],
  [{ image: 'a' }, false],
])('a pod with %j follows its template: %s', (container, follows) => {
  const of = (one: object) => podTemplate.parse({ spec: { containers: [{ name: 'x', ...one }] } });
  const template = of({ image: 'a', tty: false, resources: { limits: { cpu: 0.5 } } });
  expect(followsTemplate(of(container), template)).toBe(follows);
});
