import * as z from 'zod/mini';
import type { ApiFailure, ApiResult, ReadApi } from '../cluster/types.ts';
import type { CheckInput } from './check-input.ts';
import type { ReadScope } from './read-scope.ts';

/** Why something could not be read. */
export const unreadReasons = [
  'forbidden',
  'timeout',
  'not-served',
  'no-cluster',
  'not-saved',
  'failed',
  'unreadable',
] as const;
type UnreadReason = (typeof unreadReasons)[number];

/** What was read of the cluster, or why it could not be. A facts file holds one for each {@link Read}. */
export type Fact<T> =
  | { readonly state: 'known'; readonly value: T }
  | {
      readonly state: 'unknown';
      readonly reason: UnreadReason;
      /** The server's message, without secrets. */
      readonly detail: string;
    };

export const known = <T>(value: T): Fact<T> => ({ state: 'known', value });

/** One thing that can be read of a cluster. */
export interface Read<T> {
  /** Its key in a facts file. */
  readonly name: string;
  /** In words, such as "the StorageClasses". */
  readonly words: string;
  /** Its form in a facts file. Rejects unknown fields, so that no secret gets into the file. */
  readonly schema: z.ZodMiniType<T>;
  /** False for what is about one change: no facts file holds it. */
  readonly isSaved?: false;
  /**
   * Uses {@link unwrap}: the first failed request makes the whole read fail. Absent where the caller
   * of {@link openClusterReader} supplies the value.
   */
  readonly find?: (context: ReadContext) => Promise<NoInfer<T>>;
  /** The value as checks get it: with the release's own objects, which helm is about to apply. */
  withRelease?(value: NoInfer<T>, input: CheckInput): NoInfer<T>;
}

export type ValueOf<Of> = Of extends Read<infer T> ? T : never;

export interface ReadContext {
  /** Its requests end with the command. */
  readonly api: ReadApi;
  readonly subject: ReadScope;
  /** For what another read has found. */
  readonly cluster: ClusterReader;
}

/** A cache of reads: it reads each thing from the cluster or a facts file when first asked, and once. */
export interface ClusterReader {
  /**
   * @param words replace those of the read in "Could not check …"
   * @throws ReadError, which makes a check unknown
   */
  read<T>(what: Read<T>, words?: string): Promise<T>;
  /** Undefined where it cannot be read. The check can then still warn or fail, but not pass. */
  ifKnown<T>(what: Read<T>): Promise<T | undefined>;
  /** Like `ifKnown`, for what no pass relies on, such as the choice of a fix. */
  hint<T>(what: Read<T>): Promise<T | undefined>;
  /**
   * Asks the API server about the objects of one change, which no facts file holds.
   * @param words for "Could not check …"
   * @throws ReadError without a cluster, or if `find` unwraps a failed request
   */
  ask<T>(words: string, find: (api: ReadApi) => Promise<T>): Promise<T>;
  /** Never fails: the value, or why there is none. */
  fact<T>(what: Read<T>): Promise<Fact<T>>;
}

/** Something of the cluster that could not be read. */
export class ReadError extends Error {
  readonly reason: UnreadReason;
  readonly detail: string;

  constructor(reason: UnreadReason, detail: string, words = 'the cluster') {
    super(`Could not check ${words}: ${reasonWords[reason]}.`);
    this.reason = reason;
    this.detail = detail;
  }
}

/**
 * For the `catch` of a list that may stay empty if it cannot be read.
 * @throws every other error
 */
export function noneIfUnread(error: unknown): [] {
  if (error instanceof ReadError) return [];
  throw error;
}

const reasonWords: Readonly<Record<UnreadReason, string>> = {
  forbidden: 'you do not have permission',
  timeout: 'the cluster did not answer in time',
  'not-served': 'this cluster does not serve it',
  'no-cluster': 'no cluster was queried',
  'not-saved': 'the facts file lacks the answer',
  failed: 'the cluster gave no usable answer',
  unreadable: 'a field is missing or has the wrong type',
};

const all: Read<unknown>[] = [];

/** Every read of the program: what a facts file holds. */
export const allReads: readonly Read<unknown>[] = all;

/** A read that facts files hold, wherever it is defined. */
export function defineRead<T>(read: Read<T>): Read<T> {
  all.push(read as Read<unknown>);
  return read;
}

interface OpenOptions {
  /** Should share reads, because several checks need the same object. */
  readonly api: ReadApi;
  readonly subject: ReadScope;
  readonly signal: AbortSignal;
}

/**
 * Reads from a live cluster, for one deployment.
 * @param supplied what only the caller can find out, by the name of the read
 */
export function openClusterReader(
  { api: shared, subject, signal }: OpenOptions,
  supplied: Readonly<Record<string, () => Promise<unknown>>> = {},
): ClusterReader {
  const api = endingWith(signal, shared);
  const read = async ({ name, find }: Read<unknown>): Promise<Fact<unknown>> => {
    const context = { api, subject, cluster };
    const answer = supplied[name] ?? (find && (() => find(context)));
    return answer ? toFact(answer) : notAsked;
  };
  const cluster = readOnce(read, (ask) => toFact(() => ask(api)));
  return cluster;
}

async function toFact<T>(find: () => Promise<T>): Promise<Fact<T>> {
  try {
    return known(await find());
  } catch (error) {
    if (error instanceof ReadError)
      return { state: 'unknown', reason: error.reason, detail: error.detail };
    // Not the error's own message: it could quote a Secret.
    return { state: 'unknown', reason: 'failed', detail: 'the answer has an unexpected format' };
  }
}

function unwrapFact<T>(fact: Fact<T>, words: string): T {
  if (fact.state === 'known') return fact.value;
  throw new ReadError(fact.reason, fact.detail, words);
}

/** Ends all requests with the signal, so that no read has to pass it on. */
export function endingWith(signal: AbortSignal, api: ReadApi): ReadApi {
  return {
    get: (path, schema) => api.get(path, schema, signal),
    list: (path, item) => api.list(path, item, signal),
    page: (path, item, options) => api.page(path, item, options, signal),
    listMetadata: (path) => api.listMetadata(path, signal),
    text: (path) => api.text(path, signal),
    lines: (path) => api.lines(path, signal),
    isAllowed: (attributes) => api.isAllowed(attributes, signal),
    dryRun: (request) => api.dryRun(request, signal),
  };
}

/**
 * Reads facts that are already known, such as those of a facts file.
 * @param reason why it has no other answers
 */
export function savedClusterReader(
  facts: Readonly<Record<string, Fact<unknown> | undefined>>,
  reason: 'no-cluster' | 'not-saved' = 'no-cluster',
): ClusterReader {
  const missing = { ...notAsked, reason };
  const find = async ({ name, schema }: Read<unknown>): Promise<Fact<unknown>> => {
    const fact = facts[name] ?? notAsked;
    if (fact.state !== 'known') return fact.reason === 'no-cluster' ? missing : fact;
    const parsed = z.safeParse(schema, fact.value);
    if (parsed.success) return known(parsed.data);
    const [issue] = parsed.error.issues;
    const where = ['facts', name, ...(issue?.path ?? [])].join('.');
    return { state: 'unknown', reason: 'failed', detail: `${where}: ${issue?.message}` };
  };
  return readOnce(find, async () => missing);
}

const notAsked = { state: 'unknown', reason: 'no-cluster', detail: '' } as const;

function readOnce(
  find: (what: Read<unknown>) => Promise<Fact<unknown>>,
  answer: <T>(ask: (api: ReadApi) => Promise<T>) => Promise<Fact<T>>,
): ClusterReader {
  const facts = new Map<string, Promise<Fact<unknown>>>();
  const fact = <T>(what: Read<T>): Promise<Fact<T>> =>
    facts.getOrInsertComputed(what.name, () => find(what as Read<unknown>)) as Promise<Fact<T>>;
  const ifKnown = async <T>(what: Read<T>): Promise<T | undefined> => {
    const found = await fact(what);
    return found.state === 'known' ? found.value : undefined;
  };
  return {
    fact,
    read: async (what, words = what.words) => unwrapFact(await fact(what), words),
    ifKnown,
    hint: ifKnown,
    ask: async (words, ask) => unwrapFact(await answer(ask), words),
  };
}

/**
 * Returns the value of a successful request. Only for use within a {@link Read} or `ask`.
 * @throws ReadError for a failed request
 */
export function unwrap<T>(result: ApiResult<T>): T {
  if (result.ok) return result.value;
  throw toReadError(result.failure);
}

export function toReadError(failure: ApiFailure, words?: string): ReadError {
  return new ReadError(reasonOf(failure), failure.message, words);
}

/** Like {@link unwrap}, but returns undefined for an object or API that does not exist. */
export function unwrapOptional<T>(result: ApiResult<T>): T | undefined {
  if (!result.ok && result.failure.kind === 'not-found') return undefined;
  return unwrap(result);
}

function reasonOf({ kind }: ApiFailure): UnreadReason {
  if (kind === 'forbidden' || kind === 'unauthorized') return 'forbidden';
  if (kind === 'timeout') return 'timeout';
  return kind === 'not-found' ? 'not-served' : 'failed';
}

/**
 * Like Promise.all, but throws the first error in the order of the list, not of time. So the same
 * cluster always gives the same answer.
 */
export async function awaitAll<T extends readonly unknown[]>(
  promises: Readonly<{ [Index in keyof T]: Promise<T[Index]> }>,
): Promise<T> {
  await Promise.allSettled(promises);
  return (await Promise.all(promises)) as unknown as T;
}
