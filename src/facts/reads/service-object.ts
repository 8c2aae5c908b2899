import * as z from 'zod/mini';
import { byLabels, paths } from '../../cluster/api/paths.ts';
import { service } from '../../cluster/objects/objects.ts';
import { listOf, managedMetadata, optionalFlag } from '../../cluster/objects/parts.ts';
import type { ApiResult, ReadApi } from '../../cluster/types.ts';

interface ServiceReference {
  readonly namespace: string;
  readonly name: string;
}

const endpointSlice = z.object({
  endpoints: listOf(
    z.object({
      addresses: listOf(z.string()),
      conditions: z._default(z.object({ ready: optionalFlag }), {}),
    }),
  ),
});

const managedService = z.extend(service, { metadata: managedMetadata });

const pathOf = ({ namespace, name }: ServiceReference): string =>
  `${paths.services(namespace)}/${encodeURIComponent(name)}`;

export const readService = (api: ReadApi, reference: ServiceReference) =>
  api.get(pathOf(reference), service);

/** Reads a Service with its field managers. */
export const readManagedService = (api: ReadApi, reference: ServiceReference) =>
  api.get(pathOf(reference), managedService);

/** Counts the ready endpoints of a Service. Endpoints without a condition count as ready. */
export async function readReadyEndpoints(
  api: ReadApi,
  { namespace, name }: ServiceReference,
): Promise<ApiResult<number>> {
  const path = `/apis/discovery.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/endpointslices`;
  const query = byLabels(`kubernetes.io/service-name=${name}`);
  const slices = await api.list(`${path}${query}`, endpointSlice);
  if (!slices.ok) return slices;
  const ready = slices.value
    .flatMap(({ endpoints }) => endpoints)
    .filter(({ conditions, addresses }) => conditions.ready !== false && addresses.length > 0);
  return { ok: true, value: ready.length };
}
