// `--rollback-on-failure` removes the pods of a failed change, so the advice must no longer name them.

import { resolve } from 'node:path';
import { commandTable } from '../cli/command-table.ts';
import type { Plan } from '../plan/plan.ts';
import type { Diagnosis } from '../release/events.ts';
import type { OutcomeEvent } from '../release/outcome.ts';
import { quoteLog } from '../release/rollout/causes/possible-cause.ts';
import { describeValues, withCurrentLines } from '../release/rollout/name-values.ts';
import { type Call, unpack } from '../shell/command.ts';

/** Drops the advice to inspect or delete a failed pod, or to read its log. The evidence stays. */
export function withoutPodAdvice(diagnosis: Diagnosis): Diagnosis {
  if (diagnosis.isPulling)
    return { ...diagnosis, next: 'Run your command again with a longer --timeout.' };
  const lines = diagnosis.next.split('\n').filter((line) => line !== '' && !needsPod(line));
  return { ...diagnosis, next: lines.join('\n') || 'Fix the cause, then run your command again.' };
}

/** Whether a line of advice leads to a command that needs the failed pod. Such a line says nothing else. */
function needsPod(line: string): boolean {
  const { before, calls } = unpack(line);
  // A command on its own line belongs to a fix for the cluster, which no rollback makes needless.
  if (before.trim() === '') return false;
  return calls.some(isAboutPod);
}

/** Looks only at the subcommand, because a namespace or a release may also be named `logs` or `pod`. */
function isAboutPod({ program, args }: Call): boolean {
  // The arguments of npx or npm may precede our own subcommand.
  if (program !== 'kubectl') return args.find((arg) => Object.hasOwn(commandTable, arg)) === 'logs';

  // Each flag before kubectl's subcommand has a value.
  const start = args.findIndex((arg, index) => index % 2 === 0 && !arg.startsWith('-'));
  const [subcommand, kind] = args.slice(start);
  return subcommand === 'logs' || kind === 'pod';
}

/**
 * Looks up the lines of the named values again, because an undo gives the values file its old text back.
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
  const logged = diagnoses[0]?.containerLog?.lines.slice(-1).map(quoteLog) ?? [];
  const values = diagnoses.slice(0, 1).flatMap(describeValues);
  return [`Cause: ${message}`, ...[...details, ...logged, ...values].map((line) => `  ${line}`)];
}
