import * as z from 'zod/mini';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { readReadyEndpoints, readService } from './service-object.ts';

/** Services whose addresses are in the values, by `namespace/name`. */
const schema = z.record(
  z.string(),
  z.strictObject({
    exists: z.boolean(),
    ports: z.array(z.number()),
    /** Null for an ExternalName, or if the user may not read the endpoints. */
    readyEndpoints: z.nullable(z.number()),
    isExternalName: z.optional(z.literal(true)),
    isHeadless: z.optional(z.literal(true)),
    /** The Prometheus object whose pods it selects; absent for other Services. */
    prometheus: z.optional(z.string()),
  }),
);

export const services = defineRead({
  name: 'services',
  words: 'the Services that the values name',
  schema,
  async find({ api, subject }) {
    const entries = await awaitAll(
      subject.services.map(async (reference) => {
        const [service, endpoints] = await Promise.all([
          readService(api, reference),
          readReadyEndpoints(api, reference),
        ]);
        const found = unwrapOptional(service);
        const isExternalName = found?.spec.type === 'ExternalName';
        const isHeadless = found?.spec.clusterIP === 'None';
        // prometheus-operator sets these labels on the pods of a Prometheus.
        const { 'operator.prometheus.io/name': named, prometheus: short } =
          found?.spec.selector ?? {};
        const prometheus = named ?? short;

        return [
          `${reference.namespace}/${reference.name}`,
          {
            exists: found !== undefined,
            ports: found?.spec.ports.map(({ port }) => port) ?? [],
            readyEndpoints: endpoints.ok && !isExternalName ? endpoints.value : null,
            ...(isExternalName && { isExternalName }),
            ...(isHeadless && { isHeadless }),
            ...(prometheus ? { prometheus } : {}),
          },
        ] as const;
      }),
    );
    return Object.fromEntries(entries);
  },
});
