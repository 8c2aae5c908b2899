import type { Problem } from '../base/errors.ts';
import { asClause, capitalise } from '../base/text.ts';
import type { ApiResult } from '../cluster/types.ts';
import { ReadError, toReadError } from '../facts/reads.ts';
import type { CheckResult, Remedy, Status } from './types.ts';

type Details = Omit<CheckResult, 'status' | 'message'>;

const result =
  (status: Status) =>
  (message: string, details: Details = {}): CheckResult => ({ status, message, ...details });

export const pass = result('pass');
export const warn = result('warn');
export const fail = result('fail');
export const skip = result('skip');
export const unknown = result('unknown');

export const describeAbsent = (addOn: string): string => `${capitalise(addOn)} is not installed.`;

/** The text of a fix that follows another one: `orElse('add a node.')`. It can also stand alone, without its "Or". */
export const orElse = (text: string): Remedy => ({ text: `Or ${text}`, standaloneText: text });

/** Like `orElse`, for a fix with a condition: `orIf('it is unused, delete it.')`. */
export const orIf = (text: string): Remedy => ({
  text: `Or, if ${text}`,
  standaloneText: `if ${text}`,
});

/** The text of a fix that only sometimes follows another one. */
export const fixText = (followsAnother: boolean, text: string): Remedy =>
  followsAnother ? orElse(text) : { text: capitalise(text) };

/**
 * The result of a check that could not read the cluster. For the `catch` of one of several results.
 * @throws every other error
 */
export function unread(error: unknown): CheckResult {
  if (!(error instanceof ReadError)) throw error;
  return unknown(error.message, {
    ...(error.detail && { evidence: [error.detail] }),
    ...(error.reason === 'forbidden' && { lacksPermission: true }),
  });
}

/** An unknown for the first of these requests that failed, so that the check can report the others. */
export function unanswered(words: string, answers: readonly ApiResult<unknown>[]): CheckResult[] {
  const failed = answers.find((answer) => !answer.ok);
  return failed ? [unread(toReadError(failed.failure, words))] : [];
}

/** Passes if there is nothing else to say. */
export function orPass(results: readonly CheckResult[], message: string): readonly CheckResult[] {
  return results.length > 0 ? results : [pass(message)];
}

/** A problem as the result of a check. */
export function report(
  status: Status,
  { message, why, next }: Problem,
  fixes: readonly Remedy[] = [],
): CheckResult {
  const remedies = [...(next ? [{ text: next }] : []), ...fixes];
  return {
    status,
    message,
    ...(why && { evidence: [why] }),
    ...(remedies.length > 0 && { remedies }),
  };
}

/** Adds a cause in the cluster to a result, and puts its fix before those that change values. */
export const withCause = (result: CheckResult, clause: string, fix: Remedy): CheckResult => ({
  ...result,
  message: `${result.message} ${capitalise(clause)}.`,
  remedies: [fix, ...(result.remedies ?? []).map(asAlternative)],
});

const asAlternative = (fix: Remedy): Remedy =>
  fix.changes && !fix.standaloneText ? { ...fix, ...orElse(`${asClause(fix.text)}.`) } : fix;
