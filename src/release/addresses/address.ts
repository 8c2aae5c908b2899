import { byFields, paths } from '../../cluster/api/paths.ts';
import { event } from '../../cluster/objects/objects.ts';
import type { ApiFailure, ReadApi } from '../../cluster/types.ts';
import type { ApiService } from '../../facts/access/exposures.ts';
import { eventTime } from '../rollout/causes/possible-cause.ts';
import { joinUrls, type Urls } from './served-urls.ts';

interface MeshState {
  /** Set if Istio is its controller, or if a route names no controller yet. */
  readonly mayBeServedByIstio?: boolean;
  /** Why Istio blocks the address. */
  readonly meshRefusal?: string;
}

/** The live state of one external address of the API. */
export type Address = Urls &
  MeshState &
  /** @param url set if the cluster chose it, not the values */
  (
    | { readonly state: 'exists'; readonly url?: string | undefined }
    | { readonly state: 'missing' | 'unknown'; readonly why: string }
  );

export interface NamespaceReader {
  readonly api: ReadApi;
  readonly namespace: string;
  readonly signal: AbortSignal | undefined;
}

export interface Reader extends NamespaceReader {
  readonly apiService: ApiService | undefined;
}

export const exists: Address = { state: 'exists' };
export const missing = (why: string): Address => ({ state: 'missing', why });

export function unread(object: string, { kind }: ApiFailure): Address {
  return kind === 'not-found'
    ? missing(`${object} does not exist.`)
    : { state: 'unknown', why: `could not read ${object}.` };
}

/** One working address is enough. The URLs are those of all addresses that are as good. */
export function bestOf(addresses: readonly Address[]): Address | undefined {
  const working = addresses.filter(({ state }) => state === 'exists');
  const best = working.length > 0 ? working : addresses;
  return best[0] && { ...best[0], ...joinUrls(best) };
}

export const pathOf = (
  apiVersion: string,
  namespace: string,
  plural: string,
  name: string,
): string =>
  `/apis/${apiVersion}/namespaces/${encodeURIComponent(namespace)}/${plural}/${encodeURIComponent(name)}`;

/** Reads the newest event that has these fields. */
export async function readNewestEvent({ api, namespace, signal }: NamespaceReader, fields: string) {
  const read = await api.list(`${paths.events(namespace)}${byFields(fields)}`, event, signal);
  return read.ok ? read.value.toSorted((a, b) => eventTime(b) - eventTime(a))[0] : undefined;
}
