export const commandNames = [
  'install',
  'upgrade',
  'rollback',
  'restart',
  'uninstall',
  'hand-over',
  'update-files',
  'check',
  'plan',
  'explain',
  'status',
  'list',
  'history',
  'get',
  'api-key',
  'logs',
  'port-forward',
  'render',
  'show',
  'presets',
  'dockerfile',
  'completion',
] as const;

export type CommandName = (typeof commandNames)[number];

export type GivenFlags = ReadonlyMap<string, readonly (string | boolean)[]>;

/** CHART in helm's `upgrade NAME CHART`. */
export interface ChartOperand {
  readonly reference: string;
  /** `bundled` stands for XERV's chart in a repository, such as `xerv/xerv`. */
  readonly source: 'bundled' | 'disk' | 'remote';
}

/** A command as the user typed it. */
export interface TypedCommand {
  readonly command: CommandName;
  readonly operands: readonly string[];
  readonly chart?: ChartOperand | undefined;
  readonly flags: GivenFlags;
  /** Whether a variable stands for `--yes` or `--confirm`, as it would for a pasted command. */
  readonly consentsByVariable?: boolean | undefined;
  /** Whether the command runs in CI, whose log must not get the free text of its flags. */
  readonly isInCi?: boolean | undefined;
  /** The value of `--confirm`, also if a variable gives it. */
  readonly confirm?: string | undefined;
}
