import type { ExitCode } from '../base/exit-codes.ts';
import type { Line } from '../plain/line.ts';
import type { WizardState } from './state.ts';
import type { Followed } from './ui.ts';

/** A change has ended, or the values were saved. The wizard prints the lines below the results of its changes. */
export interface Ending {
  readonly kind: 'ended';
  readonly exitCode: ExitCode;
  readonly lines: readonly string[];
}

/** A change has failed, and the user has not yet chosen what to do about it. */
export interface Failure extends Followed {
  readonly kind: 'failed';
  /** The title of the change, such as `Upgrading XERV`. */
  readonly title: string;
  /** The revision to roll back to. */
  readonly workingRevision: number | undefined;
  /** The revisions that this rollback skips, although they may have run. */
  readonly skippedRevisions?: readonly number[] | undefined;
  /** Set if an uninstall has failed, which no setting repairs. */
  readonly isUninstall?: true;
}

/** The release already has the chosen settings. The home screen says so in these lines. */
export interface UpToDate {
  readonly kind: 'up-to-date';
  readonly lines: readonly Line[];
}

/** The user has gone back from a review. The state includes the edits that were made there. */
export interface Back {
  readonly kind: 'back';
  readonly state: WizardState;
}

/** The user has chosen a release, and the wizard continues with its state. */
export interface Switched {
  readonly kind: 'switched';
  readonly state: WizardState;
}

/** The user has left the first screen of a flow. */
export interface Quit {
  readonly kind: 'quit';
}

export const quit: Quit = { kind: 'quit' };

export type ReviewResult = Ending | UpToDate | Back;

/** How the wizard's work on one release ends. */
export type ReleaseResult = Ending | Quit | Switched;
