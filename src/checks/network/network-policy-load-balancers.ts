import { findClass } from '../../cluster/objects/ingress-class.ts';
import { findExposures } from '../../facts/access/exposures.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { gateways } from '../../facts/reads/gateways.ts';
import { ingressClasses } from '../../facts/reads/ingress-classes.ts';
import { server } from '../../facts/reads/server.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { getNode, type TreeNode } from '../../values/tree.ts';
import { warn } from '../results.ts';
import type { CheckResult, Remedy } from '../types.ts';
import { gkeGatewayController } from './cloud-load-balancers.ts';
import { parentsOf } from './gateway.ts';
import { classNameOf, isServedByGke } from './ingress.ts';

type Values = CheckInput['values'];

/** A load balancer that connects to the pods from outside the cluster. */
interface LoadBalancer {
  readonly name: string;
  /** Where its connections come from, in words. */
  readonly source: string;
  /** The address ranges of its connections, unless they differ from cluster to cluster. */
  readonly cidrs?: readonly string[];
}

/** Source: https://cloud.google.com/load-balancing/docs/firewall-rules */
const googleRanges = ['35.191.0.0/16', '130.211.0.0/22'];

const aws: LoadBalancer = { name: 'AWS', source: 'each of its subnets' };
const azure: LoadBalancer = { name: 'Azure', source: 'its subnet' };
const gkeGlobal: LoadBalancer = { name: 'GKE', source: 'Google’s ranges', cidrs: googleRanges };
const gkeRegional: LoadBalancer = {
  name: 'GKE',
  source: `its proxy-only subnet, and for its health checks from ${googleRanges.join(' and ')}`,
};

/** By the controller of an IngressClass or GatewayClass. */
const loadBalancers: ReadonlyMap<string, LoadBalancer> = new Map([
  ['ingress.k8s.aws/alb', aws],
  ['eks.amazonaws.com/alb', aws],
  ['gateway.k8s.aws/alb', aws],
  ['azure/application-gateway', azure],
  ['alb.networking.azure.io/alb-controller', azure],
  [gkeGatewayController, gkeRegional],
]);

/** The chart's policy admits namespaces, and a cloud's load balancer is in none. */
export async function judgeLoadBalancers(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult[]> {
  const { values, objects } = input;
  // For the other types of Service, the chart admits every address.
  if (values.service.type !== 'ClusterIP' || admitsAddresses(values)) return [];
  const kinds = findExposures(objects).map(({ kind }) => kind);
  const found = await awaitAll([
    kinds.includes('Ingress') ? findForIngress(values, cluster) : Promise.resolve([]),
    kinds.includes('HTTPRoute') ? findForRoute(input, cluster) : Promise.resolve([]),
  ]);
  return [...new Set(found.flat())].map((one) =>
    warn(`The NetworkPolicy does not let the ${one.name} load balancer in.`, {
      evidence: [
        'The load balancer is not a pod, so no rule for a namespace admits it.',
        `networkPolicy.ingress: no ipBlock for port ${values.server.apiPort}`,
      ],
      remedies: [admit(one, values)],
    }),
  );
}

export async function findForIngress(
  values: Values,
  cluster: ClusterReader,
): Promise<LoadBalancer[]> {
  const [classes, api] = await awaitAll([cluster.read(ingressClasses), cluster.hint(server)]);
  const name = classNameOf(values);
  if (isServedByGke(api?.distribution ?? '', values))
    return [name === '' || name === 'gce' ? gkeGlobal : gkeRegional];
  const found = loadBalancers.get(findClass(classes, name)?.controller ?? '');
  return found ? [found] : [];
}

/** The class and the controller of each Gateway that the HTTPRoute names. */
export async function findParents(
  { values, target }: CheckInput,
  cluster: ClusterReader,
): Promise<{ className: string; controller: string }[]> {
  const found = await cluster.read(gateways);
  const parents = parentsOf(values, target.namespace).map(({ gateway }) => gateway);
  return found.gateways
    .filter(({ namespace, name }) => parents.includes(`${namespace}/${name}`))
    .map(({ class: className }) => ({
      className,
      controller: found.classes.find(({ name }) => name === className)?.controller ?? '',
    }));
}

async function findForRoute(input: CheckInput, cluster: ClusterReader): Promise<LoadBalancer[]> {
  return (await findParents(input, cluster)).flatMap(({ className, controller }) =>
    /^gke-l7-(global-|gxlb)/.test(className) ? gkeGlobal : (loadBalancers.get(controller) ?? []),
  );
}

/** Whether one of the user's rules opens the API to addresses. Only the user knows the right ones. */
export function admitsAddresses({ networkPolicy, server: { apiPort } }: Values): boolean {
  const isApi = (one: TreeNode) => {
    const port = getNode(one, ['port']) ?? apiPort;
    const last = getNode(one, ['endPort']) ?? port;
    return port === 'http' || (Number(port) <= apiPort && apiPort <= Number(last));
  };
  return networkPolicy.ingress.some(
    ({ from = [], ports = [] }) =>
      (from.length === 0 || from.some((peer) => 'ipBlock' in peer)) &&
      (ports.length === 0 || (ports as TreeNode[]).some(isApi)),
  );
}

function admit({ source, cidrs }: LoadBalancer, { networkPolicy, server }: Values): Remedy {
  const text = `Let it in with an ipBlock for ${source}.`;
  if (cidrs) {
    const rule = {
      from: cidrs.map((cidr) => ({ ipBlock: { cidr } })),
      ports: [{ protocol: 'TCP', port: server.apiPort }],
    };
    const value = [...networkPolicy.ingress, rule];
    return { text, changes: [{ path: ['networkPolicy', 'ingress'], value }] };
  }
  const rule = `networkPolicy.ingress[${networkPolicy.ingress.length}]`;
  return {
    text,
    flags: `--set '${rule}.from[0].ipBlock.cidr=CIDR' --set '${rule}.ports[0].port=${server.apiPort}'`,
  };
}
