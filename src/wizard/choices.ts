/** What the user wants to happen. `change` is an upgrade of a release that is there. */
export type Intent = 'install' | 'change' | 'uninstall';

/**
 * Everything that the user has chosen. It holds no secret and is saved to disk; the review, a resumed
 * session and the equivalent command come from it.
 */
export interface Choices {
  readonly intent: Intent;
  /** Undefined until chosen or found to be the only one. */
  readonly context: string | undefined;
  readonly namespace: string;
  readonly release: string;
  readonly presets: readonly string[];
  /** Paths of values files to start from; the later one wins. */
  readonly files: readonly string[];
  /** The file of `--pipeline`, or false for `--no-pipeline`. */
  readonly pipeline?: string | false | undefined;
  /** A change that leaves the live values out. */
  readonly resetValues: boolean;
  /** By question id, written as for its flag. Answers to hidden questions stay here, unused. */
  readonly answers: Readonly<Record<string, string>>;
  /** Values set by path (advanced view, remedies of checks), as JSON text; above the answers. */
  readonly edits: Readonly<Record<string, string>>;
  /** Ids of skipped checks, with the reason. */
  readonly skips: Readonly<Record<string, string>>;
}
