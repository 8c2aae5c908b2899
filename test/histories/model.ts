import type { Revision, State } from './observe.ts';
import type { Pipelines } from './pipelines.ts';
import type { Run } from './program.ts';
import type { World } from './world.ts';

/** What the test knows of the release, without asking the program. */
export interface Model {
  state: State;
  /** UIDs of the revisions that the program must know to have run. Others may have run unseen. */
  readonly ran: Set<string>;
  pipelines: Pipelines;
  /** The editions that the user has deleted from a pod. */
  readonly discarded: Set<string>;
  /** The keys of the labels that the user has added to the values file. */
  readonly ownLines: Set<string>;
  /** The copies of the values file that any output has named. */
  readonly namedCopies: Set<string>;
  lastRun?: Run | undefined;
}

/** One run of the program, seen from outside. */
export interface Evidence {
  readonly world: World;
  readonly model: Model;
  readonly run: Run;
  /** Runs that wrote at the same time, and so share the effects. */
  readonly rivals: readonly Run[];
  readonly before: State;
  readonly after: State;
  /** The pipelines afterwards. The model has those from before. */
  readonly pipelines: Pipelines;
}

export const onlyReads = ({ command, line }: Run): boolean =>
  ['check', 'get', 'history', 'plan', 'status'].includes(command) || line.includes('--dry-run');

export const hasFailedTrial = ({ output }: Run): boolean => output.includes('The trial failed');

/** Whether a rollback has found that the failed upgrade before it left nothing to undo. */
export const isIdleRollback = ({ output }: Run): boolean =>
  output.includes('Nothing to roll back:');

/** Whether `--rollback-on-failure` has begun to undo the change. */
export const hasBegunUndo = ({ output }: Run): boolean => output.includes('{"type":"failure"');

export const madeRevisions = ({ before, after }: Evidence): Revision[] =>
  after.revisions.filter(({ uid }) => !before.revisions.some((one) => one.uid === uid));

/** Whether the run claims that its change runs. */
export const hasDeployed = (run: Run): boolean =>
  run.code === 0 &&
  !onlyReads(run) &&
  !['uninstall', 'hand-over'].includes(run.command) &&
  !isIdleRollback(run);

export function runningRevision({ isRunning, revisions: [newest] }: State): Revision | undefined {
  return isRunning && newest?.status === 'deployed' ? newest : undefined;
}

export function advance(model: Model, runs: readonly Run[], after: State): void {
  const was = runningRevision(model.state);
  const is = runningRevision(after);
  const [run, other] = runs;
  // A run that writes nothing cannot note what it saw. The one that replaces the revision can.
  if (was && run && after.revisions[0]?.uid !== was.uid) model.ran.add(was.uid);
  if (
    is &&
    run &&
    !other &&
    hasDeployed(run) &&
    run.command !== 'restart' &&
    run.writes().length > 0
  )
    model.ran.add(is.uid);
  model.state = after;
  model.lastRun = runs.at(-1);
}
