import * as z from 'zod/mini';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { readNodePage } from '../../facts/reads/node-page.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import { server } from '../../facts/reads/server.ts';
import { type ClusterReader, unwrap } from '../../facts/reads.ts';
import { contains } from '../../values/address-ranges.ts';
import { replicaRange } from '../../values/scale.ts';
import { getNode } from '../../values/tree.ts';
import { pass, skip, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';
import { clusterAddress } from './address-family.ts';

/** Defaults of the chart that do not work on a common cloud. */
export const cloudChecks: readonly Check[] = [
  {
    id: 'XV-722',
    category: 'network',
    title: 'The load balancer accepts the session affinity',
    why: 'The built-in controllers of AWS and Oracle Cloud give no address to a Service with ClientIP affinity, the default for several pods.',
    fix: 'Set service.sessionAffinity to None.',
    reads: 'service; the provider of the nodes',
    applies: ({ values }) => values.service.type === 'LoadBalancer',
    run: judgeAffinity,
  },
  {
    id: 'XV-723',
    category: 'network',
    title: 'The NetworkPolicy allows the node’s DNS',
    why: 'EKS Auto Mode runs DNS on each node. Without a rule for its address, pods resolve no name.',
    fix: 'Add the address to networkPolicy.dns.cidrs.',
    reads: 'networkPolicy; node labels; the address of Service kubernetes',
    applies: ({ values }) => values.networkPolicy.enabled,
    run: judgeNodeDns,
  },
];

const awsType = 'service.beta.kubernetes.io/aws-load-balancer-type';

/** Source: kubernetes/cloud-provider-aws, pkg/providers/v1/aws.go */
async function judgeAffinity({ values }: CheckInput, cluster: ClusterReader): Promise<CheckResult> {
  const { sessionAffinity, loadBalancerClass, annotations } = values.service;
  const isSticky = sessionAffinity ? sessionAffinity === 'ClientIP' : replicaRange(values).max > 1;
  if (!isSticky) return pass('The Service has none.');
  if (loadBalancerClass || ['external', 'nlb-ip'].includes(String(annotations[awsType])))
    return pass('The Service names its controller.');
  const provider = await readProvider(cluster);
  if (provider === undefined) return skip('No node shows the cloud provider.');
  if (!/^(aws|oci)/.test(provider)) return pass('This cloud is not known to refuse it.');
  const cloud = provider.startsWith('aws') ? 'AWS' : 'Oracle Cloud';
  return warn(
    `The built-in load balancer of ${cloud} refuses session affinity, so the Service may get no address.`,
    {
      evidence: ['sessionAffinity: ClientIP; no loadBalancerClass'],
      remedies: [
        {
          text: 'Turn the affinity off. Clients then change pods, and a posted pipeline reaches only one pod.',
          changes: [{ path: ['service', 'sessionAffinity'], value: 'None' }],
        },
      ],
    },
  );
}

/** Returns the provider id of a node, which begins with the cloud's name. */
async function readProvider(cluster: ClusterReader): Promise<string | undefined> {
  if ((await cluster.hint(server))?.distribution === 'eks') return 'aws';
  const page = await cluster
    .ask('the nodes', async (api) => unwrap(await readNodePage(api, z.looseObject({}))))
    .catch(() => undefined);
  return page?.items[0] && textAt(page.items[0], 'spec', 'providerID');
}

const computeType = 'eks.amazonaws.com/compute-type';

/** Source: https://docs.aws.amazon.com/eks/latest/userguide/auto-net-pol.html */
async function judgeNodeDns(
  { values, given }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const { seen = [] } = (await cluster.hint(nodes)) ?? {};
  if (seen.length === 0) return skip('No node shows whether this is EKS Auto Mode.');
  if (seen.every(({ labels }) => labels[computeType] !== 'auto'))
    return pass('No node is in EKS Auto Mode.');

  const path = ['networkPolicy', 'dns', 'cidrs'];
  const address = dnsAddress((await cluster.hint(clusterAddress)) ?? '');
  if (!address && getNode(given, path)) return skip('The address of the DNS is unknown.');
  if (address && allowsDns(values.networkPolicy, address)) return pass(`It allows ${address}.`);

  const remedy = address
    ? {
        text: `Allow DNS at ${address}.`,
        changes: [
          {
            path,
            value: [
              ...values.networkPolicy.dns.cidrs,
              `${address}/${address.includes(':') ? 128 : 32}`,
            ],
          },
        ],
      }
    : { text: 'Add the tenth address of the Service range to networkPolicy.dns.cidrs.' };
  return warn(
    'EKS Auto Mode runs DNS on the node, and networkPolicy.dns.cidrs does not allow it.',
    {
      evidence: [`node label ${computeType}: auto`],
      remedies: [remedy],
    },
  );
}

/** The Service `kubernetes` has the first address of the Service range, and DNS the tenth. */
function dnsAddress(first: string): string | undefined {
  return /[.:]1$/.test(first) ? first.replace(/1$/, first.includes(':') ? 'a' : '10') : undefined;
}

function allowsDns(
  { dns, egress }: CheckInput['values']['networkPolicy'],
  address: string,
): boolean {
  // An empty list in a rule allows everything.
  const allows = (list: readonly unknown[], fits: (item: unknown) => boolean) =>
    list.length === 0 || list.some(fits);
  return (
    dns.cidrs.some((range) => contains(range, address)) ||
    egress.some(
      (rule) =>
        allows(listAt(rule, 'ports'), (port) => (getNode(port, ['port']) ?? 53) === 53) &&
        allows(listAt(rule, 'to'), (peer) => contains(textAt(peer, 'ipBlock', 'cidr'), address)),
    )
  );
}
