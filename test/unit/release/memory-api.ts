import { createApi } from '../../../src/cluster/api/api.ts';
import type { Api } from '../../../src/cluster/types.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';

interface Stored {
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> };
  readonly [key: string]: unknown;
}

type Tree = Readonly<Record<string, unknown>>;

/** A server that keeps objects by path; it serves the kinds that every cluster has, and `groups`. */
export function memoryApi(objects: Record<string, Stored>, groups: Record<string, Tree> = {}) {
  const missing = { status: 404, json: { kind: 'Status', reason: 'NotFound', message: 'gone' } };
  const transport = fakeTransport(({ method, path, body }) => {
    const [plain = '', query = ''] = path.split('?');
    const found = objects[plain];
    if (method === 'POST') {
      const made: Stored = JSON.parse(String(body));
      objects[`${plain}/${made.metadata.name}`] = made;
      return { status: 201, json: made };
    }
    if (plain === '/apis')
      return {
        json: {
          groups: Object.keys(groups).map((one) => ({
            name: one.split('/')[2],
            versions: [{ groupVersion: one.replace('/apis/', ''), version: one.split('/')[3] }],
          })),
        },
      };
    if (groups[plain]) return { json: groups[plain] };
    if (method === 'PATCH' && found) {
      objects[plain] = merge(found, JSON.parse(String(body))) as Stored;
      return { json: objects[plain] };
    }
    if (found) return { json: found };
    const wanted = new URLSearchParams(query).get('labelSelector')?.split(',') ?? [];
    const items = Object.entries(objects).flatMap(([key, one]) =>
      key.startsWith(`${plain}/`) &&
      wanted.every((pair) => one.metadata.labels?.[pair.split('=')[0] ?? ''] === pair.split('=')[1])
        ? [one]
        : [],
    );
    return items.length > 0 || query ? { json: { items } } : missing;
  });
  const api: Api = createApi(transport, 1_000);
  return { api, objects };
}

function merge(one: unknown, change: unknown): unknown {
  if (typeof change !== 'object' || change === null || Array.isArray(change)) return change;
  const result: Record<string, unknown> = { ...(one as Tree) };
  for (const [key, value] of Object.entries(change)) result[key] = merge(result[key] ?? {}, value);
  return result;
}
