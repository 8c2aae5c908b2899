import type { Writable } from 'node:stream';
import type * as z from 'zod/mini';
import type { ApiFailure, ApiResult, Swap } from './api/api-result.ts';

export interface ExecResult {
  /** undefined if a signal ended the process. */
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
  /** True if our abort signal ended it. */
  readonly cancelled: boolean;
  /** Set if the program did not start: ENOENT, EACCES, E2BIG … */
  readonly startFailure?: { readonly code: string; readonly message: string };
  /** Set if we did not start it, because it could have reached another cluster. */
  readonly swap?: Swap;
  /** Set if we ended it because it wrote more than `maxOutputBytes`. */
  readonly outputTooLong?: boolean;
}

export interface ExecOptions {
  /** The child's stdin; empty by default. */
  readonly input?: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Leave it out only with `output`, whose reader sets the pace. */
  readonly timeoutMilliseconds?: number;
  /** Gets stdout instead of the result, and stays open. */
  readonly output?: Writable;
  /** Aborting sends SIGTERM, then SIGKILL after `killAfterMilliseconds`. */
  readonly signal?: AbortSignal;
  readonly killAfterMilliseconds?: number;
  /** Limit for stdout and for stderr. Default 64 MiB. */
  readonly maxOutputBytes?: number;
  /** Gets each line of stderr at once. The result still contains all of stderr. */
  readonly onStderrLine?: (line: string) => void;
}

/** Runs a program to its end. A failure of the program is a result, not an error. */
export type Exec = (
  file: string,
  args: readonly string[],
  options: ExecOptions,
) => Promise<ExecResult>;

/** Cluster and identity, the same for every kubectl, helm and API request of an invocation. */
export interface ClusterAccess {
  /** Value for KUBECONFIG: one or more files; undefined for in-cluster credentials. */
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  /** The API server's address when the session began. */
  readonly server: string | undefined;
  readonly impersonateUser: string | undefined;
  readonly impersonateGroups: readonly string[];
  /** Time limit of one request, in milliseconds. */
  readonly requestTimeoutMilliseconds: number;
}

export interface DeleteOptions {
  /** Runs before each try once the change has waited for the server. Its failure stops the deletion. */
  readonly checkAfterWait?: (api: ReadApi, signal?: AbortSignal) => Promise<ApiResult<void>>;
  /** Fails with `conflict` if the live object has another uid. */
  readonly uid?: string;
  /** Fails with `conflict` if the live object has changed. */
  readonly resourceVersion?: string;
  readonly propagationPolicy?: 'Foreground' | 'Background' | 'Orphan';
}

export interface PageOptions {
  readonly limit: number;
  /** `next` of the previous page; absent for the first page. */
  readonly token?: string | undefined;
}

export interface Page<T> {
  readonly items: readonly T[];
  /** Token of the next page; undefined on the last one. */
  readonly next: string | undefined;
  /** Number of objects after this page; 0 if the server does not say. */
  readonly remaining: number;
}

/** A server-side dry run: the API server validates a change without storing it. */
export interface DryRunRequest {
  /**
   * `apply` (server-side apply), `merge` and `delete` go to the object's path, `create` to the
   * collection. `delete` does not send `object`.
   */
  readonly method: 'apply' | 'merge' | 'create' | 'delete';
  readonly path: string;
  readonly object: object;
  readonly fieldManager: string;
  /** Only for `apply`: take over fields of other managers. */
  readonly force?: boolean;
}

/** A refusal can have warnings, too. */
export interface DryRunAnswer {
  /** The object as the server would store it, with all defaults. */
  readonly result: ApiResult<Record<string, unknown>>;
  readonly warnings: readonly string[];
}

/** Headers for a pod behind the API server's proxy. They may hold its API key, so nothing logs them. */
export type PodHeaders = Readonly<Record<string, string>>;

/**
 * The API for code that runs before the user agrees to a change: it can read, check permissions and
 * dry-run, but not write. Paths start with `/api`.
 */
export interface ReadApi {
  get<T>(path: string, schema: z.ZodMiniType<T>, signal?: AbortSignal): Promise<ApiResult<T>>;
  /** Reads all pages. */
  list<T>(path: string, item: z.ZodMiniType<T>, signal?: AbortSignal): Promise<ApiResult<T[]>>;
  /** Reads one page. Fails with status 410 if the token has expired. */
  page<T>(
    path: string,
    item: z.ZodMiniType<T>,
    options: PageOptions,
    signal?: AbortSignal,
  ): Promise<ApiResult<Page<T>>>;
  /**
   * Lists only the objects' metadata. Use it if names, labels or uids are enough: objects may be
   * large or hold secrets.
   */
  listMetadata(path: string, signal?: AbortSignal): Promise<ApiResult<ObjectMetadata[]>>;
  /** Reads an answer that is not JSON, such as a container's log. */
  text(path: string, signal?: AbortSignal, headers?: PodHeaders): Promise<ApiResult<string>>;
  /**
   * Reads such an answer of any size, as fast as the caller takes its lines. The time limit holds for
   * each wait, not for the whole. Abort the signal to stop early.
   * @returns the failure, if lines are missing
   */
  lines(path: string, signal: AbortSignal): AsyncGenerator<string, ApiFailure | undefined>;
  /** Asks whether the user may do what these attributes of an access review describe. */
  isAllowed(resourceAttributes: object, signal?: AbortSignal): Promise<ApiResult<boolean>>;
  /** Runs admission, validation and strict field checks, but stores nothing. */
  dryRun(request: DryRunRequest, signal?: AbortSignal): Promise<DryRunAnswer>;
}

/** The full API, including writes. */
export interface Api extends ReadApi {
  post<T>(
    path: string,
    body: unknown,
    schema: z.ZodMiniType<T>,
    signal?: AbortSignal,
  ): Promise<ApiResult<T>>;
  /** Posts YAML to a pod behind the API server's proxy. @returns the answer's text */
  postYaml(
    path: string,
    body: string,
    signal?: AbortSignal,
    headers?: PodHeaders,
  ): Promise<ApiResult<string>>;
  /** JSON merge patch. */
  patch<T>(
    path: string,
    body: unknown,
    schema: z.ZodMiniType<T>,
    signal?: AbortSignal,
  ): Promise<ApiResult<T>>;
  /** Server-side apply. The path names the field manager. */
  apply(path: string, object: unknown, signal?: AbortSignal): Promise<ApiResult<unknown>>;
  delete(path: string, options?: DeleteOptions, signal?: AbortSignal): Promise<ApiResult<void>>;
  /** Ends the connection and its process; safe to call twice. */
  close(): Promise<void>;
}

export interface ObjectMetadata {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  /** RFC 3339. */
  readonly creationTimestamp?: string | null | undefined;
  readonly deletionTimestamp?: string | null | undefined;
  readonly labels?: Readonly<Record<string, string>> | null | undefined;
  readonly annotations?: Readonly<Record<string, string>> | null | undefined;
  readonly ownerReferences?:
    | readonly {
        readonly kind: string;
        readonly name: string;
        readonly uid: string;
        readonly controller?: boolean | null | undefined;
      }[]
    | null
    | undefined;
  readonly finalizers?: readonly string[] | null | undefined;
}

export type * from './api/api-result.ts';
export type * from './helm/storage/types.ts';
export type * from './helm/types.ts';
