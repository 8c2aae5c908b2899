import * as z from 'zod/mini';
import type { ApiResult, ReadApi } from '../types.ts';
import { parseValue } from './api-answer.ts';

/**
 * Caches reads and access reviews, so that checks that need the same object share one request. The
 * cache never expires: do not use it to wait for a change.
 */
export function shareReads(api: ReadApi): ReadApi {
  const cache = new Map<string, Promise<ApiResult<unknown>>>();
  const once = <T>(key: string, ask: () => Promise<ApiResult<T>>): Promise<ApiResult<T>> =>
    cache.getOrInsertComputed(key, ask) as Promise<ApiResult<T>>;

  return {
    ...api,
    // Cache the raw answer: each reader parses it with its own schema.
    get: async (path, schema, signal) => {
      const answer = await once(`get ${path}`, () => api.get(path, z.unknown(), signal));
      return answer.ok ? parseValue(answer.value, schema, `the answer to GET ${path}`) : answer;
    },

    list: async (path, item, signal) => {
      const answer = await once(`list ${path}`, () => api.list(path, z.unknown(), signal));
      return answer.ok
        ? parseValue(answer.value, z.array(item), `the answer to GET ${path}`)
        : answer;
    },

    page: async (path, item, options, signal) => {
      const { limit, token } = options;
      const key = `page ${path} ${limit} ${token ?? ''}`;
      const answer = await once(key, () => api.page(path, z.unknown(), options, signal));
      if (!answer.ok) return answer;
      const items = parseValue(answer.value.items, z.array(item), `the answer to GET ${path}`);
      return items.ok ? { ok: true, value: { ...answer.value, items: items.value } } : items;
    },

    isAllowed: (attributes, signal) =>
      once(`review ${JSON.stringify(attributes)}`, () => api.isAllowed(attributes, signal)),
    listMetadata: (path, signal) => once(`metadata ${path}`, () => api.listMetadata(path, signal)),
  };
}
