import { isDeepStrictEqual } from 'node:util';
import { joinWithAnd } from '../base/text.ts';
import type { CheckInput } from '../facts/check-input.ts';
import { printPath } from '../values/path.ts';
import { getNode } from '../values/tree.ts';
import { catalogue } from './catalogue.ts';
import { chartVersionCheck } from './cluster/versions.ts';
import { mapRemedies } from './fixes.ts';
import type { Check, CheckResult, ValueChange } from './types.ts';

/** Every chart of XERV gets every check, except XV-904: a fork has its own version numbers. */
export function checksFor({ bundled }: { readonly bundled: boolean }): readonly Check[] {
  if (bundled) return catalogue;
  return catalogue
    .filter((check) => check !== chartVersionCheck)
    .map((check) => (check.anyChart || check.nextPod ? check : mapResults(check, onlyWarning)))
    .map((check) => mapResults(check, withoutSetFixes));
}

const mapResults = (
  check: Check,
  change: (result: CheckResult, input: CheckInput) => CheckResult,
): Check => ({
  ...check,
  run: async (input, cluster) =>
    [await check.run(input, cluster)].flat().map((result) => change(result, input)),
});

/** A fork may use our values in another way, and a guess must not stop a change. A typed name is still needed. */
const onlyWarning = (result: CheckResult): CheckResult =>
  result.status === 'fail' ? { ...result, status: 'warn' } : result;

/** If a chart ignores the value of a fix, offering it again would send the user in a circle. */
function withoutSetFixes(result: CheckResult, input: CheckInput): CheckResult {
  const given = input.parentValues ?? input.given;
  const effective = input.parentValues ?? input.effective;
  const isSet = ({ path, value }: ValueChange) =>
    isDeepStrictEqual(getNode(value === undefined ? given : effective, path), value);
  const idle = (result.remedies ?? []).filter(
    ({ command, changes }) => !command && changes?.every(isSet),
  );
  if (idle.length === 0) return result;
  const rest = mapRemedies(result, (remedy) => (idle.includes(remedy) ? [] : [remedy]));

  const set = idle
    .flatMap(({ changes = [] }) => changes)
    .filter(({ value }) => value !== undefined);
  const names = [...new Set(set.map(({ path }) => printPath(path)))];
  if (names.length === 0) return rest;
  const [verb, pronoun] = names.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const note = `${joinWithAnd(names)} ${verb} already set, but this chart may ignore ${pronoun}.`;
  return { ...rest, message: `${result.message} ${note}` };
}
