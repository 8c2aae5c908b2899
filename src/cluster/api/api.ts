import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod/mini';
import { shareSignal } from '../../base/share-signal.ts';
import { objectMetadata } from '../objects/parts.ts';
import type { Api, ApiFailure, ApiResult, DryRunRequest, Page, PageOptions } from '../types.ts';
import { parseAnswer, parseValue } from './api-answer.ts';
import { toApiFailure } from './api-failure.ts';
import { isReview, reviews } from './permissions.ts';
import { readLines } from './read-lines.ts';
import { type ApiAnswer, type ApiRequest, applyPatch, type Transport } from './transport.ts';

/** Objects per page when we read a whole list. */
const pageSize = 500;
const maxRetries = 3;
/** Pause before the first retry, in milliseconds. Each further pause is three times as long. */
const firstPause = 100;

const partialObjects = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';

const listSchema = z.looseObject({
  metadata: z.optional(
    z.looseObject({
      continue: z.optional(z.string()),
      remainingItemCount: z.optional(z.number()),
    }),
  ),
  items: z._default(z.nullable(z.array(z.unknown())), []),
});

const anyJson = z.record(z.string(), z.unknown());

const metadataOnly = z.pipe(
  z.looseObject({ metadata: objectMetadata }),
  z.transform(({ metadata }) => metadata),
);

type Sent =
  | { ok: true; answer: ApiAnswer }
  | { ok: false; failure: ApiFailure; warnings?: readonly string[] };

type UntimedRequest = Omit<ApiRequest, 'timeoutMilliseconds'>;

/**
 * Adds time limits, retries, paging and parsing to a transport.
 *
 * @param timeoutMilliseconds limit of one call including its retries; each page of a list counts as
 *   a call
 */
export function createApi(transport: Transport, timeoutMilliseconds: number): Api {
  const send = (request: UntimedRequest) =>
    sendWithRetries(transport, request, timeoutMilliseconds);

  const sendJson = async <T>(
    request: UntimedRequest,
    schema: z.ZodMiniType<T>,
  ): Promise<ApiResult<T>> => {
    const sent = await send(request);
    if (!sent.ok) return sent;
    return parseAnswer(sent.answer.body, schema, `${request.method} ${request.path}`);
  };

  const page = async <T>(
    path: string,
    item: z.ZodMiniType<T>,
    { limit, token }: PageOptions,
    signal: AbortSignal | undefined,
    accept?: string,
  ): Promise<ApiResult<Page<T>>> => {
    const answer = await sendJson(
      { method: 'GET', path: pagePath(path, limit, token), ...(accept && { accept }), signal },
      listSchema,
    );
    if (!answer.ok) return answer;

    const items: T[] = [];
    for (const raw of answer.value.items ?? []) {
      const parsed = parseValue(raw, item, `an item of GET ${path}`);
      if (!parsed.ok) return parsed;
      items.push(parsed.value);
    }
    const { continue: next, remainingItemCount: remaining = 0 } = answer.value.metadata ?? {};
    return { ok: true, value: { items, next: next || undefined, remaining } };
  };

  const list = <T>(
    path: string,
    item: z.ZodMiniType<T>,
    signal: AbortSignal | undefined,
    accept?: string,
  ) => readAllPages((token) => page(path, item, { limit: pageSize, token }, signal, accept));

  return {
    get: (path, schema, signal) => sendJson({ method: 'GET', path, signal }, schema),
    list: (path, item, signal) => list(path, item, signal),
    page: (path, item, options, signal) => page(path, item, options, signal),
    listMetadata: (path, signal) => list(path, metadataOnly, signal, partialObjects),

    text: async (path, signal, headers) => {
      const sent = await send({ method: 'GET', path, accept: '*/*', headers, signal });
      return sent.ok ? { ok: true, value: sent.answer.body } : sent;
    },
    lines: async function* (path, signal) {
      const sent = await send({ method: 'GET', path, accept: '*/*', streams: true, signal });
      if (!sent.ok) return sent.failure;
      const { body, stream = Readable.from([body]) } = sent.answer;
      return yield* readLines(stream, timeoutMilliseconds, signal);
    },

    post: (path, body, schema, signal) =>
      sendJson({ method: 'POST', path, body: JSON.stringify(body), signal }, schema),
    postYaml: async (path, body, signal, headers) => {
      const sent = await send({
        method: 'POST',
        path,
        body,
        contentType: 'application/yaml',
        headers,
        signal,
      });
      return sent.ok ? { ok: true, value: sent.answer.body } : sent;
    },
    patch: (path, body, schema, signal) =>
      sendJson({ method: 'PATCH', path, body: JSON.stringify(body), signal }, schema),
    apply: (path, object) =>
      sendJson(
        { method: 'PATCH', path, body: JSON.stringify(object), contentType: applyPatch },
        anyJson,
      ),

    review: (kind, spec, schema, signal) => {
      const review = { apiVersion: 'authorization.k8s.io/v1', kind, spec };
      const path = `${reviews}/${kind.toLowerCase()}s`;
      return sendJson({ method: 'POST', path, body: JSON.stringify(review), signal }, schema);
    },
    dryRun: async ({ method, path, object, fieldManager, force }, signal) => {
      const query = new URLSearchParams({ dryRun: 'All', fieldManager, fieldValidation: 'Strict' });
      if (method === 'apply') query.set('force', String(force === true));
      const call = {
        path: `${path}?${query}`,
        body: JSON.stringify(object),
        ...(signal && { signal }),
      };
      const sent = await send(dryRunRequest(method, call));
      if (!sent.ok) return { result: sent, warnings: sent.warnings ?? [] };
      return {
        result: parseAnswer(sent.answer.body, anyJson, `the dry run of ${path}`),
        warnings: sent.answer.warnings ?? [],
      };
    },

    delete: async (path, options = {}, signal) => {
      const { uid, resourceVersion, propagationPolicy } = options;
      const body = JSON.stringify({
        ...deleteOptions,
        ...((uid ?? resourceVersion) && { preconditions: { uid, resourceVersion } }),
        propagationPolicy,
      });
      const sent = await send({ method: 'DELETE', path, body, signal });
      return sent.ok ? { ok: true, value: undefined } : sent;
    },
    close: () => transport.close(),
  };
}

/** Sends a request, and repeats it while a retry is safe and fits in the time limit. */
async function sendWithRetries(
  transport: Transport,
  request: UntimedRequest,
  timeoutMilliseconds: number,
): Promise<Sent> {
  shareSignal(request.signal);
  const deadline = Date.now() + timeoutMilliseconds;
  for (let attempt = 0; ; attempt += 1) {
    const left = attempt === 0 ? timeoutMilliseconds : Math.max(deadline - Date.now(), 1);
    const result = await transport.send({ ...request, timeoutMilliseconds: left });
    if (!result.answered) return { ok: false, failure: result.failure };
    const { answer } = result;
    if (answer.status >= 200 && answer.status < 300) return { ok: true, answer };

    const failure = toApiFailure(answer);
    const pause = pauseBeforeRetry(request, answer, failure, attempt);
    if (pause === undefined || Date.now() + pause >= deadline)
      return { ok: false, failure, ...(answer.warnings && { warnings: answer.warnings }) };
    try {
      await sleep(pause, undefined, request.signal && { signal: request.signal });
    } catch {
      return { ok: false, failure: { kind: 'cancelled', message: 'the request was cancelled' } };
    }
  }
}

/** Collects the items of a list, following its continue tokens. */
async function readAllPages<T>(
  readPage: (token: string | undefined) => Promise<ApiResult<Page<T>>>,
): Promise<ApiResult<T[]>> {
  let items: T[] = [];
  let token: string | undefined;
  let startedOver = false;
  for (;;) {
    const answer = await readPage(token);
    if (!answer.ok && answer.failure.status === 410 && token && !startedOver) {
      // 410 Gone: the continue token has expired. Start again from the first page.
      startedOver = true;
      items = [];
      token = undefined;
      continue;
    }
    if (!answer.ok) return answer;

    items.push(...answer.value.items);
    token = answer.value.next;
    if (!token) return { ok: true, value: items };
  }
}

const deleteOptions = { apiVersion: 'v1', kind: 'DeleteOptions' };

function dryRunRequest(
  method: DryRunRequest['method'],
  call: Pick<ApiRequest, 'path' | 'body' | 'signal'>,
): UntimedRequest {
  switch (method) {
    case 'create':
      return { ...call, method: 'POST' };
    case 'merge':
      return { ...call, method: 'PATCH' };
    case 'apply':
      return { ...call, method: 'PATCH', contentType: applyPatch };
    case 'delete':
      // The server ignores the query if there is a body: without dryRun in it, this would delete.
      return {
        ...call,
        method: 'DELETE',
        body: JSON.stringify({ ...deleteOptions, dryRun: ['All'] }),
      };
  }
}

const isDryRun = (path: string) => /[?&]dryRun=All/.test(path);

/**
 * Decides whether to retry. Reads: if the server is busy or fails. Writes: only if the server sends
 * Retry-After, because only then it has certainly done nothing. Never if the server is unreachable:
 * the user should see that at once.
 * @returns the pause in milliseconds, or undefined for no retry
 */
function pauseBeforeRetry(
  { method, path }: Pick<ApiRequest, 'method' | 'path'>,
  { status, retryAfterSeconds }: ApiAnswer,
  { kind, message }: ApiFailure,
  attempt: number,
): number | undefined {
  if (attempt >= maxRetries || kind === 'unreachable' || kind === 'unauthorized') return undefined;
  if (status !== 429 && status < 500) return undefined;
  const isRead = method === 'GET' || isReview(path) || isDryRun(path);
  if (!isRead && retryAfterSeconds === undefined) return undefined;
  // A webhook that just timed out will not answer a moment later, nor will a pod out of reach.
  if (/webhook|^error trying to reach service/.test(message)) return undefined;
  // Server-side apply reports an invalid object as status 500.
  if (message.startsWith('failed to create typed patch object')) return undefined;
  return retryAfterSeconds === undefined
    ? firstPause * 3 ** attempt
    : Math.max(retryAfterSeconds * 1000, firstPause);
}

function pagePath(path: string, limit: number, token: string | undefined): string {
  const [base = path, query = ''] = path.split('?', 2);
  const search = new URLSearchParams(query);
  search.set('limit', String(limit));
  if (token) {
    search.set('continue', token);
    // The API server refuses a resource version together with a continue token.
    search.delete('resourceVersion');
    search.delete('resourceVersionMatch');
  }
  return `${base}?${search}`;
}
