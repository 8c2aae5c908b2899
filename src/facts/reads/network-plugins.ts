import * as z from 'zod/mini';
import { defineRead, unwrap } from '../reads.ts';

/** Installed network plugins, and whether they enforce NetworkPolicies. */
const schema = z.array(
  z.strictObject({
    /** Such as calico. */
    name: z.string(),
    /** `namespace/name` of its DaemonSet. */
    daemonSet: z.string(),
    /** Null if it depends on a setting that we cannot read. */
    enforces: z.nullable(z.boolean()),
  }),
);

/**
 * Network plugins by the name of their DaemonSet, and whether they enforce NetworkPolicies. Null:
 * it depends on a setting. kindnet does since kind 0.24, amazon-vpc-cni with enableNetworkPolicy.
 */
const plugins: Readonly<Record<string, readonly [name: string, enforces: boolean | null]>> = {
  'calico-node': ['calico', true],
  cilium: ['cilium', true],
  anetd: ['GKE Dataplane V2', true],
  'antrea-agent': ['antrea', true],
  canal: ['canal', true],
  'rke2-canal': ['canal', true],
  'kube-router': ['kube-router', true],
  'ovnkube-node': ['ovn-kubernetes', true],
  'kube-ovn-cni': ['kube-ovn', true],
  'azure-npm': ['azure-npm', true],
  'weave-net': ['weave', true],
  'aws-node': ['amazon-vpc-cni', null],
  kindnet: ['kindnet', null],
  'kube-flannel': ['flannel', false],
  'kube-flannel-ds': ['flannel', false],
};

export const networkPlugins = defineRead({
  name: 'networkPlugins',
  words: 'the network plugin',
  schema,
  async find({ api }) {
    const all = unwrap(await api.listMetadata('/apis/apps/v1/daemonsets'));
    return all.flatMap(({ name, namespace }) => {
      const plugin = Object.hasOwn(plugins, name) ? plugins[name] : undefined;
      if (!plugin) return [];
      return [{ name: plugin[0], daemonSet: `${namespace}/${name}`, enforces: plugin[1] }];
    });
  },
});
