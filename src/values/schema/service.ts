import * as z from 'zod/mini';
import { section, setting, value } from './documented.ts';
import { port, stringMap, strings, textMatching, whole } from './formats.ts';

/** Kubernetes' rules for port names. */
const portName = z
  .string()
  .check(
    z.maxLength(15),
    z.regex(
      /^[a-z0-9]+(-[a-z0-9]+)*$/,
      'Use lower-case letters and digits, with a single - between words.',
    ),
    z.regex(/[a-z]/, 'Use at least one lower-case letter.'),
  );

const extraPort = z.strictObject({
  name: portName,
  port,
  targetPort: z.optional(port),
  protocol: z.optional(z.enum(['TCP', 'UDP', 'SCTP'])),
  appProtocol: z.optional(z.string()),
  nodePort: z.optional(whole(0, 65_535)),
});

export const serviceSettings = {
  service: section('The Service in front of the API. Without auth.enabled, it asks for no key.', {
    type: value(
      z.enum(['ClusterIP', 'NodePort', 'LoadBalancer']),
      'ClusterIP',
      'ClusterIP stays inside the cluster; NodePort and LoadBalancer open it up.',
    ),
    annotations: value(stringMap, {}, 'Annotations for the Service.'),
    labels: setting(value(stringMap, {}, 'Labels for the Service.')),
    clusterIP: value(
      textMatching(
        /^(None|[0-9a-fA-F.:]*)$/,
        'Write an IP address, None for a headless Service, or "" for any free address.',
      ),
      '',
      'Address of the Service, or None. Empty: Kubernetes chooses one. Cannot be changed later.',
    ),
    externalIPs: setting(
      value(
        strings,
        [],
        'Addresses of nodes on which the Service answers too. Deprecated by Kubernetes 1.36.',
        ['192.0.2.10'],
      ),
    ),
    nodePort: value(
      whole(0, 65_535),
      0,
      'Port on the nodes for types NodePort and LoadBalancer. 0: Kubernetes chooses one.',
    ),
    loadBalancerClass: setting(
      value(z.string(), '', 'Class of the load balancer. Cannot be changed later.'),
    ),
    loadBalancerIP: setting(
      value(
        z.string(),
        '',
        'Address of the load balancer, if its controller still reads this field.',
      ),
    ),
    allocateLoadBalancerNodePorts: value(
      z.boolean(),
      true,
      'Whether a load balancer gets ports on the nodes; some need none.',
    ),
    loadBalancerSourceRanges: setting(
      value(strings, [], 'Address ranges that a load balancer lets in.', ['10.0.0.0/8']),
    ),
    externalTrafficPolicy: value(
      z.enum(['', 'Cluster', 'Local']),
      '',
      "Where traffic from outside goes. Local keeps the client's address. Empty: left to Kubernetes.",
    ),
    internalTrafficPolicy: value(
      z.enum(['', 'Cluster', 'Local']),
      '',
      'Where traffic from inside the cluster goes. Local: to pods on the same node only.',
    ),
    trafficDistribution: value(
      z.enum(['', 'PreferClose', 'PreferSameZone', 'PreferSameNode']),
      '',
      'Which pods are preferred. Use PreferClose (Kubernetes 1.31 to 1.34), PreferSameZone or PreferSameNode (newer). Empty: no preference.',
    ),
    publishNotReadyAddresses: value(
      z.boolean(),
      false,
      'Send requests to pods that are not ready too.',
    ),
    appProtocol: value(
      z.string(),
      '',
      'Protocol of the API port, for meshes and load balancers that use it. With http, a LoadBalancer on AKS probes / and finds no healthy pod: set the annotation service.beta.kubernetes.io/azure-load-balancer-health-probe-request-path to /api/v1/health.',
      'http',
    ),
    sessionAffinity: value(
      z.enum(['', 'ClientIP', 'None']),
      '',
      'Whether a client keeps its pod. Empty: ClientIP with several replicas, since only the pod that got a pipeline knows it. A mesh ignores session affinity.',
    ),
    sessionAffinityTimeoutSeconds: value(
      whole(1, 86_400),
      10_800,
      'Seconds for which an idle client keeps its pod, with sessionAffinity ClientIP.',
    ),
    ipFamilyPolicy: value(
      z.enum(['', 'SingleStack', 'PreferDualStack', 'RequireDualStack']),
      '',
      'IP families of the Services. Empty: left to Kubernetes.',
    ),
    ipFamilies: value(
      z.array(z.enum(['IPv4', 'IPv6'])),
      [],
      'IP families in order of preference. Empty: left to Kubernetes.',
    ),
  }),
  extraPorts: value(
    z.array(extraPort),
    [],
    "More ports of the container and the Service, for example for flow triggers that listen. Set targetPort if the container's port differs. A NetworkPolicy admits the same clients as for the API.",
    [{ name: 'hooks', port: 8081, targetPort: 8081, protocol: 'TCP', appProtocol: 'http' }],
  ),
};
