import type { CheckInput } from '../../facts/check-input.ts';
import { domains } from '../../facts/reads/domains.ts';
import { providerOf } from '../mesh/selected-mesh.ts';
import { fail, pass, skip } from '../results.ts';
import type { Check } from '../types.ts';

/** API groups whose objects use full Service names. XV-521 covers Linkerd. */
const byFullName = ['networking.istio.io/', 'keda.sh/'];

/** Objects that contain a Service name with the domain from the values. */
const objectsWithDomain = ({ objects, values }: Pick<CheckInput, 'objects' | 'values'>) =>
  objects.filter(
    (object) =>
      byFullName.some((group) => object.apiVersion.startsWith(group)) &&
      JSON.stringify(object).includes(`.svc.${values.clusterDomain}`),
  );

/** The domain of the cluster's DNS. */
export const clusterDomainChecks: readonly Check[] = [
  {
    id: 'XV-109',
    category: 'cluster',
    title: 'The values name the cluster’s DNS domain',
    why: 'Istio and KEDA know a Service by its full name. With the wrong domain, Istio rules match nothing, and KEDA finds no Redis or NATS.',
    fix: 'Set clusterDomain to the cluster’s domain.',
    reads: 'clusterDomain; the rendered objects of Istio and KEDA; the configuration of CoreDNS',
    // Before helm has rendered, decide by the values: DNS is then queried in parallel.
    applies: (input) =>
      input.objects.length === 0
        ? providerOf(input.values) === 'istio' || input.values.keda.enabled
        : objectsWithDomain(input).length > 0,
    run: async (input, cluster) => {
      const found = await cluster.read(domains);
      const { clusterDomain } = input.values;
      const [first] = found;
      if (first === undefined) return skip('The cluster does not reveal its DNS domain.');
      const evidence = [
        `clusterDomain: ${clusterDomain}`,
        `CoreDNS, plugin kubernetes: ${found.join(' ')}`,
      ];
      if (found.includes(clusterDomain)) return pass(`It is ${clusterDomain}.`, { evidence });
      const names = objectsWithDomain(input).map(
        ({ kind, metadata }) => `${kind} ${metadata.name}`,
      );
      return fail(`The cluster’s DNS domain is ${first}, not ${clusterDomain}.`, {
        evidence: [
          ...evidence,
          ...(names.length > 0 ? [`names of that domain in ${names.join(', ')}`] : []),
        ],
        remedies: [
          {
            text: 'Use the cluster’s domain.',
            changes: [{ path: ['clusterDomain'], value: first }],
          },
        ],
      });
    },
  },
];
