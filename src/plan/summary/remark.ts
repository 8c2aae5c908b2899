import type { DangerName } from '../../base/dangers.ts';
import type { QuestionId } from '../../base/question-id.ts';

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

/**
 * How a command treats a warning.
 * - `warning`: the user has asked for the result, and should know of it. The command goes on.
 * - `{ danger }`: the user has asked for the result, but it may do harm. `--yes` is not enough.
 * - `mistake`: the result is not what the command asks for. A command refuses, and only the wizard goes on.
 * - `root-mistake`: a mistake from which the other mistakes follow. A command reports only this one.
 */
type Level = 'warning' | { readonly danger: DangerName } | 'mistake' | 'root-mistake';

/** Something that may make the user say no, or that needs action. */
export interface Warning {
  /** In a mistake or a danger, the first line says what is wrong, and the other lines say what to do. */
  readonly text: string;
  /**
   * Decides where an output prints the warning, never whether it does.
   * - `reset`: the call drops or restores values unasked.
   * - `outage`: Raft loses its majority.
   * - `input`: a file or flag is odd in itself, whatever the cluster holds.
   * - `values`: the values differ from what the user typed, or from the user's files.
   */
  readonly kind?: 'reset' | 'outage' | 'input' | 'values';
  /** The question whose answer ends the warning. The wizard has a key for it. */
  readonly question?: QuestionId;
  /** The default is `warning`. */
  readonly level?: Level;
}

/** A warning that the user must confirm by name. */
export interface Danger extends Warning {
  readonly level: { readonly danger: DangerName };
}

export const danger = (name: DangerName, text: string): Danger => ({
  text,
  level: { danger: name },
});

export const isDanger = (remark: Remark): remark is Danger =>
  typeof remark !== 'string' && 'level' in remark && typeof remark.level === 'object';

/** What a review says beside the plan and the checks. A plain string is a warning without a kind. */
export type Remark = string | Warning | Note;

const isNote = (remark: Remark): remark is Note => typeof remark !== 'string' && 'label' in remark;

export const notesIn = (remarks: readonly Remark[]): Note[] => remarks.filter(isNote);

export const warningsIn = (remarks: readonly Remark[]): Warning[] =>
  remarks
    .filter((remark) => !isNote(remark))
    .map((remark) => (typeof remark === 'string' ? { text: remark } : remark));

/** Returns the text of a remark for a place without a table. */
export function remarkText(remark: Remark): string {
  if (isNote(remark)) return remark.fullText ?? remark.text;
  return typeof remark === 'string' ? remark : remark.text;
}
