import { type Evidence, isIdleRollback, madeRevisions, runningRevision } from './model.ts';
import { imagesOf, ofKind, servingPods } from './observe.ts';
import { adviceOf } from './program.ts';
import { stoppedPods } from './unannounced.ts';

/** Yields each way in which a run lost the last revision that ran, or chose another. */
export function* wrongWaysBack(evidence: Evidence): Iterable<string> {
  yield* wrongTargets(evidence);
  if (evidence.rivals.length > 0) return;
  yield* prunedRevisions(evidence);
  yield* wrongMark(evidence);
  if (evidence.run.command === 'rollback') yield* wrongAfterMark(evidence);
}

function* wrongTargets({ model, run, rivals, before, after }: Evidence): Iterable<string> {
  const revisions = [...after.revisions, ...before.revisions];
  const hasFailed = (number: number) =>
    revisions.some((one) => one.number === number && one.isFailing);
  const wayBack = Number(/rollback (\d+)/.exec(run.review?.wayBack ?? '')?.[1]);
  if (hasFailed(wayBack)) yield `The rollback target is revision ${wayBack}, which never ran.`;
  if (rivals.length > 0) return;
  const ran = before.revisions.filter(({ uid }) => model.ran.has(uid));
  const serves = runningRevision(before) ?? ran[0];
  if (serves && wayBack < serves.number)
    yield `The rollback target is revision ${wayBack}, but ${serves.number} ran.`;
  if (!/^rollback(?! \d)/.test(run.line)) return;
  const last = ran.find((one) => one !== before.revisions[0]);
  const made = after.revisions.find(({ number }) => number > (before.revisions[0]?.number ?? 0));
  const target = Number(/^Rollback to (\d+)/.exec(made?.description ?? '')?.[1]);
  if (hasFailed(target)) yield `It chose revision ${target}, which never ran.`;
  const restored = Number(/^Rollback to (\d+)/.exec(before.revisions[0]?.description ?? '')?.[1]);
  if (restored && target && target !== restored)
    yield `It chose revision ${target}, which undoes the rollback to ${restored}.`;
  if (last && target < last.number) yield `It chose revision ${target}, but ${last.number} ran.`;
  if (last && /No earlier revision of/.test(run.output))
    yield `It found none, but revision ${last.number} ran.`;
}

function* prunedRevisions({ model, run, before, after }: Evidence): Iterable<string> {
  if (['uninstall', 'hand-over'].includes(run.command)) return;
  for (const line of adviceOf(run)) {
    const offered = Number(/^rollback (\d+)/.exec(line)?.[1]);
    if (offered && !after.revisions.some(({ number }) => number === offered))
      yield `It offers revision ${offered}, which is gone.`;
  }
  const last = runningRevision(before) ?? before.revisions.find(({ uid }) => model.ran.has(uid));
  if (!last || runningRevision(after)) return;
  // A later revision may have run unseen.
  const isKept = before.revisions
    .filter(({ number, isFailing }) => number >= last.number && !isFailing)
    .some(({ uid }) => after.revisions.some((one) => one.uid === uid));
  if (!isKept) yield `Revision ${last.number} ran last, and is gone.`;
}

/** The mark keeps `rollback` from undoing anything, so a run that changed XERV must not leave it. */
function* wrongMark(evidence: Evidence): Iterable<string> {
  const { run, before, after } = evidence;
  const [newest] = after.revisions;
  if (!newest?.isUntouched || run.writes().length === 0) return;
  // A killed run may have ended between its first write and the one that clears an earlier mark.
  const wasMarked = before.revisions.some((one) => one.uid === newest.uid && one.isUntouched);
  const mustClear =
    typeof run.code === 'number' && !['uninstall', 'hand-over'].includes(run.command);
  if (wasMarked && !mustClear) return;
  const hasTouched = madeRevisions(evidence).length + stoppedPods(run, before, after).length > 0;
  if (hasTouched || run.code === 0)
    yield `It leaves revision ${newest.number} marked as untouched.`;
}

function* wrongAfterMark({ run, before }: Evidence): Iterable<string> {
  const [newest] = before.revisions;
  if (!newest || typeof run.code !== 'number') return;
  const { number, isUntouched, isFailing } = newest;
  const wanted = Number(/^rollback (\d+)/.exec(run.line)?.[1] ?? number);
  const isSpared = isUntouched && wanted === number;
  const isRefused = run.output.includes('is failing for another reason');
  const hasBrokenPod = ofKind(before.objects, 'Pod').some((pod) =>
    /unpullable|crash-loop/.test(imagesOf(pod)),
  );
  if (isRefused) {
    if (!isSpared || servingPods(before).length === 0) yield 'It refuses without a reason.';
    if (run.code !== 3) yield `It refuses with exit code ${run.code}.`;
  } else if (isIdleRollback(run)) {
    if (!isSpared || isFailing || hasBrokenPod || servingPods(before).length === 0)
      yield `It stays at revision ${number} without a reason.`;
    if (run.writes().length > 0) yield 'It has nothing to roll back, but writes.';
  } else if (isSpared && runningRevision(before) && run.code !== 130)
    yield `It does not stay at revision ${number}, which the failed upgrade did not touch.`;
}
