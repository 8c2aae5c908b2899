import { coreId, idsOf } from '../../cluster/objects/identity.ts';
import { type Service, service } from '../../cluster/objects/objects.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { unwrap } from '../../facts/reads.ts';
import { getNode, type Path } from '../../values/tree.ts';
import { fail, orPass } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

/** A Service's cluster-wide unique numbers: node ports and its IP address. */
function numbersOf({ spec }: Service): readonly (number | string)[] {
  const ports = [...spec.ports.map(({ nodePort }) => nodePort), spec.healthCheckNodePort];
  return [...ports, spec.clusterIP === 'None' ? '' : spec.clusterIP].flatMap((one) => one || []);
}

/** Finds out who owns the node ports and the address. The API server only says that they are taken. */
async function findTaken(
  { objects, target, effective }: CheckInput,
  api: ReadApi,
): Promise<CheckResult[]> {
  const wanted = objects
    .filter(({ kind }) => kind === 'Service')
    .map((object) => readFields(service, object));
  const numbers = wanted.flatMap(numbersOf);
  if (numbers.length === 0) return [];

  const all = await api.list('/api/v1/services', service);
  const own = idsOf(objects, target.namespace);
  const others = unwrap(all).filter(
    ({ metadata }) => !own.has(coreId('Service', metadata.name, metadata.namespace ?? '')),
  );

  return others.flatMap((other) =>
    numbersOf(other)
      .filter((number) => numbers.includes(number))
      .map((number) => {
        const path = pathsOf(effective).find((one) => getNode(effective, one) === number);
        const value = typeof number === 'number' ? 0 : '';
        return fail(
          `${typeof number === 'number' ? 'Node port' : 'The address'} ${number} belongs to Service ${other.metadata.namespace}/${other.metadata.name}.`,
          {
            remedies: [
              path
                ? { text: 'Let Kubernetes choose a free one.', changes: [{ path, value }] }
                : { text: 'Remove it from your Service, so that Kubernetes chooses a free one.' },
            ],
          },
        );
      }),
  );
}

/** Values that may hold such a number. */
function pathsOf(effective: CheckInput['effective']): readonly Path[] {
  const extra = getNode(effective, ['extraPorts']);
  return [
    ['service', 'nodePort'],
    ['service', 'clusterIP'],
    ...(Array.isArray(extra) ? extra.map((_, index) => ['extraPorts', index, 'nodePort']) : []),
  ];
}

export const serviceNumbersCheck: Check = {
  id: 'XV-717',
  category: 'network',
  title: 'No other Service has the same node port or address',
  why: 'A node port and a cluster address belong to one Service of the whole cluster. The API server refuses a second one.',
  fix: 'Remove the fixed node port or address from the values, so that Kubernetes chooses a free one.',
  reads: 'service.nodePort, service.clusterIP and extraPorts; all Services of the cluster',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const found = await cluster.ask('the Services of the cluster', (api) => findTaken(input, api));
    return orPass(found, 'No other Service has the same node port or address.');
  },
};
