import { expect, test } from 'vitest';
import { lacksDefaultImage } from '../../../../src/release/rollout/causes/image.ts';
import type { FailingValues } from '../../../../src/release/rollout/causes/possible-cause.ts';
import { unpack } from '../../../../src/shell/command.ts';
import { applySets, type SetExpression } from '../../../../src/values/set.ts';
import { diagnose } from '../../../support/diagnose.ts';
import { failureOf, killed, named, rejected, unpulled } from '../../../support/failed-container.ts';
import { printed } from '../../../support/printed.ts';
import { makePod, makeSnapshot } from '../../../support/snapshots.ts';

const unwritable = {
  terminated: { exitCode: 1, message: 'Pipeline not loaded: E601: Permission denied' },
};

test.each([
  ['xerv', unpulled, 'upgrade --image REPOSITORY:TAG'],
  ['volume-permissions', unpulled, 'upgrade --image REPOSITORY:TAG'],
  ['second', unpulled, 'extraContainers[1].image=REPOSITORY:TAG'],
  ['prepare', unpulled, 'initContainers[0].image=REPOSITORY:TAG'],
  ['proxy', unpulled, 'Set its image in podAnnotations'],
  ['volume-permissions', killed, '--set resources.limits.memory=SIZE'],
  ['first', killed, 'extraContainers[0].resources.limits.memory=SIZE'],
  ['prepare', killed, 'initContainers[0].resources.limits.memory=SIZE'],
  ['proxy', killed, 'Set its memory in podAnnotations'],
])('the fix for container %s names its own value: %#', (name, state, fix) => {
  const diagnosis = failureOf(name, state);
  expect(printed(diagnosis.next)).toContain(fix);
  expect(lacksDefaultImage(diagnosis)).toBe(false);
});

test.each([
  { registry: 'a new registry', before: '', after: 'own', isOffered: true },
  { registry: 'a registry that has worked', before: 'own', after: 'own', isOffered: false },
  { registry: 'no registry', before: undefined, after: '', isOffered: false },
  { registry: 'an injected image', name: 'proxy', before: '', after: 'own', isOffered: false },
])('a failed pull with $registry offers another registry: $isOffered', (row) => {
  const valuesWith = (imageRegistry?: string) => ({ global: { imageRegistry } });
  const ran = { revision: 1, values: valuesWith(row.before) };
  const failing = { values: valuesWith(row.after), ran } as FailingValues;
  const advice = printed(failureOf(row.name ?? 'xerv', unpulled, { failing }).next);
  expect(/--set global\.imageRegistry=REGISTRY/.test(advice)).toBe(row.isOffered);
});

test('the fix for a canary changes the canary', () => {
  const { next } = failureOf('xerv', unpulled, { labels: { 'xerv.io/track': 'canary' } });
  expect(printed(next)).toMatch(/canary\.image\.repository=REPOSITORY .*canary\.image\.tag=TAG /);
});

test.each([
  { 'set-json': [`extraContainers=${JSON.stringify(named('first', 'second'))}`] },
  {
    'set-string': ['first', 'second'].map(
      (name, index) =>
        `extraContainers[${index}].name=${name},extraContainers[${index}].image=own/${name}:1`,
    ),
  },
])('the fix keeps the rest of a typed list: %#', (flags) => {
  const args = unpack(failureOf('second', unpulled, { flags }).next).calls[0]?.args ?? [];
  const sets = args.flatMap((word, index) =>
    word.startsWith('--set') ? { kind: word.slice(2), expression: args[index + 1] } : [],
  );
  expect(applySets({}, sets as SetExpression[], String).values).toEqual({
    extraContainers: [...named('first'), { name: 'second', image: 'REPOSITORY:TAG' }],
  });
});

test('the fix repeats a change that is rolled back, and wins over its --set', () => {
  const flags = { set: ['image.tag=1'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unpulled, { flags }).next)).toMatch(
    /--set image\.tag=1 .*--set image\.tag=TAG .*--rollback-on-failure/,
  );
});

test('the fix for an unwritable volume repeats a change that is rolled back', () => {
  const flags = { pipeline: ['orders.yaml'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unwritable, { flags }).next)).toMatch(
    / upgrade --pipeline orders\.yaml .*--set volumePermissions\.enabled=true/s,
  );
});

test.each([unpulled, killed, unwritable])(
  'the fix installs again if the first install is removed: %#',
  (state) => {
    const flags = { 'rollback-on-failure': [true] };
    expect(printed(failureOf('xerv', state, { flags, isFirstInstall: true }).next)).toContain(
      'create-xerv-deploy install --rollback-on-failure',
    );
  },
);

test('the fix for a saved plan that is rolled back is a new plan', () => {
  const flags = { plan: ['prod.json'], 'rollback-on-failure': [true] };
  expect(printed(failureOf('xerv', unpulled, { flags }).next)).toContain(
    ' plan YOUR_FLAGS --image REPOSITORY:TAG --out prod.json ',
  );
});

test('a rejected pipeline names its file', () => {
  expect(
    printed(failureOf('xerv', rejected, { flags: { pipeline: ['orders.yaml'] } }).next),
  ).toMatch(/^Correct orders\.yaml, .* --pipeline orders\.yaml/);
});

test.each([
  [{ image: { tag: '0.1.1' } }, true],
  [{ args: ['serve'] }, false],
])('another image is advised only if the image has changed: %j', (values, isAdvised) => {
  const container = { restartCount: 2, state: { terminated: { exitCode: 1 } } };
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };
  const snapshot = makeSnapshot({ pods: [makePod('xerv-0', { container })] });
  const [diagnosis] = diagnose(snapshot, { target, now: 0, failing: { values } });
  expect(diagnosis?.next).toContain('Changes from the defaults: ');
  expect(diagnosis?.next.includes('another image')).toBe(isAdvised);
});
