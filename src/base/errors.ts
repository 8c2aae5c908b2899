import type { ExitCode } from './exit-codes.ts';

/** A problem as the user reads it. Never contains a secret. */
export interface Problem {
  /** What happened, one sentence. */
  readonly message: string;
  /** Why, if known and not part of the message. */
  readonly why?: string;
  /** What to do next, as a sentence or a command. */
  readonly next?: string;
  /** The file, flag or value path that causes it. */
  readonly where?: string;
}

/**
 * A failure that the user can understand and fix; any other exception is a bug. It carries all
 * problems found, so that users see them at once.
 */
export class DeployError extends Error {
  readonly exitCode: ExitCode;
  readonly problems: readonly Problem[];

  /**
   * @param exitCode exit code of the process
   * @param problems at least one; the first one's message becomes the error's message
   */
  constructor(exitCode: ExitCode, problems: Problem | readonly Problem[]) {
    const list = Array.isArray(problems) ? (problems as readonly Problem[]) : [problems as Problem];
    super(list[0]?.message ?? 'unknown problem');
    this.name = 'DeployError';
    this.exitCode = exitCode;
    this.problems = list;
  }
}

/** Joins the sentences of a problem, for a place that shows it as one message. */
export const inOneMessage = ({ message, why, next }: Problem): string =>
  [message, why, next].filter(Boolean).join(' ');
