/** A fact that needs no decision. The review shows it as a row of its table. */
export interface Note {
  /** Notes with the same label share it. */
  readonly label: string;
  readonly text: string;
  /** The wording for JSON and the details, if `text` is shortened or needs its label. */
  readonly fullText?: string;
  /** Whether it holds only if the values file is written. */
  readonly isAboutWrite?: boolean;
}

/** A plain string is a warning: something that may make the user say no, or that needs action. */
export type Notice = string | Note;

export const warningsIn = (notices: readonly Notice[]): string[] =>
  notices.filter((notice) => typeof notice === 'string');

export const notesIn = (notices: readonly Notice[]): Note[] =>
  notices.filter((notice) => typeof notice !== 'string');

/** Returns the text of a notice for a place without a table. */
export const noticeText = (notice: Notice): string =>
  typeof notice === 'string' ? notice : (notice.fullText ?? notice.text);
