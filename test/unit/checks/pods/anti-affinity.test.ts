import { expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { hpaValues, kedaValues } from '../../../support/check-facts.ts';
import { type CheckSituation, runCheck, statusesOf } from '../../../support/check-input.ts';
import { expectFixWorks } from '../../../support/check-table.ts';
import { makeWorkload } from '../../../support/workloads.ts';

const name = 'app.kubernetes.io/name';
const instance = 'app.kubernetes.io/instance';
const ourLabels = { [name]: 'xerv', [instance]: 'xerv' };

const term = (matchLabels: Tree, more: Tree = {}): Tree => ({
  topologyKey: 'kubernetes.io/hostname',
  labelSelector: { matchLabels },
  ...more,
});
const ours = (more: Tree = {}) => term(ourLabels, more);
const wrong = term({ app: 'xerv' });
const postgres = term({ [name]: 'postgres' });
const inTeam = (team: string) => ours({ namespaceSelector: { matchLabels: { team } } });
const required = (...terms: Tree[]) => ({ requiredDuringSchedulingIgnoredDuringExecution: terms });
const preferred = (podAffinityTerm: Tree) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
});

interface Row {
  readonly what: string;
  readonly rules: Tree;
  readonly values?: Tree;
}

const situationOf = ({ rules, values }: Omit<Row, 'what'>): CheckSituation => ({
  values: { replicaCount: 3, affinity: { podAntiAffinity: rules }, ...values },
  objects: [makeWorkload({ podLabels: { tier: 'workflows' } })],
  facts: { namespace: { exists: true, terminating: false, conditions: [], labels: { team: 'a' } } },
});

test.each<Row>([
  { what: 'a wrong label in a required rule', rules: required(wrong) },
  { what: 'a wrong label in a preferred rule', rules: preferred(wrong) },
  { what: 'the name of another program', rules: required(postgres) },
  { what: 'no rule', rules: {} },
  { what: 'no selector', rules: required({ topologyKey: 'kubernetes.io/hostname' }) },
  { what: 'another namespace', rules: required(ours({ namespaces: ['default'] })) },
  { what: 'the labels of another namespace', rules: preferred(inTeam('b')) },
  { what: 'other releases only', rules: required(term({}, { mismatchLabelKeys: [instance] })) },
  {
    what: 'an HPA that starts at one replica',
    rules: required(wrong),
    values: hpaValues({ minReplicas: 1 }, { replicaCount: 1 }),
  },
  {
    what: 'KEDA that starts at zero',
    rules: required(wrong),
    values: { ...kedaValues({ minReplicaCount: 0 }), replicaCount: 1 },
  },
])('XV-807 warns of a shared node, and the fix works: $what', async (row) => {
  expect(await runCheck('XV-807', situationOf(row))).toMatchObject([
    {
      status: 'warn',
      message: expect.stringContaining('may share a node'),
      evidence: expect.arrayContaining([expect.stringContaining(`${instance}=xerv`)]),
    },
  ]);
  await expectFixWorks('XV-807', situationOf(row));
});

test.each<Row>([
  { what: 'a required rule', rules: required(ours()) },
  { what: 'a preferred rule by name', rules: preferred(term({ [name]: 'xerv' })) },
  { what: 'a second rule for another program', rules: required(postgres, ours()) },
  { what: 'a label from podLabels', rules: required(term({ tier: 'workflows' })) },
  {
    what: 'the release in matchLabelKeys',
    rules: required(term({ [name]: 'xerv' }, { matchLabelKeys: [instance] })),
  },
  { what: 'our namespace by name', rules: required(ours({ namespaces: ['default', 'xerv'] })) },
  { what: 'our namespace by label', rules: required(inTeam('a')) },
  { what: 'one replica', rules: required(wrong), values: { replicaCount: 1 } },
  {
    what: 'the chart’s rule turned off',
    rules: required(postgres),
    values: { podAntiAffinity: { type: 'none' } },
  },
])('XV-807 passes with $what', async (row) => {
  expect(await statusesOf('XV-807', situationOf(row))).toEqual(['pass']);
});

test('does not apply to the chart’s rule', async () => {
  expect(await statusesOf('XV-807', { objects: [makeWorkload()] })).toEqual([]);
});

test('an unreadable namespace matters only to a rule that selects its labels', async () => {
  const statusesWith = (one: Tree) =>
    statusesOf('XV-807', { ...situationOf({ rules: required(one) }), unknown: ['namespace'] });
  expect(await statusesWith(inTeam('a'))).toEqual(['unknown']);
  expect(await statusesWith(ours({ namespaceSelector: {} }))).toEqual(['pass']);
});

test.each<Row & { readonly after: Tree }>([
  {
    what: 'adds a preferred rule',
    rules: required(postgres),
    after: { ...required(postgres), ...preferred(ours()) },
  },
  {
    what: 'adds a required rule if the chart would',
    rules: required(postgres),
    values: { podAntiAffinity: { type: 'required' } },
    after: required(postgres, ours()),
  },
  {
    what: 'narrows a rule for every XERV release',
    rules: required(postgres, term({ [name]: 'xerv' })),
    after: required(postgres, ours()),
  },
])('the fix of XV-807 $what, and keeps the rule for another program', async (row) => {
  const { affinity } = await expectFixWorks('XV-807', situationOf(row));
  expect(affinity).toEqual({ podAntiAffinity: row.after });
});
