// Lists every history of helm's records that a few commands can leave. The marks are placed as `src/apply/` places them.

import type { StoredRelease } from '../../src/cluster/types.ts';
import { lastWorkingRevision, type Revisions } from '../../src/release/record/working-revisions.ts';

type Mark = 'ran' | 'failed' | 'undone' | 'left' | 'halfway' | 'mixed';

export interface ShortRecord {
  readonly revision: number;
  readonly status: string;
  readonly description: string;
  readonly marks: readonly Mark[];
  /** The revision whose objects it has. A rollback has those of its destination, as far as helm has noted that. */
  readonly origin: number;
}

export interface ShortHistory {
  /** Oldest first. */
  readonly records: readonly ShortRecord[];
  /** Whether the pods of the newest revision have come up after its command had ended. */
  readonly cameUp: boolean;
  /** The newest rollback, unless its command has seen it succeed or its pods fail. */
  readonly open?: { readonly destination: number; readonly left: number | undefined };
  /** The commands, for the message of a failed test. */
  readonly story: string;
}

/** How a command can end after it has started helm. */
interface Ending {
  readonly name: string;
  readonly status?: string;
  readonly marks?: readonly Mark[];
  readonly cameUp?: true;
  /** Set if the command knows how its rollout has ended. */
  readonly isSeen?: true;
}

const endings: readonly Ending[] = [
  { name: 'succeeds', marks: ['ran'], isSeen: true },
  { name: 'crashes', marks: ['failed'], isSeen: true },
  { name: 'times out', marks: ['failed'] },
  { name: 'times out, and comes up', marks: ['failed'], cameUp: true },
  { name: 'is cancelled' },
  { name: 'is cancelled, and comes up', cameUp: true },
  { name: 'fails in helm', status: 'failed' },
];
const upgradeEndings: readonly Ending[] = [
  // For an upgrade, a timeout leaves the same as a crash.
  ...endings.filter(({ name }) => name !== 'times out'),
  { name: 'stops halfway', marks: ['halfway'], cameUp: true },
  { name: 'is killed, and repaired', status: 'failed', marks: ['mixed'] },
];
const rollbackEndings: readonly Ending[] = [
  ...endings,
  { name: 'is killed', status: 'pending-rollback' },
];

export const toStored = (record: ShortRecord): StoredRelease =>
  ({
    ...record,
    name: 'xerv',
    namespace: 'xerv',
    chartName: 'xerv',
    manifest: { objects: [] },
  }) as never;

/** What `readRevisions` makes of a history. */
export function toRevisions({ records, cameUp }: ShortHistory): Revisions {
  const revisions = records.toReversed();
  const newest = toStored(revisions[0] as ShortRecord);
  const marked = (mark: Mark) =>
    revisions.filter(({ marks }) => marks.includes(mark)).map(({ revision }) => revision);
  return {
    newest,
    revisions,
    deployedRevision: undefined,
    ranRevisions: [...(cameUp ? [newest.revision] : []), ...marked('ran')],
    failedRevisions: marked('failed'),
    unwritableRevisions: [],
    undoneRevisions: marked('undone'),
    leftRevisions: marked('left'),
    halfwayRevisions: marked('halfway'),
    mixedRevisions: marked('mixed'),
  };
}

const withMarks = (
  records: readonly ShortRecord[],
  revision: number | undefined,
  change: (marks: readonly Mark[]) => Mark[],
): ShortRecord[] =>
  records.map((one) => (one.revision === revision ? { ...one, marks: change(one.marks) } : one));

/** Adds a revision. Before helm runs, every change marks the working one. */
function append(
  before: ShortHistory,
  command: string,
  { name, status = 'deployed', marks = [], cameUp }: Ending,
  copy?: ShortRecord,
): ShortHistory {
  const working = before.records.length > 0 ? lastWorkingRevision(toRevisions(before)) : undefined;
  const records = withMarks(before.records, working, (old) => [...old, 'ran']).map((one) =>
    status === 'deployed' && one.status === 'deployed' ? { ...one, status: 'superseded' } : one,
  );
  const revision = records.length + 1;
  const ofRollback =
    status === 'failed' ? 'Rollback "xerv" failed: refused' : `Rollback to ${copy?.revision}`;
  const record = {
    revision,
    status,
    marks,
    description: copy ? ofRollback : '',
    origin: copy && status !== 'failed' ? copy.origin : revision,
  };
  return {
    records: [...records, record],
    cameUp: cameUp ?? false,
    story: `${before.story}\n${command} ${name}`,
  };
}

function rollBack(before: ShortHistory, destination: ShortRecord, ending: Ending): ShortHistory {
  const working = lastWorkingRevision(toRevisions(before));
  const left = working === destination.revision ? undefined : working;
  const after = append(before, `rollback ${destination.revision}`, ending, destination);
  const records = withMarks(after.records, left, (marks) =>
    ending.isSeen ? marks.filter((mark) => mark !== 'left') : [...marks, 'left'],
  );
  return {
    ...after,
    records,
    ...(!ending.isSeen && { open: { destination: destination.revision, left } }),
  };
}

function* successorsOf(history: ShortHistory): Iterable<ShortHistory> {
  const { records, story } = history;
  const newest = records.at(-1);
  if (newest?.status !== 'pending-rollback')
    for (const ending of upgradeEndings) yield append(history, 'upgrade', ending);

  const earlier = records.slice(0, -1).filter(({ marks }) => !marks.includes('mixed'));
  for (const destination of earlier)
    for (const ending of rollbackEndings) yield rollBack(history, destination, ending);

  // The Job of an upgrade fails although its pods are ready, and `--rollback-on-failure` undoes it.
  const destination = earlier.findLast(
    ({ marks }) => marks.includes('ran') && !marks.includes('undone'),
  );
  if (!destination || !story.endsWith('upgrade succeeds')) return;
  const failed = {
    ...history,
    records: withMarks(records, newest?.revision, (marks) => [...marks, 'undone']),
    story: `${story}, but its Job fails`,
  };
  for (const ending of rollbackEndings) yield rollBack(failed, destination, ending);
}

/** Histories with the same key look the same to the program. The mark `ran` outranks `failed`. */
function keyOf({ records, cameUp, open }: ShortHistory): string {
  const shown = records.map(({ status, description, marks }) => {
    const counted = marks.filter((mark) => mark !== 'failed' || !marks.includes('ran'));
    return `${status} ${description} ${[...new Set(counted)].sort()}`;
  });
  return `${shown.join('|')} ${cameUp} ${open?.destination} ${open?.left}`;
}

/** Yields every history of up to `length` revisions, once. */
export function* shortHistories(length: number): Iterable<ShortHistory> {
  let histories: ShortHistory[] = [{ records: [], cameUp: false, story: '' }];
  for (let count = 0; count < length; count += 1) {
    const next = histories.flatMap((history) => [...successorsOf(history)]);
    histories = [...new Map(next.map((history) => [keyOf(history), history])).values()];
    yield* histories;
  }
}
