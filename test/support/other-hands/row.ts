import { type ExitCode, exitCodes } from '../../../src/base/exit-codes.ts';
import type { Tree } from '../../../src/values/tree.ts';
import type { Harm } from './observe.ts';
import type { Stage } from './stage.ts';

export const commands = ['restart', 'rollback', 'upgrade'] as const;
export type Command = (typeof commands)[number];

/** What a command must do after the change. No ready pod and no volume is lost in any case. */
export type Cell =
  /** It exits with 0, and has replaced every pod of XERV. */
  | { readonly result: 'runs' }
  /** It exits with 3, and one of these checks has failed, if any are named. */
  | { readonly result: 'refuses'; readonly checks: readonly string[] }
  /** It exits with 4, because no new pod starts. The old ones stay. */
  | { readonly result: 'stalls' };

type Cells = Readonly<Partial<Record<Command, Cell>>>;

export const runs: Cell = { result: 'runs' };
export const refuses = (...checks: string[]): Cell => ({ result: 'refuses', checks });
export const stalls: Cell = { result: 'stalls' };
export const all = (cell: Cell): Cells => ({ restart: cell, rollback: cell, upgrade: cell });

/** What `status` must say after the change, and how a user follows its advice. */
export interface StatusCell extends Details {
  readonly code: ExitCode;
  /** Each matches one finding, problem or notice, and `status` says nothing else. */
  readonly names: readonly RegExp[];
}

interface Details {
  /** What the headline must name. */
  readonly headline?: RegExp;
  /** Chooses among the printed commands. The default is the first one of each piece of advice. */
  readonly chooses?: RegExp;
  /** Puts the user's own choice into a printed command. */
  readonly fillsIn?: (command: string, stage: Stage) => string;
  /** Does what the advice says in words, after any printed command. */
  readonly byHand?: (stage: Stage) => Promise<unknown>;
}

const says =
  (code: ExitCode) =>
  (names: RegExp | readonly RegExp[], details: Details = {}): StatusCell => ({
    code,
    names: [names].flat(),
    ...details,
  });

export const warns = says(exitCodes.done);
export const fails = says(exitCodes.failure);
export const calm: StatusCell = { code: exitCodes.done, names: [] };

/** The values of the releases, and the nodes that each gets. */
export const releases = {
  /** Its pod stops before the next one starts. */
  one: { nodes: 1, values: { persistence: { enabled: true } } },
  /** Its next pod starts before an old one stops. */
  two: {
    nodes: 1,
    values: {
      replicaCount: 2,
      dispatch: { backend: 'nats', nats: { url: 'nats://nats.queue.svc:4222' } },
    },
  },
  Raft: { nodes: 4, values: { replicaCount: 3, dispatch: { backend: 'raft' } } },
} as const;

/** A change by another hand, beside a healthy release. */
export interface Row {
  readonly name: string;
  readonly release: keyof typeof releases;
  /** The number of nodes, if the release's usual number does not fit. */
  readonly nodes?: number;
  /** Creates what the release needs before its install. @returns further values */
  readonly prepare?: (stage: Stage) => Tree | Promise<Tree>;
  /** Further values of the second revision, which a rollback undoes. */
  readonly secondValues?: Tree;
  /** It runs again after each command that wrote, because that may have undone it. */
  readonly change: (stage: Stage) => Promise<unknown>;
  /** The editor has rights only in the release's namespace. The default is the admin. */
  readonly user?: 'editor';
  /** Further flags of `rollback` and `upgrade`. */
  readonly flags?: readonly string[];
  readonly status: StatusCell;
  /** Without them, the row has only the column `status`. */
  readonly cells?: Cells;
  /** What happens if the user skips the failed checks of this command. It ends the release. */
  readonly skipped?: readonly [Command, Harm];
  /** Set if an upgrade would not help, so no refusal may advise one. */
  readonly needsOwner?: true;
  /** Set for the few rows that also run in the gate: their commands, or else their `status`. */
  readonly isInGate?: true;
}

export const describeRow = ({ name, release, user }: Row): string =>
  `${name} (${release}${user ? `, as ${user}` : ''})`;
