import type { Readable } from 'node:stream';
import type { ApiFailure, PodHeaders } from '../types.ts';

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** Starts with `/api`; may contain a query. */
  readonly path: string;
  /** JSON; for PATCH a merge patch, unless `contentType` says otherwise. */
  readonly body?: string;
  readonly contentType?: typeof applyPatch | 'application/yaml';
  readonly accept?: string;
  readonly headers?: PodHeaders | undefined;
  /** Asks a GET for `stream` instead of `body`. The time limit ends when the answer begins. */
  readonly streams?: boolean;
  readonly timeoutMilliseconds: number;
  readonly signal?: AbortSignal | undefined;
}

/** An HTTP answer of the API server or of a proxy on the way. */
export interface ApiAnswer {
  readonly status: number;
  readonly contentType: string;
  readonly retryAfterSeconds?: number;
  /** Texts of the `Warning` headers. */
  readonly warnings?: readonly string[];
  readonly body: string;
  /** The body of a success, if the request `streams`. Read it to its end, or destroy it. */
  readonly stream?: Readable;
}

/** Server-side apply. It accepts JSON, which is valid YAML. */
export const applyPatch = 'application/apply-patch+yaml';

/** The `reason` of a failure: `kubectl --raw` cannot send a header. */
export const headersUnsupported = 'HeadersUnsupported';

/** Time limit for a login that a credential plugin asks for, in milliseconds. */
export const loginLimit = 5 * 60_000;
export const loginTimeoutMessage = `getting credentials: no login within ${loginLimit / 60_000} min`;

/** How long a healthy answer takes at most. On Windows, each request first starts a kubectl and its credential plugin. */
export const promptAnswerSeconds = (): number => (process.platform === 'win32' ? 7 : 2);

export type TransportResult =
  | { readonly answered: true; readonly answer: ApiAnswer }
  | { readonly answered: false; readonly failure: ApiFailure };

/** Sends requests to the API server, through kubectl's proxy or with one kubectl per request. */
export interface Transport {
  send(request: ApiRequest): Promise<TransportResult>;
  /** Safe to call twice. */
  close(): Promise<void>;
}

export function streamed(stream: Readable): TransportResult {
  return { answered: true, answer: { status: 200, contentType: '', body: '', stream } };
}

export function noAnswer(kind: ApiFailure['kind'], message: string): TransportResult {
  return { answered: false, failure: { kind, message } };
}
