import type { CheckInput } from '../../facts/check-input.ts';
import { isInRelease } from '../../facts/own-objects.ts';
import type { services } from '../../facts/reads/services.ts';
import { type Fact, ReadError, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { servicesOf } from '../../values/addresses.ts';
import { pass, unknown, unread, warn } from '../results.ts';
import { awaited } from '../shared/coming-later.ts';
import type { CheckResult, Remedy } from '../types.ts';
import { isUnservedLoopback, warnOfLoopback } from './loopback.ts';

interface ServiceAddress {
  readonly address: string;
  /** Path of the value with the address. */
  readonly setting: string;
  /** What should answer there, such as "The collector"; begins a sentence. */
  readonly who: string;
  /** Port to assume if the address has none. */
  readonly defaultPort?: number;
  readonly remedies: readonly Remedy[];
}

/** Whether {@link judgeService} can say anything about an address. */
export const isInCluster = (address: string, input: CheckInput): boolean =>
  servicesOf(address, input.target.namespace).length > 0 || isUnservedLoopback(address, input);

/** Adds the servers that exist to a fix. They may be another team's, so no fix chooses one by itself. */
export const withFound = (text: string, addresses: readonly string[]): string =>
  addresses.length > 0
    ? `${text} Found in this cluster: ${addresses.slice(0, 3).join(', ')}`
    : text;

/**
 * Checks that an address in the values leads to a Service of this cluster with ready endpoints.
 * @param fact the Services that the values name
 */
export function judgeService(
  input: CheckInput,
  fact: Fact<ValueOf<typeof services>>,
  { address, setting, who, defaultPort, remedies }: ServiceAddress,
): CheckResult {
  const { target } = input;
  if (isUnservedLoopback(address, input)) return warnOfLoopback(setting, remedies);
  const [wanted] = servicesOf(address, target.namespace);
  if (!wanted) return pass(`${who} is outside the cluster.`);

  const name = `${wanted.namespace}/${wanted.name}`;
  if (fact.state === 'unknown')
    return unread(new ReadError(fact.reason, fact.detail, `Service ${name}`));
  const found = fact.value[name];
  if (!found) return unknown(`Service ${name} was not checked.`);
  const evidence = [`${setting}: Service ${name}`];

  if (!found.exists) {
    const service = { kind: 'Service', ...wanted };
    if (isInRelease(input, service))
      return pass(`The release creates Service ${name}.`, { evidence });
    const coming = awaited(input, service);
    if (coming) return coming;
    // A name with two parts, such as `redis.example`, may also be an outside host.
    const isCertain = wanted.namespace === target.namespace || /\.svc\b/.test(address);
    return isCertain
      ? warn(`${who} does not exist: there is no Service ${name}.`, {
          evidence,
          shortEvidence: setting,
          remedies,
        })
      : unknown(`There is no Service ${name}; the address may be outside the cluster.`, {
          evidence,
        });
  }

  const port = wanted.port ?? defaultPort;
  // The name of a headless or ExternalName Service leads to the server itself, on any port.
  const limitsPorts = found.ports.length > 0 && !found.isHeadless && !found.isExternalName;
  if (port !== undefined && limitsPorts && !found.ports.includes(port))
    return warn(`Service ${name} has no port ${port}.`, {
      evidence: [...evidence, `its ports: ${found.ports.join(', ')}`],
      remedies,
    });

  if (found.readyEndpoints === 0)
    return warn(`Service ${name} has no ready endpoint.`, {
      evidence,
      shortEvidence: setting,
      remedies: [
        {
          text: 'See why its pods are not ready:',
          command: cmd`kubectl -n ${wanted.namespace} get endpointslices,pods`,
        },
      ],
    });
  if (found.readyEndpoints === null && !found.isExternalName)
    return unknown(`Service ${name} exists, but its endpoints could not be read.`, { evidence });
  return pass(`Service ${name} exists.`, { evidence });
}
