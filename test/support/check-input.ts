import * as z from 'zod/mini';
import { catalogue } from '../../src/checks/catalogue.ts';
import { applyChanges } from '../../src/checks/fixes.ts';
import { runCheck as run } from '../../src/checks/run.ts';
import type { CheckId, CheckResult } from '../../src/checks/types.ts';
import { createApi } from '../../src/cluster/api/api.ts';
import type { CheckInput } from '../../src/facts/check-input.ts';
import { readScopeOf } from '../../src/facts/read-scope.ts';
import {
  type ClusterReader,
  known,
  openClusterReader,
  savedClusterReader,
} from '../../src/facts/reads.ts';
import { chartDefaults, typedValues } from '../../src/values/chart-values.ts';
import { coalesce } from '../../src/values/merge.ts';
import { valuesSchema } from '../../src/values/schema/index.ts';
import type { Tree } from '../../src/values/tree.ts';
import { fakeTransport } from '../unit/cluster/fake-transport.ts';
import { printed } from './printed.ts';
import type { FactName, FactValue } from './reads.ts';

export type KnownFacts = { readonly [Name in FactName]?: FactValue<Name> };

export interface CheckSituation {
  /** What the user set. */
  readonly values?: Tree;
  /** The known facts about the cluster. The rest was not read. */
  readonly facts?: KnownFacts;
  /** The API server's answers by path fragment: an object or a status. Anything else is a 404. */
  readonly answers?: Readonly<Record<string, object | number>>;
  /** Facts that could not be read. */
  readonly unknown?: readonly FactName[];
  readonly objects?: CheckInput['objects'];
  readonly live?: Tree;
  readonly current?: CheckInput['current'];
  readonly action?: CheckInput['action'];
  readonly target?: Partial<CheckInput['target']>;
  readonly helm?: string;
  readonly skipped?: CheckInput['skipped'];
}

type CompleteValues = Pick<CheckInput, 'values' | 'effective'>;

/** Tables run many checks on the same values, and validating those takes longer than a check. */
const completed = new WeakMap<Tree, CompleteValues>();

/** @throws if the chart refuses the values */
function withDefaults(given: Tree): CompleteValues {
  const cached = completed.get(given);
  if (cached) return cached;
  const effective = coalesce(chartDefaults, given);
  z.parse(valuesSchema, effective);
  const complete = { values: typedValues(effective), effective };
  completed.set(given, complete);
  return complete;
}

/** The check input for a situation. Values and facts are validated against their schemas. */
export function checkInput({
  values = {},
  objects = [],
  live,
  current,
  action = live ? 'upgrade' : 'install',
  target = {},
  helm = '4.1.4',
  skipped,
}: CheckSituation): CheckInput {
  return {
    target: { context: 'test', namespace: 'xerv', release: 'xerv', flags: undefined, ...target },
    action,
    ...withDefaults(values),
    given: values,
    layers: [{ origin: { kind: 'set', flag: '--set', expression: '' }, values }],
    live,
    helm,
    objects,
    ...(current && { current }),
    ...(skipped && { skipped }),
  };
}

/** A cluster with the facts that a test supplies. */
export function clusterOf(situation: CheckSituation): ClusterReader {
  const { facts = {}, unknown = [], answers } = situation;
  const forbidden = { state: 'unknown', reason: 'forbidden', detail: 'no' } as const;
  const saved = savedClusterReader({
    ...Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, known(value)])),
    ...Object.fromEntries(unknown.map((name) => [name, forbidden])),
  });
  if (!answers) return saved;
  const transport = fakeTransport(({ path }) => {
    const answer = Object.entries(answers).find(([part]) => path.includes(part))?.[1] ?? 404;
    return typeof answer === 'number'
      ? { status: answer, json: { kind: 'Status', message: path } }
      : { json: answer };
  });
  const { ask } = openClusterReader({
    api: createApi(transport, 1_000),
    subject: readScopeOf(checkInput(situation)),
    signal: new AbortController().signal,
  });
  return { ...saved, ask };
}

/** One check's results with their commands as data, or none if it does not apply. @throws if there is no such check */
export async function runUnprinted(
  id: CheckId,
  situation: CheckSituation,
): Promise<readonly CheckResult[]> {
  const check = catalogue.find((candidate) => candidate.id === id);
  if (!check) throw new Error(`no check ${id}`);
  const input = checkInput(situation);
  return check.applies(input) ? run(check, input, clusterOf(situation)) : [];
}

/** The same results, with their commands written out. */
export const runCheck = async (id: CheckId, situation: CheckSituation) =>
  printed(await runUnprinted(id, situation));

/** The statuses of one check's results. */
export const statusesOf = async (id: CheckId, situation: CheckSituation) =>
  (await runCheck(id, situation)).map(({ status }) => status);

/** The values after applying the first fix that changes any. */
export function fix(result: CheckResult | undefined, values: Tree): Tree {
  const changes = result?.remedies?.find((remedy) => remedy.changes)?.changes ?? [];
  return applyChanges(values, changes);
}
