import {
  type Evidence,
  hasBegunUndo,
  hasFailedTrial,
  madeRevisions,
  runningRevision,
} from './model.ts';
import { isTurnedUnready } from './observe.ts';

/** Yields each way in which `--rollback-on-failure` did too much or too little. */
export function* wrongRollbacks(evidence: Evidence): Iterable<string> {
  const { run, rivals, after } = evidence;
  if (!/--(rollback-on-failure|atomic)\b/.test(run.line) || typeof run.code !== 'number') return;
  const events: string[] = run.output.match(/(?<=^\{"type":")[\w-]+/gm) ?? [];
  if (events.indexOf('outcome') !== events.length - 1) yield 'JSON does not end with one outcome.';
  const result = run.rollback?.result;
  if ((result === 'restored' || result === 'removed') && run.code !== 4)
    yield `It exits with ${run.code}.`;
  if (rivals.length === 0) yield* wrongResult(evidence);
  for (const { code, line } of result === 'restored' ? rivals : []) {
    const image = /^upgrade .*--image=(\S+)/.exec(line)?.[1];
    if (code === 0 && image && after.revisions[0]?.image !== image) yield `It undid "${line}".`;
  }
}

function* wrongResult(evidence: Evidence): Iterable<string> {
  const { run, before, after } = evidence;
  const { result, revision } = run.rollback ?? {};
  const ran = runningRevision(before);
  const made = madeRevisions(evidence);
  if (!hasBegunUndo(run) && made.some(({ description }) => description.startsWith('Rollback')))
    yield 'It rolled back without a failure.';
  if (result === 'removed' && before.revisions.length + after.revisions.length > 0)
    yield 'It claims to have removed a first install.';
  if (result === 'restored') {
    // A failed trial leaves a pod as unready as it was.
    const wasUnready = hasFailedTrial(run) && after.objects.some(isTurnedUnready);
    if (!runningRevision(after) && !wasUnready) yield 'The restored revision does not run.';
    if (ran && revision !== ran.number)
      yield `It chose revision ${revision}, but ${ran.number} ran.`;
  }
  // Only a rollback that waits for the user's decision names its revision.
  const isLeft = run.code === 4 && result !== 'restored' && revision === undefined;
  const hasFailed =
    made.length > 0 || (hasFailedTrial(run) && !run.output.includes('was cancelled'));
  if (isLeft && ran && hasFailed && !ran.isFailing)
    yield `It did not return to revision ${ran.number}.`;
}
