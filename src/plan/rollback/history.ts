import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { inParallel } from '../../base/in-parallel.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import type { ReleaseHistory } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { notFoundError } from '../../release/pods/read-errors.ts';
import { adviceFor } from '../../release/record/advice-under-tool.ts';
import { locateRelease } from '../../release/record/context-namespace.ts';
import { usersDescription } from '../../release/record/description.ts';
import type { HistoryEntry } from '../../release/record/history-entry.ts';
import { noRecordProblem } from '../../release/record/unrecorded.ts';
import { isHalfway, readRevisions, stateOf } from '../../release/record/working-revisions.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { redact } from '../../values/redact.ts';
import type { Session } from '../session.ts';
import { describeRevisions } from './describe-revisions.ts';

/** How many of helm's records to read at a time. */
const parallelReads = 5;

type Reader = Pick<ReleaseReader, 'api' | 'releases' | 'now'>;

/** Returns every revision that helm keeps, oldest first, with its record if that can be read. */
export async function readRecords(deps: Reader, history: ReleaseHistory, signal: AbortSignal) {
  const { namespace, name } = history.newest;
  const kept = history.revisions.toReversed();
  const [revisions, records] = await Promise.all([
    readRevisions(deps, history, signal),
    inParallel(kept, parallelReads, async ({ revision }) => {
      const read = await deps.releases.revision({ namespace, name, revision }, signal);
      return read.ok ? read.value : undefined;
    }),
  ]);
  return kept.map(({ revision, status }, index) => ({
    revision,
    status,
    state: stateOf(revisions, revision),
    record: records[index],
  }));
}

/** Describes every revision that helm keeps, oldest first. */
export async function readHistory(
  deps: Reader,
  history: ReleaseHistory,
  signal: AbortSignal,
): Promise<readonly HistoryEntry[]> {
  const kept = await readRecords(deps, history, signal);
  const changes = await describeRevisions(
    deps.api,
    kept.map(({ record }) => record),
    signal,
  );
  return kept.map(({ revision, status, state, record }, index) => ({
    revision,
    updated: record?.updated ?? null,
    state,
    halfway: isHalfway(history, revision),
    status,
    chartVersion: record?.chartVersion ?? null,
    change: changes[index] ?? null,
    description: redact(usersDescription(record?.description ?? '') ?? '') || null,
  }));
}

/**
 * Reads helm's records of the release, also in the namespace of the context.
 * @throws DeployError (3) if helm has no record of a XERV release
 */
export async function findHistory({ signal, showOnStderr }: CommandContext, session: Session) {
  const found = await locateRelease(session, session.target, signal);
  const { target, state, notice } = found;
  if (notice) showOnStderr(`${notice}\n`);
  if (state.unrecorded && !state.history)
    throw new DeployError(exitCodes.notReady, noRecordProblem(state, target));
  throwIfProblems(exitCodes.notReady, state.problems);
  if (state.history?.newest.chartName !== 'xerv') throw notFoundError(target, 'XERV revisions');
  return { target, history: state.history, fitAdvice: adviceFor(found) };
}
