import type { Problem } from '../../base/errors.ts';
import type { SecretMaterial } from '../../values/secret-material.ts';

/** Says that the kubeconfig no longer leads to the session's cluster. */
export type Swap = Required<Omit<Problem, 'where'>>;

/** Why a request failed: the API server refused it, or did not answer. */
export interface ApiFailure {
  readonly kind:
    | 'unreachable'
    | 'timeout'
    | 'unauthorized'
    | 'forbidden'
    | 'not-found'
    | 'conflict'
    | 'invalid'
    | 'cancelled'
    | 'other';
  /** Set if waiting may help: see `hiccups/recognise.ts`. A write may have happened all the same. */
  readonly isHiccup?: true;
  /** Set if we held the request back, because it could have reached another cluster. */
  readonly swap?: Swap;
  /** HTTP status; absent without an answer. */
  readonly status?: number;
  /** The server's message, or kubectl's if the server did not answer. */
  readonly message: string;
  /** The server's exact words, if `message` masks a password in them. */
  readonly original?: SecretMaterial;
  /** The server's `reason`: AlreadyExists, Conflict, Forbidden, Invalid, NotFound … */
  readonly reason?: string;
  /** The server's details per field, mostly with `invalid`. */
  readonly causes?: readonly {
    readonly field?: string;
    /** Such as FieldManagerConflict or NamespaceTerminating. */
    readonly reason?: string;
    readonly message: string;
  }[];
}

/** The message to classify a failure by. It may hold a password, so never print it. */
export const originalMessage = (failure: {
  readonly message: string;
  readonly original?: SecretMaterial | undefined;
}): string => failure.original?.reveal() ?? failure.message;

/** Whether the server may have carried out a failed write. */
export const mayHaveHappened = ({ kind, status, isHiccup, swap }: ApiFailure): boolean =>
  (status === undefined && !swap) || isHiccup || kind === 'unreachable' || kind === 'timeout';

export type ApiResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: ApiFailure };

/** Turns "not found" into undefined. */
export async function optional<T>(
  answer: Promise<ApiResult<T>>,
): Promise<ApiResult<T | undefined>> {
  const result = await answer;
  return !result.ok && result.failure.kind === 'not-found'
    ? { ok: true, value: undefined }
    : result;
}
