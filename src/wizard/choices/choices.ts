import { type Answers, idsIn, type QuestionId } from '../../base/question-id.ts';

/** What the user wants to happen. `change` is an upgrade of an installed release. */
export type Intent = 'install' | 'change' | 'uninstall';

/**
 * Everything that the user has chosen. It holds no secret and is saved to disk. The review, a resumed
 * session and the equivalent command come from it.
 */
export interface Choices {
  readonly intent: Intent;
  /** The kubeconfig context. It may be undefined until the wizard has connected. */
  readonly context: string | undefined;
  readonly namespace: string;
  readonly release: string;
  readonly presets: readonly string[];
  /** Whether the preset followed a change of the backend, instead of being the first choice. */
  readonly isPresetSwitched?: boolean | undefined;
  /** The paths of the values files to start from. A later file wins. */
  readonly files: readonly string[];
  /** The file of `--pipeline`, or false for `--no-pipeline`. */
  readonly pipeline?: string | false | undefined;
  /** Whether a change ignores the release's current values. */
  readonly resetValues: boolean;
  /** The answers by question id, written as for their flags. `valuesOf` leaves out the void ones. */
  readonly answers: Answers;
  /** The ids of the answers that the fix of a check has given, or Tab for a skipped question. */
  readonly fixed?: readonly QuestionId[] | undefined;
  /** Single values as JSON text by path, such as the fixes of checks. They override the answers. */
  readonly edits: Readonly<Record<string, string>>;
  /** The fixes that the user has taken, each with the paths of the values that only it has set. */
  readonly fixes?: readonly TakenFix[] | undefined;
  /** The choices that came from flags and variables. Sessions of 0.8.0 and older lack this. */
  readonly typed?: Typed | undefined;
  /** Ids of skipped checks, with the reason. */
  readonly skips: Readonly<Record<string, string>>;
}

export interface TakenFix {
  readonly check: string;
  readonly paths: readonly string[];
}

interface Typed {
  readonly presets: readonly string[];
  /** Question ids. As in a command, these answers count even where the wizard hides their questions. */
  readonly answers: readonly QuestionId[];
  /** The paths of edits. */
  readonly edits: readonly string[];
}

/** Returns the answers or edits with these keys, in their own order. */
export const pick = (record: Readonly<Record<string, string>>, keys: readonly string[] = []) =>
  Object.fromEntries(Object.entries(record).filter(([key]) => keys.includes(key)));

/** Returns the ids of the questions that flags answer. The key's Secret also says who may call the API. */
export const answeredBy = (flags: Choices['answers']): readonly QuestionId[] =>
  flags['api-key-secret'] ? [...idsIn(flags), 'require-api-key'] : idsIn(flags);
