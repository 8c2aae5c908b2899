import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import { getNode } from '../../values/tree.ts';
import { parseValue } from '../api/api-answer.ts';
import { optional } from '../api/api-result.ts';
import { mergePatch } from '../api/merge-patch.ts';
import { anyObject } from '../objects/objects.ts';
import type { Api, ApiResult, DeleteOptions, ReadApi } from '../types.ts';
import type { Patience } from './patience.ts';
import { failedByHiccup } from './recognise.ts';

type Send<T> = (signal: AbortSignal | undefined) => Promise<T>;

const unanswered: ApiResult<never> = {
  ok: false,
  failure: { kind: 'timeout', message: 'the API server does not answer', isHiccup: true },
};

function judge(result: ApiResult<unknown>) {
  if (failedByHiccup(result)) return 'hiccup';
  return !result.ok && result.failure.kind === 'cancelled' ? 'cancelled' : 'answered';
}

/** Wraps an API so that each request waits for the server. A write keeps its preconditions when it is repeated. */
export function patientApi(api: Api, patience: Patience): Api {
  const wait = <T>(signal: AbortSignal | undefined, send: Send<ApiResult<T>>, isWrite = false) =>
    patience.outlast<ApiResult<T>>({ send, judge, unanswered, signal, isWrite });

  /** @param findOwn reads whether a try without an answer has done the write. It returns undefined if none has. */
  async function write<T>(
    signal: AbortSignal | undefined,
    send: Send<ApiResult<T>>,
    findOwn?: () => Promise<ApiResult<T> | undefined>,
  ): Promise<ApiResult<T>> {
    let tries = 0;
    const counted: typeof send = (limit) => {
      tries += 1;
      return send(limit);
    };
    let result = await wait(signal, counted, true);
    // The server answers other requests, so either a webhook is silent, or only this connection was.
    if (!result.ok && result.failure.kind === 'timeout' && !result.failure.isHiccup)
      result = await wait(signal, counted, true);

    // Any refusal may follow from our own write: a quota that it has filled answers before "exists" does.
    const isRefused = !result.ok && judge(result) === 'answered';
    return (isRefused && tries > 1 && (await findOwn?.())) || result;
  }

  const patient: Api = {
    ...api,
    get: (path, schema, signal) => wait(signal, (limit) => api.get(path, schema, limit)),
    list: (path, item, signal) => wait(signal, (limit) => api.list(path, item, limit)),
    page: (path, item, options, signal) =>
      wait(signal, (limit) => api.page(path, item, options, limit)),
    listMetadata: (path, signal) => wait(signal, (limit) => api.listMetadata(path, limit)),
    text: (path, signal, headers) => wait(signal, (limit) => api.text(path, limit, headers)),
    isAllowed: (attributes, signal) => wait(signal, (limit) => api.isAllowed(attributes, limit)),
    dryRun: (request, signal) =>
      patience.outlast({
        send: (limit) => api.dryRun(request, limit),
        judge: ({ result }) => judge(result),
        unanswered: { result: unanswered, warnings: [] },
        signal,
      }),

    post: (path, body, schema, signal) =>
      write(
        signal,
        (limit) => api.post(path, body, schema, limit),
        () => findCreated(patient, path, body, schema),
      ),
    postYaml: (path, body, signal, headers) =>
      wait(signal, (limit) => api.postYaml(path, body, limit, headers)),
    patch: (path, body, schema, signal) =>
      write(
        signal,
        (limit) => api.patch(path, body, schema, limit),
        () => findWritten(patient, withoutQuery(path), body, schema),
      ),
    apply: (path, object, signal) => write(signal, (limit) => api.apply(path, object, limit)),
    delete: (path, options, signal) =>
      write(
        signal,
        async (limit) => {
          const checked = patience.hiccups > 0 && (await options?.checkAfterWait?.(api, limit));
          return checked && !checked.ok ? checked : api.delete(path, options, limit);
        },
        () => findDeleted(patient, path, options),
      ),
  };
  return patient;
}

const withoutQuery = (path: string): string => path.replace(/\?.*/, '');

const anyMap = z.record(z.string(), z.unknown());
const textMap = z.optional(z.record(z.string(), z.string()));

/** Admission may change the rest of a new object. Our reservation of a Secret is among its annotations. */
const identity = z.object({
  metadata: z.object({ name: z.string(), labels: textMap, annotations: textMap }),
  data: textMap,
  stringData: textMap,
});

async function findCreated<T>(api: ReadApi, path: string, body: unknown, schema: z.ZodMiniType<T>) {
  const sent = z.safeParse(identity, body).data;
  return sent && findWritten(api, `${withoutQuery(path)}/${sent.metadata.name}`, sent, schema);
}

/** Returns the live object if it already has all that a write would set. */
async function findWritten<T>(
  api: ReadApi,
  path: string,
  body: unknown,
  schema: z.ZodMiniType<T>,
): Promise<ApiResult<T> | undefined> {
  const live = await api.get(path, anyMap);
  if (!live.ok) return live.failure.isHiccup ? live : undefined;

  const { stringData, ...fields } = z.parse(anyMap, body);
  const encoded = Object.entries(z.parse(textMap, stringData) ?? {}).map(([key, text]) => ({
    data: { [key]: Buffer.from(text).toString('base64') },
  }));
  const resourceVersion = getNode(live.value, ['metadata', 'resourceVersion']);
  const patches = [fields, ...encoded, { metadata: { resourceVersion } }];
  const isWritten = isDeepStrictEqual(patches.reduce<unknown>(mergePatch, live.value), live.value);
  return isWritten ? parseValue(live.value, schema, `the answer to GET ${path}`) : undefined;
}

async function findDeleted(
  api: ReadApi,
  path: string,
  { uid }: DeleteOptions = {},
): Promise<ApiResult<void> | undefined> {
  const live = await optional(api.get(path, anyObject));
  if (!live.ok) return live.failure.isHiccup ? live : undefined;
  const metadata = live.value?.metadata;
  const isDeleted = !metadata || metadata.deletionTimestamp || (uid && metadata.uid !== uid);
  return isDeleted ? { ok: true, value: undefined } : undefined;
}
