import { describe, expect, test } from 'vitest';
import { pass, warn } from '../../../src/checks/results.ts';
import { runChecks } from '../../../src/checks/run.ts';
import type { Check } from '../../../src/checks/types.ts';
import { server } from '../../../src/facts/reads/server.ts';
import type { ClusterReader } from '../../../src/facts/reads.ts';
import { cmd } from '../../../src/shell/command.ts';
import { type CheckSituation, checkInput, clusterOf } from '../../support/check-input.ts';
import { printed } from '../../support/printed.ts';

const check = (id: Check['id'], parts: Partial<Check>): Check => ({
  id,
  category: 'cluster',
  title: 'All is well',
  fix: '',
  why: 'Because.',
  reads: 'nothing',
  applies: () => true,
  run: () => pass('It is.'),
  ...parts,
});

const onServer = check('XV-1', {
  run: async (_, cluster) => {
    const { minor } = await cluster.read(server, 'the version');
    return minor < 25 ? [warn('old'), warn('very old')] : pass('new');
  },
});
const never = check('XV-2', { ...onServer, applies: () => false });
const broken = check('XV-3', {
  run: () => {
    throw new Error('oops');
  },
});

const judge = (checks: readonly Check[], situation: CheckSituation) =>
  runChecks(checks, checkInput(situation), clusterOf(situation));

const version = (minor: number) => ({ gitVersion: `v1.${minor}.0`, minor, distribution: '' });

describe('running checks', () => {
  test('reads only what applicable checks need', async () => {
    const asked: string[] = [];
    const cluster = clusterOf({});
    const read: ClusterReader['read'] = (what, words) => {
      asked.push(what.name);
      return cluster.read(what, words);
    };
    await runChecks([onServer, never], checkInput({}), { ...cluster, read });
    expect(asked).toEqual(['server']);
  });

  test('returns every result with its check', async () => {
    const findings = await judge([onServer, never], { facts: { server: version(20) } });
    expect(findings.map(({ check, status, message }) => [check, status, message])).toEqual([
      ['XV-1', 'warn', 'old'],
      ['XV-1', 'warn', 'very old'],
    ]);
  });

  test('a missing fact is unknown, with the reason', async () => {
    expect(await judge([onServer], { unknown: ['server'] })).toMatchObject([
      {
        status: 'unknown',
        message: 'Could not check the version: you do not have permission.',
        evidence: ['no'],
      },
    ]);
    expect(await judge([onServer], {})).toMatchObject([
      { status: 'unknown', message: 'Could not check the version: no cluster was queried.' },
    ]);
  });

  test('a check that throws is unknown, and the others still run', async () => {
    const findings = await judge([broken, onServer], { facts: { server: version(30) } });
    expect(findings.map(({ status }) => status)).toEqual(['unknown', 'pass']);
    expect(findings[0]?.message).toContain('oops');
  });
});

test.each([
  ['ifKnown', 'pass', 'unknown'],
  ['ifKnown', 'fail', 'fail'],
  ['hint', 'pass', 'pass'],
] as const)('after a failed %s, a %s counts as %s', async (method, status, expected) => {
  const reading = check('XV-1', {
    run: async (_, cluster) => {
      await cluster[method](server);
      return { status, message: 'Done.' };
    },
  });
  const found = await runChecks([reading], checkInput({}), clusterOf({ unknown: ['server'] }));
  expect(found).toMatchObject([{ status: expected }]);
});

test.each([
  ['kubectl -n xerv create secret tls a', 'absent', true],
  ['kubectl label namespace xerv a=b', 'absent', true],
  ['kubectl label namespace other a=b', 'absent', false],
  ['kubectl -n xerv create secret tls a', 'present', false],
] as const)('%s creates the %s namespace first: %s', async (command, namespaceState, creates) => {
  const advises = check('XV-4', {
    run: () => warn('No.', { remedies: [{ text: 'Run:', command: cmd`${command.split(' ')}` }] }),
  });
  const [found] = await runChecks([advises], { ...checkInput({}), namespaceState }, clusterOf({}));
  expect(
    printed(found)?.remedies?.[0]?.command?.startsWith(
      'kubectl --context test create namespace xerv\n',
    ),
  ).toBe(creates);
});
