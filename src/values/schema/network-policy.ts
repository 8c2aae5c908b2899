import * as z from 'zod/mini';
import { section, setting, value } from './documented.ts';
import { objects, port, stringMap, textMatching } from './formats.ts';

const namespaces = z.array(
  z
    .string()
    .check(
      z.maxLength(63),
      z.regex(
        /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
        'Write the name of one namespace: lower-case letters, digits and -.',
      ),
    ),
);
const ranges = z.array(
  textMatching(
    /^[0-9a-fA-F.:]+\/[0-9]{1,3}$/,
    'Write an address range, such as 10.0.0.0/8. For a single IPv4 address, add /32.',
  ),
);

const podLabels = setting(
  value(stringMap, {}, 'Labels of the pods in these namespaces. Empty: all pods.'),
);

const rulePorts = { ports: z.optional(objects) };
const ingressRules = z.array(z.strictObject({ from: z.optional(objects), ...rulePorts }));
const egressRules = z.array(z.strictObject({ to: z.optional(objects), ...rulePorts }));

/** Allowed connections to and from the pods. */
export const networkPolicy = {
  networkPolicy: section(
    'Limits who may connect to the pods, and where they may connect to. The NetworkPolicy allows only the connections that the backend, raft peers, the mesh, metrics, traces, DNS and ingress need. It has no effect unless the network plugin enforces such policies. Namespaces are selected by the label kubernetes.io/metadata.name, which every namespace has.',
    {
      enabled: value(z.boolean(), false, 'Create a NetworkPolicy.'),
      labels: setting(value(stringMap, {}, 'Labels for the NetworkPolicy.')),
      annotations: value(stringMap, {}, 'Annotations for the NetworkPolicy.'),
      ingress: value(
        ingressRules,
        [],
        'Additional rules for connections to the pods, in the format of a NetworkPolicy.',
        [
          {
            from: [
              { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'frontend' } } },
            ],
            ports: [{ protocol: 'TCP', port: 8080 }],
          },
        ],
      ),
      egress: value(
        egressRules,
        [],
        'Additional rules for connections from the pods, in the format of a NetworkPolicy. Use them for servers that your flows call.',
        [
          {
            to: [{ ipBlock: { cidr: '10.0.0.0/8' } }],
            ports: [{ protocol: 'TCP', port: 443 }],
          },
        ],
      ),
      clients: section('Who may call the API and the extraPorts.', {
        namespaces: value(namespaces, [], 'Namespaces of clients. Empty: none.', ['frontend']),
        podLabels,
      }),
      ingressController: section(
        'Ingress controllers and Gateways. Allowed if ingress, httpRoute or Istio gateways are used.',
        {
          namespaces: value(
            namespaces,
            [],
            'Namespaces of the ingress controller or of the pods of the Gateway. Empty: the usual namespace for ingress.className, and those of the Gateways in httpRoute.parentRefs.',
            ['ingress-nginx'],
          ),
          podLabels,
        },
      ),
      prometheus: section(
        "Who may read the metrics. With Linkerd or Istio's ambient mode, the mesh's tunnel also leads these pods to the API, so set podLabels or auth.enabled.",
        {
          namespaces: value(namespaces, ['monitoring'], 'Namespaces of Prometheus.'),
          podLabels,
        },
      ),
      keda: section(
        'KEDA. Allowed if one of keda.extraTriggers queries XERV directly (metrics-api). It may also reach a bundled Redis or NATS.',
        {
          namespaces: value(namespaces, ['keda'], 'Namespaces of KEDA.'),
          podLabels,
        },
      ),
      mesh: section('Control plane of the service mesh.', {
        namespaces: value(
          namespaces,
          [],
          'Namespaces of the control plane. Empty: istio-system, or linkerd and linkerd-viz.',
          ['istio-system'],
        ),
      }),
      dns: section('DNS servers.', {
        namespaces: value(
          namespaces,
          ['kube-system', 'openshift-dns'],
          'Namespaces of the DNS server.',
        ),
        podLabels,
        cidrs: value(
          ranges,
          ['169.254.20.10/32'],
          'Addresses of DNS servers that are not pods, such as NodeLocal DNSCache. With kube-proxy in iptables mode the cache has the address of the Service kube-dns too.',
        ),
        ports: value(
          z.array(port),
          [53, 5353],
          'Ports, for UDP and TCP. On OpenShift the pods listen on 5353.',
        ),
      }),
      backendServers: section(
        'Redis or NATS servers, in addition to the hosts in their URL. Those are allowed already: an IP address as it is, a Service by its namespace, any other name by its port, to every address. For a Service of type ExternalName, name the server behind it here.',
        {
          namespaces: value(namespaces, [], 'Namespaces of the backend.', ['data']),
          podLabels,
          cidrs: value(ranges, [], 'Addresses of the backend.', ['10.20.0.0/16']),
          ports: value(
            z.array(port),
            [],
            'Ports of the backend itself. Needed if the port of its Service differs, or if the URL is in a Secret and the port is not 6379 (redis) or 4222 (nats).',
            [6380],
          ),
        },
      ),
    },
  ),
};
