import type { ReleaseStatus } from '../../src/release/status/release-status.ts';
import type { Workplace } from './on-cluster.ts';

/** A finding, problem, diagnosis or notice. */
export interface Statement {
  readonly text: string;
  /** The commands that its advice prints, in their order. */
  readonly commands: readonly string[];
}

export interface StatusAnswer {
  readonly code: number;
  readonly health: ReleaseStatus['health'];
  readonly headline: string;
  readonly statements: readonly Statement[];
  readonly unchecked: string | undefined;
}

/** Runs `status`. A busy machine may use up the five seconds of its checks, so it then asks again. */
export async function askStatus(run: Workplace['run'], tries = 5): Promise<StatusAnswer> {
  const { code, stdout, stderr } = await run(['status', '--output=json']);
  if (!stdout) throw new Error(stderr);
  const status: ReleaseStatus = JSON.parse(stdout);
  const { health, summary: headline, unchecked } = status;
  if (unchecked?.endsWith('in time.') && tries > 1) return askStatus(run, tries - 1);
  return { code, health, headline, statements: statementsOf(status), unchecked };
}

function statementsOf({ findings = [], problems, diagnoses, notices }: ReleaseStatus): Statement[] {
  const join = (...lines: readonly (string | undefined)[]) => lines.filter(Boolean).join('\n');
  return [
    ...findings.map(({ check, message, evidence = [], remedies = [] }) => ({
      text: join(`${check} ${message}`, ...evidence, ...remedies.map(({ text }) => text)),
      commands: remedies.flatMap(({ command }) => command ?? []),
    })),
    ...[
      ...problems.map(({ message, why, next }) => join(message, why, next)),
      ...diagnoses.map(({ message, next }) => join(message, next)),
      ...notices,
    ].map((text) => ({ text, commands: commandsIn(text) })),
  ];
}

/** In a text, a command has its own line or follows a colon. */
const commandsIn = (text: string): string[] =>
  text.match(/(?<=^ *|: )(kubectl|create-xerv-deploy) .*/gm) ?? [];
