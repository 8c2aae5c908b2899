// @module-tag slow
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { transform } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../src/checks/catalogue.ts';
import { applyChanges } from '../../src/checks/fixes.ts';
import { orPass } from '../../src/checks/results.ts';
import { runChecks } from '../../src/checks/run.ts';
import type { CheckId, Finding, Status } from '../../src/checks/types.ts';
import { parseManifest } from '../../src/cluster/objects/manifest.ts';
import { known, savedClusterReader } from '../../src/facts/reads.ts';
import type { Tree } from '../../src/values/tree.ts';
import { checkInput } from '../support/check-input.ts';
import { liveChecks } from '../support/live-checks.ts';
import type { FactName } from '../support/reads.ts';
import { readRecording, renderFor } from '../support/recordings.ts';
import { judge as judgeInWorld } from './support/advice/world.ts';
import { completeFacts } from './support/complete-facts.ts';
import { situations } from './support/recorded-situations.ts';
import type { Situation } from './support/situations/situation.ts';

/** Facts that hold only for the values they were recorded with. */
const ofValues: readonly FactName[] = ['dryRun'];

/** Checks of the dry run, which a fix makes unknown here. */
const ofDryRun: ReadonlySet<CheckId> = new Set(['XV-102', 'XV-103', 'XV-104']);

/** The check input for values on a recorded cluster, rendered by the real helm. */
async function prepare({ on, live, target = {}, ...rest }: Situation, changed?: Tree) {
  const recording = await readRecording(on);
  const values = changed ?? rest.values ?? recording.values;
  const liveValues = live ?? (rest.values ? undefined : recording.live);
  const facts =
    values === recording.values
      ? recording.facts
      : Object.fromEntries(
          Object.entries(recording.facts).filter(([name]) => !ofValues.includes(name as FactName)),
        );
  const rendering = await renderFor(recording, values, liveValues !== undefined);
  const input = checkInput({
    values,
    objects: parseManifest(rendering.text),
    target: { namespace: recording.namespace, ...target },
    ...(liveValues ? { live: liveValues } : {}),
  });
  return { input, facts, problems: values === recording.values ? recording.problems : undefined };
}

/** Runs all checks. Those that need the API server replay their recorded results. */
async function judge({
  input,
  facts,
  problems,
}: Awaited<ReturnType<typeof prepare>>): Promise<readonly Finding[]> {
  const checks = catalogue.map((check) => {
    if (!problems || !liveChecks.includes(check.id)) return check;
    const own = problems.filter((problem) => problem.check === check.id);
    return { ...check, run: () => orPass(own, check.title) };
  });
  return runChecks(checks, input, savedClusterReader(facts));
}

/** Hides each fact in turn, and lists the checks that objected before but now pass. */
async function falsePasses(
  { input, facts }: Awaited<ReturnType<typeof prepare>>,
  findings: readonly Finding[],
): Promise<readonly string[]> {
  const objecting = catalogue.filter(({ id }) =>
    statusesOf(findings, id).some((status) => status === 'warn' || status === 'fail'),
  );
  const forbidden = { state: 'unknown', reason: 'forbidden', detail: '' } as const;
  const found = Object.keys(facts).map(async (name) => {
    const withoutFact = await runChecks(
      objecting,
      input,
      savedClusterReader({ ...facts, [name]: forbidden }),
    );
    return objecting
      .filter(({ id }) =>
        statusesOf(withoutFact, id).every((one) => one === 'pass' || one === 'skip'),
      )
      .map(({ id }) => `${id} without ${name}`);
  });
  return (await Promise.all(found)).flat();
}

const statusesOf = (findings: readonly Finding[], id: string): readonly Status[] =>
  findings.filter(({ check }) => check === id).map(({ status }) => status);

const named = situations.map((one) => [`${one.what} (${one.on})`, one] as const);

describe('on recorded clusters', () => {
  test.concurrent.each(named)('%s', async (_, situation) => {
    const prepared = await prepare(situation);
    const findings = await judge(prepared);
    const said = Object.fromEntries(
      Object.keys(situation.says).map((id) => [id, statusesOf(findings, id)]),
    );
    expect(said).toEqual(situation.says);
    expect(findings.filter(({ message }) => message.includes('itself crashed'))).toEqual([]);
    expect(await falsePasses(prepared, findings)).toEqual([]);
    // Every failure has evidence and a fix.
    for (const { check, status, evidence = [], remedies = [] } of findings)
      if (status === 'fail')
        expect([check, remedies.length > 0, evidence.length > 0]).toEqual([check, true, true]);
  });
});

/** Runs one check on a cluster that can answer for the values both before and after a fix. */
async function checkAgain(id: CheckId, situation: Situation, values: Tree) {
  const { input, facts } = await prepare(situation, values);
  if (liveChecks.includes(id)) return judgeInWorld({ on: situation.on, live: input.live }, values);
  const checks = catalogue.filter((check) => check.id === id);
  return runChecks(checks, input, savedClusterReader(completeFacts(facts)));
}

describe('each suggested change of values fixes its problem', () => {
  test.concurrent.each(named)('%s', async (_, situation) => {
    const findings = await judge(await prepare(situation));
    const recording = await readRecording(situation.on);
    const values = situation.values ?? recording.values;
    const reported = findings.filter(
      ({ check, status }) =>
        (status === 'fail' || status === 'warn') && check in situation.says && !ofDryRun.has(check),
    );
    for (const finding of reported) {
      if (!finding.remedies?.some(({ changes }) => changes)) continue;
      const before = count(await checkAgain(finding.check, situation, values), finding);
      for (const { text, changes } of finding.remedies) {
        if (!changes) continue;
        const after = await checkAgain(finding.check, situation, applyChanges(values, changes));
        expect([finding.check, text, count(after, finding)]).toEqual([
          finding.check,
          text,
          expect.toSatisfy((left: number) => left < before),
        ]);
      }
    }
  });
});

/** Counts results that are the same, worse or unknown: an unknown result proves no fix. */
const count = (findings: readonly Finding[], { check, status }: Finding): number =>
  statusesOf(findings, check).filter((one) => [status, 'fail', 'unknown'].includes(one)).length;

test('XV-801 is unknown if it cannot read where a volume is', async () => {
  const { facts, ...rest } = await prepare({ on: 'bare', what: 'raft', says: {} });
  const claim = { name: 'data-xerv-0', phase: 'Bound', storageClass: '', size: '1Gi' };
  const claims = known([{ ...claim, accessModes: [], zones: null, hosts: null }]);
  const findings = await judge({ ...rest, facts: { ...facts, claims } });
  expect(findings.filter(({ check }) => check === 'XV-801')).toMatchObject([
    { status: 'unknown', evidence: ['PVC data-xerv-0'] },
  ]);
});

/** The ids that a file's code names. */
async function checkIdsIn(source: string): Promise<readonly string[]> {
  if (!source.includes('XV-')) return [];
  // Only when it minifies does esbuild drop every comment.
  const options = { loader: 'ts', minifyWhitespace: true, legalComments: 'none' } as const;
  return (await transform(source, options)).code.match(/XV-\d+/g) ?? [];
}

test('a comment does not count as the test of a check', async () => {
  const source = "/** XV-1 */ run([\n// XV-2\n'http://a', 'XV-3', /* XV-4 */]); // XV-5";
  expect(await checkIdsIn(source)).toEqual(['XV-3']);
});

test('every check has a test', async () => {
  const folder = join(import.meta.dirname, '..');
  const files = (await readdir(folder, { recursive: true })).filter((name) => /\.ts$/.test(name));
  const ids = await Promise.all(
    files.map(async (name) => checkIdsIn(await readFile(join(folder, name), 'utf8'))),
  );
  const tested = new Set(ids.flat());
  expect(
    catalogue.map(({ id }) => id).filter((id) => !tested.has(id)),
    'Give each of these checks rows in a table for `judgeTable`, in test/unit/checks/CATEGORY/.',
  ).toEqual([]);
});
