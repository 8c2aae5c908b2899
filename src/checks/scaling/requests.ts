import { mapAt } from '../../cluster/objects/rendered.ts';
import { xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { amountsOf, type Container } from '../../facts/scheduling/pods.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { scalerOf } from '../../values/scale.ts';
import { getNode } from '../../values/tree.ts';
import { fail, pass } from '../results.ts';
import {
  demandProxySettings,
  resourcesPathOf,
  workloadsWithDefaults,
} from '../shared/workloads.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';
import { scaledResources } from './scaled-resources.ts';

type Resource = 'cpu' | 'memory';

/** Resources that are scaled on as a percentage of the requests. */
const scaledByPercentage = ({ values }: Pick<CheckInput, 'values'>): readonly Resource[] => {
  const found = scaledResources(values).filter(({ isShare }) => isShare);
  return [...new Set(found.map(({ resource }) => resource))];
};

/** Requests that utilization targets are measured against. */
export const requestChecks: readonly Check[] = [
  {
    id: 'XV-404',
    category: 'scaling',
    title: 'The pods request every resource that they scale on',
    why: 'CPU and memory utilization is a percentage of the pods’ requests. If any container requests none, even a mesh proxy, there is no percentage, and the autoscaler does nothing or is refused.',
    fix: 'Request that resource in every container, including the mesh’s proxy.',
    reads:
      'resources; the autoscaler’s CPU and memory targets; every container of the rendered pods, with mesh proxies; Linkerd’s settings and the namespace’s annotations for its proxy; limit range defaults',
    applies: ({ values }) => scalerOf(values) !== undefined,
    run: async (input, cluster) => {
      const scaled = scaledByPercentage(input);
      const containers = scaled.length === 0 ? [] : await containersOfPod(input, cluster);
      const missing = containers.flatMap((container) =>
        scaled
          .filter((resource) => !(container.requests[resource] ?? 0))
          .map((resource) => ({ container: container.name, resource })),
      );
      return missing.length === 0
        ? pass('The pods request every resource that they scale on.')
        : describe(missing, input.values.auth.enabled);
    },
  },
];

/** The pod's long-running containers; if helm has not rendered, XERV's own from the values. */
async function containersOfPod(
  { effective, objects }: CheckInput,
  cluster: ClusterReader,
): Promise<readonly Container[]> {
  const [main] = await workloadsWithDefaults(objects, cluster);
  const limits = amountsOf(mapAt(effective, 'resources', 'limits'));
  const requests = { ...limits, ...amountsOf(mapAt(effective, 'resources', 'requests')) };
  const containers: readonly Container[] = main?.pod.containers ?? [
    { name: xervContainer, role: 'main' as const, requests, limits },
  ];
  await demandProxySettings(containers, cluster);
  return containers.filter(({ role, mayHaveMore }) => role !== 'init' && !mayHaveMore);
}

interface Missing {
  readonly container: string;
  readonly resource: Resource;
}

/** The proxy's requests in Linkerd's high availability values. */
const proxyRequests = { cpu: '100m', memory: '20Mi' } as const;

function describe(missing: readonly Missing[], hasKey: boolean): CheckResult {
  const resources = [...new Set(missing.map(({ resource }) => resource))].join(' and ');
  const changes = missing.flatMap(({ container, resource }): ValueChange[] => {
    const base = resourcesPathOf(container, hasKey);
    const path = base && [...base, 'requests', resource];
    if (path) return [{ path, value: getNode(chartDefaults, path) }];
    return container === 'linkerd-proxy'
      ? [
          {
            path: ['podAnnotations', `config.linkerd.io/proxy-${resource}-request`],
            value: proxyRequests[resource],
          },
        ]
      : [];
  });

  const others = [...new Set(missing.map(({ container }) => container))].filter(
    (name) => !resourcesPathOf(name, hasKey) && name !== 'linkerd-proxy',
  );
  const remedies: Remedy[] = [
    ...(changes.length > 0 ? [{ text: 'Add the missing requests.', changes }] : []),
    ...(others.length > 0
      ? [{ text: `Set resources.requests of ${others.join(', ')} where you define it.` }]
      : []),
  ];

  const own = missing.some(({ container }) => container === xervContainer);
  const who = own ? 'request none' : 'one of their containers requests none';
  return fail(`The pods are scaled on ${resources}, but ${who}.`, {
    evidence: missing.map(({ container, resource }) =>
      container === xervContainer
        ? `resources.requests.${resource}: not set`
        : `container ${container}: resources.requests.${resource}: not set`,
    ),
    remedies,
  });
}
