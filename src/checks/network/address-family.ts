import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { pod, service } from '../../cluster/objects/objects.ts';
import { defineRead, unwrap } from '../../facts/reads.ts';
import { fail, pass, skip } from '../results.ts';
import type { Check } from '../types.ts';

/** Whether the kubelet and the Service reach the address that XERV listens on. */
export const addressFamilyCheck: Check = {
  id: 'XV-718',
  category: 'network',
  title: 'XERV listens on the pods’ address',
  why: 'Some clusters, such as EKS with IPv6, give pods IPv6 addresses only. A server on 0.0.0.0 runs there, but nobody can connect to it, and the pod never becomes ready.',
  fix: 'Set server.host to the address that the check names, which covers IPv6 and IPv4.',
  reads: 'server.host; the address of Service kubernetes, or of a pod in the namespace',
  applies: ({ values }) => values.args.length === 0,
  run: async ({ values: { server } }, cluster) => {
    const address = await cluster.read(clusterAddress);
    if (address === '') return skip('No Service and no pod shows the address family.');
    const evidence = [`server.host: ${server.host}`, `an address of this cluster: ${address}`];
    if (!address.includes(':') || server.host.includes(':'))
      return pass(`It listens on ${server.host}.`, { evidence });
    return fail(`The pods have IPv6 addresses, but XERV would listen on ${server.host} only.`, {
      evidence,
      remedies: [
        {
          text: 'Listen on IPv6 and IPv4.',
          changes: [{ path: ['server', 'host'], value: '::' }],
        },
      ],
    });
  },
};

/** An address of the family that Services and pods have first; empty if none was found. */
export const clusterAddress = defineRead({
  name: 'clusterAddress',
  words: 'the address family of the pods',
  schema: z.string(),
  async find({ api, subject }) {
    const own = await api.get('/api/v1/namespaces/default/services/kubernetes', service);
    if (own.ok) return own.value.spec.clusterIP;
    // Users with rights in their own namespace only.
    const pods = unwrap(await api.list(paths.pods(subject.namespace), pod));
    return pods.find(({ spec, status }) => !spec.hostNetwork && status.podIP)?.status.podIP ?? '';
  },
});
