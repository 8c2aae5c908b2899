import type { ApiFailure, ReadApi } from '../types.ts';

/**
 * Answers requests about a missing namespace without asking the server: every object is not found
 * and every list is empty. All other requests go to `api`.
 */
export function withoutNamespace(api: ReadApi, namespace: string): ReadApi {
  const segment = `/namespaces/${encodeURIComponent(namespace)}/`;
  const isInside = (path: string) => path.includes(segment);
  const failure: ApiFailure = {
    kind: 'not-found',
    status: 404,
    reason: 'NotFound',
    message: `namespaces "${namespace}" not found`,
  };
  return {
    ...api,
    get: async (path, schema, signal) =>
      isInside(path) ? { ok: false, failure } : api.get(path, schema, signal),
    list: async (path, item, signal) =>
      isInside(path) ? { ok: true, value: [] } : api.list(path, item, signal),
    page: async (path, item, options, signal) =>
      isInside(path)
        ? { ok: true, value: { items: [], next: undefined, remaining: 0 } }
        : api.page(path, item, options, signal),
    listMetadata: async (path, signal) =>
      isInside(path) ? { ok: true, value: [] } : api.listMetadata(path, signal),
  };
}
