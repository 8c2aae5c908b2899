// Whatever came before, a rollback without a number is safe, and every way back that we print leads back.
import { expect, onTestFinished, test } from 'vitest';
import { DeployError } from '../../../src/base/errors.ts';
import { readRollbackRevision } from '../../../src/plan/rollback/rollback-revision.ts';
import { suggestedDestination } from '../../../src/release/record/destination.ts';
import { printed } from '../../support/printed.ts';
import {
  type ShortHistory,
  type ShortRecord,
  shortHistories,
  toRevisions,
  toStored,
} from '../../support/short-histories.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv' } as never;

const recordOf = ({ records }: ShortHistory, revision: number | undefined) =>
  records.find((one) => one.revision === revision);

/** Returns the destination of a bare `rollback`, or the advice with which it asks for a number. */
async function rollBack(history: ShortHistory): Promise<number | string> {
  const revision = async (name: { revision: number }) => {
    const record = recordOf(history, name.revision);
    return { ok: true, value: record && toStored(record) };
  };
  try {
    const deps = { releases: { revision } } as never;
    return (await readRollbackRevision(deps, target, toRevisions(history), undefined)).revision;
  } catch (error) {
    if (!(error instanceof DeployError)) throw error;
    return error.problems[0]?.next ?? '';
  }
}

const isBad = ({ status, marks }: ShortRecord): boolean =>
  marks.includes('undone') ||
  (!marks.includes('ran') &&
    (marks.includes('failed') || status === 'failed' || status.startsWith('pending')));

/** Says which rule a history breaks. */
async function findBreach(history: ShortHistory): Promise<string | undefined> {
  const { open } = history;
  const answer = await rollBack(history);
  const suggested = suggestedDestination(toRevisions(history));

  if (typeof answer === 'number') {
    const chosen = recordOf(history, answer);
    if (!chosen?.marks.includes('ran') || isBad(chosen))
      return `chooses ${answer}, which did not work`;
    if (answer === open?.left) return `chooses ${answer}, which it was leaving`;
    const restored = /^Rollback to (\d+)/.exec(history.records.at(-1)?.description ?? '')?.[1];
    if (restored && answer !== Number(restored)) return `chooses ${answer}, and undoes a rollback`;
    return suggested === answer ? undefined : `chooses ${answer}, but the wizard ${suggested}`;
  }

  const offers = [
    ...answer.matchAll(
      /^(Finish the rollback|Keep the rollback|Undo it|Or return|Roll back|Or|Choose one).*?rollback\W+(\d+)/gm,
    ),
  ];
  const destination = recordOf(history, open?.destination);
  for (const [, verb, number] of offers) {
    const offered = recordOf(history, Number(number));
    if (verb === 'Finish the rollback') {
      if (Number(number) !== open?.destination)
        return `finishes another rollback: ${printed(answer)}`;
    } else if (verb === 'Keep the rollback') {
      if (history.records.at(-1)?.description !== `Rollback to ${number}`)
        return `keeps another rollback: ${printed(answer)}`;
    } else if (!offered || isBad(offered)) return `offers a bad revision: ${printed(answer)}`;
    else if (
      verb === 'Or return' &&
      offered.origin === destination?.origin &&
      offered.revision !== open?.left
    )
      return `returns to a copy of the destination: ${printed(answer)}`;
  }
  if (suggested === undefined || offers.some(([, , number]) => Number(number) === suggested))
    return undefined;
  return `the wizard suggests ${suggested}, which the command does not offer: ${printed(answer)}`;
}

async function judge(length: number) {
  const breaches = new Map<string, string>();
  let count = 0;
  // Most histories end in a refusal, whose stack trace would take half of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  onTestFinished(() => void Object.assign(Error, { stackTraceLimit }));
  for (const whole of shortHistories(length)) {
    // helm prunes the oldest revision first.
    const pruned = {
      ...whole,
      records: whole.records.slice(1),
      story: `${whole.story}\n1 is pruned`,
    };
    for (const history of pruned.records.length > 0 && whole.records.length < length
      ? [whole, pruned]
      : [whole]) {
      count += 1;
      const breach = await findBreach(history);
      const kind = breach?.replace(/\d|:.*/gs, '');
      if (kind && !breaches.has(kind)) breaches.set(kind, `${history.story}\n${breach}`);
    }
  }
  return { count, breaches: [...breaches.values()] };
}

test('every history of up to four revisions keeps the rules', async () => {
  const { count, breaches } = await judge(4);
  expect(breaches).toEqual([]);
  expect(count).toBeGreaterThan(9000);
});

test('every history of up to five revisions keeps the rules', { tags: 'slow' }, async () => {
  expect((await judge(5)).breaches).toEqual([]);
});
