import { describe, expect, test } from 'vitest';
import { catalogue } from '../../src/checks/catalogue.ts';
import type { CheckId, CheckResult } from '../../src/checks/types.ts';
import type { Tree } from '../../src/values/tree.ts';
import { type CheckSituation, fix, runCheck, statusesOf } from './check-input.ts';

/** A described situation, and the check's expected result. */
export type Row = readonly [CheckId, string, CheckSituation, string[]];

/** Tests each row, under a title that names the check, the expected result and the situation. */
export function expectStatuses(table: readonly Row[]): void {
  for (const [id, description, situation, expected] of table) {
    const check = catalogue.find((candidate) => candidate.id === id);
    const result = expected.join(', ') || 'no result';
    test(`${id} (${check?.title}) gives ${result}: ${description}`, async () => {
      expect(await statusesOf(id, situation)).toEqual(expected);
    });
  }
}

/** Also tests that every check has more than one distinct result, and that failures give advice. */
export function expectResults(table: readonly Row[]): void {
  expectStatuses(table);

  test('every check is in the table with more than one outcome', () => {
    const outcomes = new Map<string, Set<string>>();
    for (const [id, , , expected] of table)
      outcomes.set(id, new Set([...(outcomes.get(id) ?? []), ...expected]));
    for (const [id, seen] of outcomes) expect([id, seen.size > 1]).toEqual([id, true]);
  });

  test('every failure says what to do', async () => {
    for (const [id, , situation] of table)
      for (const { status, message, remedies = [] } of await runCheck(id, situation))
        if (status === 'fail') expect([message, remedies.length > 0]).toEqual([message, true]);
  });
}

/** Also tests that the suggested values fix it. Objects are not rendered again. */
export function judgeTable(table: readonly Row[]): void {
  expectResults(table);
  describe('their fixes', async () => {
    const fixable: Row[] = [];
    for (const row of table) if (withChanges(await runCheck(row[0], row[2]))) fixable.push(row);
    test.each(fixable)('%s has no complaint after its fix: %s', async (id, _, situation) => {
      await expectFixWorks(id, situation);
    });
  });
}

/** The first result that offers values. */
export const withChanges = (results: readonly CheckResult[]) =>
  results.find(({ remedies = [] }) => remedies.some(({ changes }) => changes));

/**
 * Applies the check's first fix and checks again with the same facts. The check must then pass or
 * no longer apply: unknown is not a pass. Returns the fixed values.
 * @param render stands in for helm if the fix changes the objects
 */
export async function expectFixWorks(
  id: CheckId,
  situation: CheckSituation,
  render: (values: Tree) => CheckSituation['objects'] = () => situation.objects,
): Promise<Tree> {
  const { values: before = {} } = situation;
  const values = fix(withChanges(await runCheck(id, situation)), before);
  expect(values).not.toEqual(before);

  const after = await runCheck(id, { ...situation, values, objects: render(values) ?? [] });
  expect(after.filter(({ status }) => status !== 'pass')).toEqual([]);
  return values;
}
