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
  /** The paths of the values files to start from. A later file wins. */
  readonly files: readonly string[];
  /** The file of `--pipeline`, or false for `--no-pipeline`. */
  readonly pipeline?: string | false | undefined;
  /** Whether a change ignores the release's current values. */
  readonly resetValues: boolean;
  /** The answers by question id, written as for their flags. Those to hidden questions are unused. */
  readonly answers: Readonly<Record<string, string>>;
  /** Single values as JSON text by path, such as the fixes of checks. They override the answers. */
  readonly edits: Readonly<Record<string, string>>;
  /** Ids of skipped checks, with the reason. */
  readonly skips: Readonly<Record<string, string>>;
}
