import type { Command } from '../../shell/command.ts';
import type { Swap } from '../api/api-result.ts';
import type { HookOptions } from './hooks.ts';
import type { StoredRelease } from './storage/types.ts';

/** A chart as `--chart` names it: directory, archive, `repo/name` or `oci://…`. */
export interface ChartSource {
  readonly reference: string;
  /** Only for `repo/name` and `oci://…`; the newest version by default. */
  readonly version?: string;
  /** What the reference stood for in the review: a local chart's digest, or the version that helm chose. */
  readonly pinned?: { readonly digest?: string | undefined; readonly version?: string };
}

export interface ChartMetadata {
  readonly name: string;
  readonly version: string;
  readonly appVersion: string;
  readonly dependsOnXerv?: true;
}

export interface HelmVersion {
  /** Without the `v`: "4.1.4". */
  readonly version: string;
  readonly major: number;
  readonly minor: number;
  /** True for versions that we do not support. */
  readonly tooOld: boolean;
}

export interface HelmFailure {
  readonly kind:
    | 'unreachable'
    | 'unauthorized'
    | 'forbidden'
    | 'not-found'
    | 'timeout'
    | 'cancelled'
    /** A retry can succeed a moment later. */
    | 'transient'
    | 'other';
  /** Set if helm has lost the API server, or that server was busy. */
  readonly isHiccup?: true;
  /** Set if helm's message would be the same after a hiccup and after a refusal. */
  readonly hidesCause?: true;
  /** Set if a time limit or another process has ended helm. */
  readonly wasKilled?: true;
  /** Set if we stopped helm or did not start it, because it could have reached another cluster. */
  readonly swap?: Swap;
  /** Set if a swap has kept even the first attempt from starting. */
  readonly neverRan?: true;
  /** What happened, for the user. */
  readonly message: string;
  /** helm's own message without secrets; may have several lines. */
  readonly detail: string;
  /** What to do next. */
  readonly next: string;
  /** A command for it, without the flags that choose the cluster. */
  readonly command?: Command;
}

export type HelmResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: HelmFailure };

export interface HelmCallOptions {
  /**
   * Aborting sends SIGTERM. An install or upgrade then marks the release as failed and exits. On
   * Windows, helm finishes a change first.
   */
  readonly signal?: AbortSignal;
  readonly timeoutMilliseconds?: number;
}

export interface TemplateOptions extends HelmCallOptions {
  readonly chart: ChartSource;
  readonly release: string;
  readonly namespace: string;
  /** YAML or JSON. helm gets it on standard input, never in a file. */
  readonly values: string;
  /** "v1.36.3"; by default the version that helm was built for. */
  readonly kubeVersion?: string;
  /** Every group/version and group/version/Kind that the cluster serves. */
  readonly apiVersions?: readonly string[];
  readonly isUpgrade?: boolean;
  /** Whether the output also has the hooks, which are not part of the release's manifest. */
  readonly withHooks?: boolean;
}

export interface DryRunOptions
  extends HelmCallOptions,
    Pick<TemplateOptions, 'chart' | 'release' | 'namespace' | 'values'> {
  /** Whether `lookup` reads the cluster, which needs helm 3.13. */
  readonly onServer: boolean;
}

/** A failure has no message, because helm's may quote what `lookup` has read. */
type DryRunResult =
  | { readonly ok: true; readonly value: StoredRelease }
  | { readonly ok: false; readonly isHiccup: boolean; readonly swap?: Swap | undefined };

interface ApplyOptions {
  /**
   * Whether helm 4 takes over fields that others have set. Only for releases that it applies on the
   * server: it refuses the flag for others.
   */
  readonly forceConflicts?: boolean | undefined;
  /** How many of the stored revisions helm keeps at least, whatever the history's limit. */
  readonly keptRevisions?: number | undefined;
}

/** A run of helm whose failure may pass. The times are milliseconds since the epoch. */
export interface FailedRun {
  readonly failure: HelmFailure;
  readonly startedAt: number;
  readonly endedAt: number;
  /** Whether no attempt is left. */
  readonly isLast: boolean;
}

/** What follows a failed run. It is `done` if helm had finished, and only missed the last answer. */
export type Recovery = 'repeat' | 'stop' | 'done';

interface ChangeOptions extends HelmCallOptions, HookOptions {
  /** Sees each failed run first, and says whether it met a hiccup that its words do not show. */
  readonly findHiccup?: (run: Omit<FailedRun, 'isLast'>) => Promise<boolean>;
  /** Prepares the next attempt, and decides whether there is one. */
  readonly recover?: (run: FailedRun) => Promise<Recovery>;
}

export interface UpgradeInstallOptions extends ChangeOptions, ApplyOptions {
  readonly chart: ChartSource;
  readonly release: string;
  readonly namespace: string;
  /** YAML or JSON, on standard input: helm from a snap cannot read our files. */
  readonly values: string;
  /** helm stores it with the revision. */
  readonly description?: string;
}

export interface UninstallOptions extends ChangeOptions {
  readonly release: string;
  readonly namespace: string;
}

export interface RollbackOptions extends UninstallOptions, ApplyOptions {
  readonly revision: number;
}

/** The helm commands that change nothing. Hides the differences between helm 3 and helm 4. */
export interface HelmReader {
  version(options?: HelmCallOptions): Promise<HelmResult<HelmVersion>>;
  /** Renders the manifests as a stream of YAML documents, without contacting a cluster. */
  template(options: TemplateOptions): Promise<HelmResult<string>>;
  /** Renders the revision that an install or upgrade would make now. */
  dryRun(options: DryRunOptions): Promise<DryRunResult>;
  showChart(chart: ChartSource, options?: HelmCallOptions): Promise<HelmResult<ChartMetadata>>;
  /** The chart's values.yaml as text. */
  showValues(chart: ChartSource, options?: HelmCallOptions): Promise<HelmResult<string>>;
}

/** All helm commands that we use. */
export interface Helm extends HelmReader {
  /** Does not wait for pods. Returns helm's output. */
  upgradeInstall(options: UpgradeInstallOptions): Promise<HelmResult<string>>;
  /** Creates a new revision with the content of an older one. Does not wait for pods. */
  rollback(options: RollbackOptions): Promise<HelmResult<string>>;
  /** Removes the release and its history. Does not wait for pods. */
  uninstall(options: UninstallOptions): Promise<HelmResult<string>>;
}
