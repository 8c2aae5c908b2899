// @module-tag slow
import { appendFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { applyChanges } from '../../src/checks/fixes.ts';
import type { CheckId, Finding, ValueChange } from '../../src/checks/types.ts';
import { getNode, type Tree } from '../../src/values/tree.ts';
import { checkInput } from '../support/check-input.ts';
import { quota } from '../support/limit-situations.ts';
import { changes } from './support/advice/changes.ts';
import { draw } from './support/advice/draw.ts';
import { findOfferingChecks } from './support/advice/offering-checks.ts';
import { judge, type World } from './support/advice/world.ts';
import { redis } from './support/situations/some-values.ts';

const { ADVICE_SEED = '1', ADVICE_RUNS = '8', ADVICE_LOG } = process.env;
const seeds = Array.from({ length: Number(ADVICE_RUNS) }, (_, run) => Number(ADVICE_SEED) + run);

/** Checks whose fixes no situation here can follow, and why. */
const notFollowed: Readonly<Record<CheckId, string>> = {
  'XV-102': 'It needs a dry run on an API server for the fixed values.',
  'XV-103': 'It needs a dry run on an API server for the fixed values.',
  'XV-105': 'It needs an API server that refuses the user.',
  'XV-906': 'It needs a XERV that runs without a helm record.',
};

/** They object to what a running release cannot change: its backend, members and volumes. */
const guards: readonly CheckId[] = ['XV-206', 'XV-209', 'XV-307', 'XV-903'];

const objects = ({ status }: Finding) => status === 'fail' || status === 'warn';

const offersOf = (findings: readonly Finding[]) =>
  findings
    .filter(objects)
    .flatMap((finding) =>
      (finding.remedies ?? []).flatMap(({ text, changes }) =>
        changes ? [{ finding, text, changes }] : [],
      ),
    );

type Offer = ReturnType<typeof offersOf>[number];

/** Applies one fix, and says what is wrong with it. */
async function follow(
  world: World,
  values: Tree,
  before: readonly Finding[],
  { finding, changes }: Offer,
): Promise<readonly string[]> {
  const fixed = applyChanges(values, changes);
  const after = await judge(world, fixed);
  const failuresOf = (all: readonly Finding[], id: CheckId) =>
    all.filter(({ check, status }) => check === id && status === 'fail').length;
  const isSame = (one: Finding) => (other: Finding) =>
    one.check === other.check && one.status === other.status && one.message === other.message;
  const failsMore = ({ check }: Finding) => failuresOf(after, check) > failuresOf(before, check);
  const stays =
    finding.status === 'fail'
      ? failuresOf(after, finding.check) >= failuresOf(before, finding.check)
      : after.some(isSame(finding)) || failsMore(finding);

  const { effective } = checkInput({ values });
  const undoes = (other: ValueChange, isNew: boolean) =>
    changes.some(
      ({ path, value }) =>
        isDeepStrictEqual(path, other.path) &&
        !isDeepStrictEqual(value, other.value) &&
        (isNew || isDeepStrictEqual(other.value, getNode(effective, path))),
    );
  const undoesFix = (other: Finding) => {
    const isNew = failsMore(other);
    const hitsGuard = guards.includes(other.check) && objects(other);
    // A warning leaves the choice to the user, but the fix of a failure must be safe to take.
    if (hitsGuard && other.status === 'warn' && finding.status === 'fail')
      return !before.some((one) => one.check === other.check && objects(one));
    if (other.status !== 'fail') return false;
    return (
      (hitsGuard && isNew) ||
      offersOf([other]).some((offer) => offer.changes.some((one) => undoes(one, isNew)))
    );
  };
  // A check that can no longer tell has not confirmed its fix.
  const becomesUnknown = (one: Finding) =>
    one.check === finding.check && one.status === 'unknown' && !before.some(isSame(one));
  return [
    ...after.filter(becomesUnknown),
    ...(stays ? after.filter((one) => one.check === finding.check && objects(one)) : []),
    ...after.filter((one) => one.check !== finding.check && undoesFix(one)),
  ].map(({ check, message }) => `then ${check}: ${message}`);
}

async function followAll(name: string, world: World, values: Tree): Promise<void> {
  const findings = await judge(world, values);
  const offers = offersOf(findings);
  const faults: string[] = [];
  for (const offer of offers) {
    const found = await follow(world, values, findings, offer).catch((error) => [String(error)]);
    const { check, message } = offer.finding;
    faults.push(...found.map((fault) => `${check}: ${message} → ${offer.text} → ${fault}`));
  }
  const followed = offers.map(({ finding }) => finding.check);
  if (ADVICE_LOG)
    appendFileSync(ADVICE_LOG, `${JSON.stringify({ name, followed, faults, world, values })}\n`);
  expect(findings.filter(({ message }) => message.includes('itself crashed'))).toEqual([]);
  expect(faults, JSON.stringify({ world, values })).toEqual([]);
}

test('the situations reach every check that offers a change of the values', async () => {
  const reached = new Set<string>(Object.keys(notFollowed));
  const found = await Promise.all(changes.map(({ values, ...world }) => judge(world, values)));
  for (const { finding } of offersOf(found.flat())) reached.add(finding.check);
  const offering = findOfferingChecks();
  expect(
    offering.filter((id) => !reached.has(id)),
    'For each of these checks, add values that it objects to, as a row of `further` in test/chart/support/advice/changes.ts.',
  ).toEqual([]);
  expect(offering).toEqual(expect.arrayContaining([...reached]));
});

test.concurrent.each(changes.filter(({ live }) => live))(
  'a running release gets fixes that it can take: $what',
  ({ values, ...world }) => followAll(world.what, world, values),
);

test.concurrent('keeping the sidecar out leaves room to replace the running pods', async () => {
  const world = {
    on: 'add-ons-broken',
    live: redis(),
    facts: { quotas: [quota({ 'limits.cpu': '4', 'limits.memory': '4Gi' })] },
  };
  const values = redis({ replicaCount: 4 });
  await followAll('a sidecar in a quota', world, values);
  expect(offersOf(await judge(world, values)).map(({ text }) => text)).toContain(
    'Or keep Istio’s sidecar out of the pods, and stop a pod before its replacement starts.',
  );
});

test.concurrent('a volume that cannot grow fails before the fix that brings it back into use', () => {
  const volume = (size: string) => ({
    persistence: { enabled: true, size, storageClass: 'fixed' },
  });
  const values = { ...volume('20Gi'), replicaCount: 3 };
  return followAll('a larger volume and three replicas', { live: volume('1Gi') }, values);
});

test.concurrent.each(seeds)('seed %i: every fix works, and none is undone', async (seed) => {
  const { world, values } = await draw(seed);
  await followAll(`seed ${seed}`, world, values);
});
