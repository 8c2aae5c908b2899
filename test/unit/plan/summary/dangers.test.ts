import { expect, test } from 'vitest';
import { catalogue } from '../../../../src/checks/catalogue.ts';
import { runChecks } from '../../../../src/checks/run.ts';
import type { Check, CheckId, Finding, Status } from '../../../../src/checks/types.ts';
import { ingressClasses } from '../../../../src/facts/reads/ingress-classes.ts';
import {
  dangerIn,
  dangersOf,
  typedNameFor,
  uninstallDangers,
} from '../../../../src/plan/summary/dangers.ts';
import type { Preview } from '../../../../src/release/preview.ts';
import type { Target } from '../../../../src/release/target.ts';
import { checkInput, clusterOf } from '../../../support/check-input.ts';

const target: Target = {
  context: 'kind-dev',
  server: 'https://127.0.0.1:6443',
  identity: 'uid',
  namespace: 'xerv',
  release: 'flows',
  flags: undefined,
};
const production = { ...target, context: 'eu-prod' };
const finding = (check: CheckId, status: Status): Finding => ({
  check,
  status,
  category: 'backend',
  title: 'The title',
  message: `${check} says so.`,
});
const opening = { data: [], opens: ['This opens it.'] };
const change = finding('XV-206', 'warn');
const open = finding('XV-701', 'warn');

const demandOf = (
  findings: Finding[],
  on: Target,
  preview: Pick<Preview, 'data' | 'opens'> = { data: [] },
) => typedNameFor(on, dangersOf({ findings, preview, review: { remarks: [] } }));

test('y is enough by default', () => {
  expect(demandOf([finding('XV-210', 'warn'), finding('XV-206', 'pass')], target)).toBe(undefined);
});

test('a production-like cluster requires the context’s name', () => {
  expect(demandOf([], production)).toEqual({
    reasons: ['This looks like production.'],
    word: 'eu-prod',
    what: "the context's name",
    why: 'This looks like production.',
    yesIsEnough: true,
    dangerNames: [],
  });
  expect(demandOf([], { ...target, namespace: 'live' })?.word).toBe('kind-dev');
});

test.each([
  ['another backend', [change], 'XV-206 says so.'],
  ['an exposed API', [open], 'This opens it. XV-701 says so.'],
  ['an older chart', [finding('XV-904', 'warn')], 'XV-904 says so.'],
  ['both', [change, open], 'This opens it. XV-206 says so. XV-701 says so.'],
])('%s requires the release’s name', (_, findings, why) => {
  expect(demandOf(findings, target, findings.includes(open) ? opening : undefined)).toMatchObject({
    word: 'flows',
    what: "the release's name",
    why,
    yesIsEnough: false,
  });
});

test('an exposed API whose addresses stay requires no name', () => {
  expect(demandOf([open], target)).toBe(undefined);
});

test('deleting data requires the release’s name', () => {
  const claim = { claim: 'data-xerv-0', size: '1Gi', message: 'goes' };
  const going = (fate: 'kept' | 'deleted') => ({ data: [{ ...claim, fate }] });
  expect(demandOf([], target, going('kept'))).toBe(undefined);
  expect(demandOf([], target, going('deleted'))).toMatchObject({
    word: 'flows',
    why: 'This deletes data.',
    yesIsEnough: false,
  });
});

test('one typed name covers all reasons', () => {
  expect(demandOf([open], production, opening)).toEqual({
    reasons: ['This looks like production.', 'This opens it.', 'XV-701 says so.'],
    word: 'eu-prod',
    what: "the context's name",
    why: 'This looks like production. This opens it. XV-701 says so.',
    yesIsEnough: false,
    dangerNames: ['access'],
  });
});

test('each check that requires a typed name has its danger', () => {
  const named = catalogue.flatMap(({ id }) => {
    const danger = dangerIn(finding(id, 'warn'), opening.opens);
    return danger ? `${id} ${danger.level.danger}` : [];
  });
  expect(named.sort()).toEqual([
    'XV-206 backend',
    'XV-312 data',
    'XV-701 access',
    'XV-901 repair',
    'XV-904 downgrade',
    'XV-906 take-over',
  ]);
});

/** Runs every check of the catalogue with another body, and returns those that demand the name. */
async function demandsOf(run: Check['run']) {
  const checks = catalogue.map((check) => ({ ...check, applies: () => true, run }));
  const cluster = clusterOf({ unknown: ['ingressClasses'] });
  const findings = await runChecks(checks, checkInput({}), cluster);
  expect(new Set(findings.map(({ status }) => status))).toEqual(new Set(['unknown']));
  return findings.flatMap((one) => dangerIn(one, opening.opens)?.text ?? []);
}

test('a check that can demand the name demands it when it crashes', async () => {
  const demands = await demandsOf(() => {
    throw new Error('oops');
  });
  expect(demands).toEqual(
    catalogue
      .filter((check) => check.danger)
      .map(({ id }) => `Check ${id} crashed, so it cannot rule out a dangerous change.`),
  );
});

test('a failed read demands no name', async () => {
  const demands = await demandsOf(async (_, cluster) => {
    await cluster.read(ingressClasses);
    return [];
  });
  expect(demands).toEqual([]);
});

test.each([
  { pipeline: 'cannot be read', isWithheld: false, why: expect.stringContaining('orders') },
  { pipeline: 'is withheld by XERV', isWithheld: true, why: undefined },
])('an uninstall whose pipeline $pipeline', ({ isWithheld, why }) => {
  const atRisk = { unsaved: [{ pipeline: 'orders', isWithheld }] } as never;
  expect(
    typedNameFor(
      target,
      uninstallDangers({ atRisk, release: undefined, claims: [], namespaceEnds: false }, false),
    )?.why,
  ).toEqual(why);
});
