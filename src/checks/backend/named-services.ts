import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { anyObject, type Service } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { readService } from '../../facts/reads/service-object.ts';
import { servicesOf } from '../../values/addresses.ts';
import { unanswered, warn } from '../results.ts';
import type { CheckResult } from '../types.ts';

/**
 * Looks up the Services in an address, which may be only the example of a preset. A two-part name
 * may also be a host outside the cluster, unless its second part is a namespace.
 */
export async function findServices(
  api: ReadApi,
  address: string,
  { namespace, own }: { readonly namespace: string; readonly own: readonly string[] },
) {
  const named = address.split(',').flatMap((one) =>
    servicesOf(one, namespace)
      .filter(({ name }) => !own.includes(name))
      .map((service) => ({
        service,
        mayBeOutside: one.includes(`${service.name}.`) && !/\.svc\b/.test(one),
      })),
  );

  const answers = await Promise.all(
    named.map(async ({ service, mayBeOutside }) => {
      const found = await optional(readService(api, service));
      if (found.ok && found.value)
        return { answer: found, missing: [], existing: { live: found.value, port: service.port } };
      if (mayBeOutside) {
        const space = await optional(api.get(paths.namespace(service.namespace), anyObject));
        if (!space.ok || !space.value) return { answer: space, missing: [] };
      }
      return { answer: found, missing: found.ok ? [service] : [] };
    }),
  );

  return {
    missing: answers.flatMap(({ missing }) => missing),
    existing: answers.flatMap(({ existing }) => existing ?? []),
    unseen: unanswered(
      'the backend’s Service',
      answers.map(({ answer }) => answer),
    ),
  };
}

/** @param setting says where the address is set */
export function judgePort(
  setting: string,
  { metadata, spec }: Service,
  port: number,
): CheckResult[] {
  // The name of a headless or ExternalName Service leads to the server itself, on any port.
  if (spec.clusterIP === 'None' || spec.type === 'ExternalName') return [];
  const ports = spec.ports.map((one) => one.port);
  if (ports.length === 0 || ports.includes(port)) return [];
  return [
    warn(`${setting} leads to port ${port}, which Service ${metadata.name} does not have.`, {
      remedies: [{ text: `Use a port of that Service: ${ports.join(', ')}.` }],
    }),
  ];
}
