// `--rollback-on-failure` removes the pods of a failed change, so the advice must no longer name them.

import { resolve } from 'node:path';
import type { Plan } from '../plan/plan.ts';
import { containerLog, type Diagnosis } from '../release/events.ts';
import type { OutcomeEvent } from '../release/outcome.ts';
import { quoteLog } from '../release/rollout/causes/possible-cause.ts';
import { describeValues, withCurrentLines } from '../release/rollout/name-values.ts';
import { unpack } from '../shell/command.ts';

/** Drops the advice to inspect or delete a failed pod, or to read its log. The evidence stays. */
export function withoutPodAdvice(diagnosis: Diagnosis): Diagnosis {
  const lines = diagnosis.next.split('\n').filter((line) => line !== '' && !needsPod(line));
  return { ...diagnosis, next: lines.join('\n') || 'Fix the cause, then run your command again.' };
}

/** Whether a line of advice leads to a command that needs the failed pod. Such a line says nothing else. */
function needsPod(line: string): boolean {
  const { before, calls } = unpack(line);
  // A command on its own line belongs to a fix for the cluster, which no rollback makes needless.
  if (before.trim() === '') return false;
  return calls.some(({ args }) => args.includes('pod') || args.includes('logs'));
}

/**
 * Counts the lines of the named values anew, because an undo gives the values file its old text back.
 * @param restored that text, if the undo has yet to write it
 */
export function withLinesAfterUndo(
  diagnoses: readonly Diagnosis[],
  { notes, valuesFile }: Plan['change'],
  restored?: string,
): Diagnosis[] {
  const layers = (notes.layers ?? []).map((layer) =>
    restored &&
    valuesFile &&
    layer.origin.kind === 'file' &&
    resolve(layer.origin.path) === resolve(valuesFile.path)
      ? { ...layer, readAgain: () => restored }
      : layer,
  );
  return diagnoses.map((diagnosis) => withCurrentLines(diagnosis, layers));
}

/** Repeats the cause in a few lines at the end of a log, because the rollback's lines have pushed it far up. */
export function causeLines({ message, diagnoses, problems }: OutcomeEvent): string[] {
  const [cause] = [...diagnoses, ...problems];
  const details = cause && !message.includes(cause.message) ? [cause.message] : [];
  // The last line of a crashed container's log usually names the error.
  const logged = diagnoses[0]?.[containerLog]?.lines.slice(-1).map(quoteLog) ?? [];
  const values = diagnoses.slice(0, 1).flatMap(describeValues);
  return [`Cause: ${message}`, ...[...details, ...logged, ...values].map((line) => `  ${line}`)];
}
