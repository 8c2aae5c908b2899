import { Readable } from 'node:stream';
import * as z from 'zod/mini';
import { helmJson } from '../../values/yaml.ts';
import { objectMetadata, selfSubjectAccessReview } from '../objects/objects.ts';
import type { Api, ApiResult, DryRunRequest, Page, PageOptions } from '../types.ts';
import { parseAnswer, parseValue } from './api-answer.ts';
import { reviews } from './permissions.ts';
import { readLines } from './read-lines.ts';
import { createSender, type UntimedRequest } from './send.ts';
import { type ApiRequest, applyPatch, type Transport } from './transport.ts';

/** Objects per page when we read a whole list. */
const pageSize = 500;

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

/**
 * Adds time limits, retries, paging and parsing to a transport.
 *
 * @param timeoutMilliseconds limit of one call including its retries; each page of a list counts as
 *   a call
 * @param quitting see {@link createSender}
 */
export function createApi(
  transport: Transport,
  timeoutMilliseconds: number,
  quitting?: AbortSignal,
): Api {
  const send = createSender(transport, timeoutMilliseconds, quitting);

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
    apply: (path, object, signal) =>
      sendJson(
        { method: 'PATCH', path, body: helmJson(object), contentType: applyPatch, signal },
        anyJson,
      ),

    isAllowed: async (resourceAttributes, signal) => {
      const body = JSON.stringify({ ...accessReview, spec: { resourceAttributes } });
      const path = `${reviews}/selfsubjectaccessreviews`;
      const read = await sendJson({ method: 'POST', path, body, signal }, selfSubjectAccessReview);
      return read.ok ? { ok: true, value: read.value.status.allowed } : read;
    },
    dryRun: async ({ method, path, object, fieldManager, force }, signal) => {
      const query = new URLSearchParams({ dryRun: 'All', fieldManager, fieldValidation: 'Strict' });
      if (method === 'apply') query.set('force', String(force === true));
      const call = {
        path: `${path}?${query}`,
        body: helmJson(object),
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

const accessReview = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview' };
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
