import type { RevisionState } from './working-revisions.ts';

/** A row of `history`. A null field means that helm's record could not be read. */
export interface HistoryEntry {
  readonly revision: number;
  /** The time of the last update, in RFC 3339. */
  readonly updated: string | null;
  readonly state: RevisionState;
  /** Whether the revision is the first of two revisions in one upgrade. */
  readonly halfway: boolean;
  /** helm's status. */
  readonly status: string;
  readonly chartVersion: string | null;
  readonly change: string | null;
  /** The text of `--description` and the skipped checks. It is also null if there are none. */
  readonly description: string | null;
}
