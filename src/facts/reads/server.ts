import * as z from 'zod/mini';
import { node, versionInfo } from '../../cluster/objects/objects.ts';
import { defineRead, type ReadContext, unwrap } from '../reads.ts';
import { readNodePage } from './node-page.ts';
import { readGroups } from './served.ts';

/** The API server itself. */
const schema = z.strictObject({
  /** Such as v1.36.3. */
  gitVersion: z.string(),
  minor: z.number(),
  /** openshift, gke, eks, aks, k3s, kind …; empty if unknown. */
  distribution: z.string(),
});

/** Marks of distributions in gitVersion: v1.33.2-gke.1, v1.32.3-eks-8a0b1c2, v1.33.1+k3s1. */
const versionMarks = ['-gke.', '-eks-', '+k3s', '+rke2', '+k0s'] as const;

/** API groups that only one distribution serves. */
const ownGroups: Readonly<Record<string, string>> = { 'config.openshift.io': 'openshift' };

/** Node labels that only one distribution sets. */
const nodeLabels: Readonly<Record<string, string>> = {
  'kubernetes.azure.com/cluster': 'aks',
  'cloud.google.com/gke-nodepool': 'gke',
  'eks.amazonaws.com/nodegroup': 'eks',
  'minikube.k8s.io/name': 'minikube',
  'microk8s.io/cluster': 'microk8s',
};

export const server = defineRead({
  name: 'server',
  words: 'the version of Kubernetes',
  schema,
  async find(context) {
    const version = unwrap(await context.api.get('/version', versionInfo));
    const { gitVersion, minor } = version;
    return {
      gitVersion,
      // Some providers write "31+".
      minor: Number.parseInt(minor, 10),
      distribution: (await distributionOf(context, gitVersion)) ?? '',
    };
  },
});

async function distributionOf(
  { api }: ReadContext,
  gitVersion: string,
): Promise<string | undefined> {
  const groups = await readGroups(api);
  const own = groups.find(({ name }) => Object.hasOwn(ownGroups, name));
  if (own) return ownGroups[own.name];
  const mark = versionMarks.find((one) => gitVersion.includes(one));
  if (mark) return /\w+/.exec(mark)?.[0];
  return readNodeDistribution(api);
}

/** One node is enough. Users who may not list nodes only miss the distribution. */
export async function readNodeDistribution(api: ReadContext['api']): Promise<string | undefined> {
  const nodes = await readNodePage(api, node);
  const first = nodes.ok ? nodes.value.items[0] : undefined;
  if (!first) return undefined;
  const label = Object.keys(nodeLabels).find((key) => first.metadata.labels[key] !== undefined);
  if (label) return nodeLabels[label];
  return first.spec.providerID?.startsWith('kind://') ? 'kind' : undefined;
}
