import * as z from 'zod/mini';
import { openSection, section, setting, value } from './documented.ts';
import { duration, objects, optionalName, port, strings, textMatching, whole } from './formats.ts';

/** The known keys have defaults. The chart passes other keys on to Istio. */
const trafficPolicy = openSection(
  'trafficPolicy of the DestinationRule (networking.istio.io/v1). Other keys are passed on to Istio.',
  {
    connectionPool: openSection('Limits for connections.', {
      tcp: openSection('Limits for all connections, including those between raft peers.', {
        maxConnections: value(whole(1), 100, 'Maximum connections to a pod.'),
      }),
      http: openSection('Limits for HTTP. They do not apply to raft peers, which speak gRPC.', {
        h2UpgradePolicy: value(
          z.enum(['DEFAULT', 'DO_NOT_UPGRADE', 'UPGRADE']),
          'UPGRADE',
          'Whether requests between sidecars are upgraded to HTTP/2. With extraPorts, UPGRADE applies to the API port only. If the chart adds no sidecar, as in ambient mode, it always uses DO_NOT_UPGRADE, because XERV speaks only HTTP/1.',
        ),
        http1MaxPendingRequests: value(
          whole(1),
          100,
          'Maximum requests that wait for a connection.',
        ),
        http2MaxRequests: value(whole(1), 1000, 'Maximum concurrent requests.'),
      }),
    }),
    loadBalancer: openSection('Which pod gets a request.', {
      simple: value(
        z.enum([
          'UNSPECIFIED',
          'LEAST_CONN',
          'RANDOM',
          'PASSTHROUGH',
          'ROUND_ROBIN',
          'LEAST_REQUEST',
        ]),
        'ROUND_ROBIN',
        'Load balancing. Omitted if consistentHash is set.',
      ),
      localityLbSetting: openSection('Preference for nearby pods.', {
        enabled: value(
          z.boolean(),
          true,
          'Prefer pods in the same zone. Failover to other zones needs outlierDetection, which is therefore always set.',
        ),
      }),
    }),
    outlierDetection: openSection('When a failing pod is removed from load balancing.', {
      consecutive5xxErrors: value(whole(0), 5, 'Consecutive errors after which it is removed.'),
      interval: value(duration, '30s', 'Time between checks.'),
      baseEjectionTime: value(duration, '30s', 'Minimum time before it returns.'),
      maxEjectionPercent: value(whole(0, 100), 50, 'Maximum percentage of pods removed at once.'),
    }),
  },
);

const mtlsMode = z.enum(['UNSET', 'DISABLE', 'PERMISSIVE', 'STRICT']);

export const istioSettings = section('Sidecars, mTLS and routing, if the provider is istio.', {
  injection: section('Sidecar injection, requested with pod labels.', {
    enabled: value(
      z.boolean(),
      true,
      'Label the pods so that they get a sidecar, whether or not the namespace is labelled.',
    ),
    revision: value(
      optionalName,
      '',
      'Revision or revision tag of the control plane (label istio.io/rev). Empty: the default one.',
      '1-30-3',
    ),
    bypassNats: value(
      z.boolean(),
      true,
      'Let connections to NATS inside the cluster bypass the sidecar. In NATS the server speaks first, so a sidecar that must detect the protocol waits. Turn it off if NATS is in the mesh and its Service says that the port is TCP (appProtocol: tcp, or a port name that starts with tcp-).',
    ),
  }),
  ambient: section('Ambient mode, which has no sidecars.', {
    enabled: value(
      z.boolean(),
      false,
      'Add the pods to the mesh without a sidecar (label istio.io/dataplane-mode), whatever injection says. DestinationRule and VirtualService then need a waypoint, which the label istio.io/use-waypoint in service.labels chooses. A waypoint hides the callers from networkPolicy and authorizationPolicy.',
    ),
  }),
  destinationRule: section('How callers in the mesh connect to XERV.', {
    enabled: value(
      z.boolean(),
      true,
      'Create a DestinationRule, and one for the Service of the raft peers.',
    ),
    trafficPolicy,
    tlsMode: value(
      z.enum(['', 'DISABLE', 'SIMPLE', 'MUTUAL', 'ISTIO_MUTUAL']),
      'ISTIO_MUTUAL',
      'TLS mode. Empty: Istio detects it. ISTIO_MUTUAL is also left to Istio if the chart adds no sidecar, because the pods may not understand TLS.',
    ),
  }),
  virtualService: section('How requests to the API are routed in the mesh.', {
    enabled: value(z.boolean(), true, 'Create a VirtualService.'),
    hosts: setting(
      value(
        strings,
        [],
        "Host names for the gateways. The Service's own name is always one of the hosts.",
        ['xerv.example.com'],
      ),
    ),
    gateways: setting(
      value(
        strings,
        [],
        'Gateways through which the API is published, as namespace/name. The mesh itself is always one. Metrics are not published. Without auth.enabled, the API asks for no key.',
        ['istio-ingress/public'],
      ),
    ),
    timeout: value(
      duration,
      '30s',
      'Timeout of a request, including retries. Streams of logs and workflow runs may take longer. Empty: no limit.',
    ),
    retries: section('Retries after a failure.', {
      attempts: value(whole(0), 3, 'Maximum retries. 0: none.'),
      perTryTimeout: value(
        duration,
        '10s',
        "Timeout of each attempt. Empty: the request's timeout.",
      ),
      retryOn: value(
        z.union([z.string(), strings]),
        'connect-failure,refused-stream,unavailable,cancelled,retriable-4xx,5xx',
        'Conditions on which GET and HEAD are retried. Other methods are retried only if the server cannot have seen the request (connect-failure,refused-stream), since a second POST is a second workflow run.',
      ),
    }),
  }),
  peerAuthentication: section('Which connections the pods accept.', {
    enabled: value(z.boolean(), true, 'Create a PeerAuthentication.'),
    mtls: value(
      mtlsMode,
      'STRICT',
      'STRICT: from the mesh only. A load balancer, an ingress controller or a Prometheus outside it then cannot connect; metrics stay readable at port 15020, where the sidecar serves them too.',
    ),
    portLevelMtls: value(
      z.record(
        textMatching(/^[0-9]{1,5}$/, 'Use the number of a port as the key, such as 8080.'),
        z.strictObject({ mode: mtlsMode }),
      ),
      {},
      'Exceptions for individual ports of the pods.',
      { '8080': { mode: 'PERMISSIVE' } },
    ),
  }),
  authorizationPolicy: section('Who may call XERV.', {
    enabled: value(z.boolean(), false, 'Create an AuthorizationPolicy.'),
    action: value(z.enum(['ALLOW', 'DENY', 'AUDIT']), 'ALLOW', 'What its rules do.'),
    rules: value(
      objects,
      [],
      'Rules, in the format of Istio. With action ALLOW, no rules mean that nothing may call XERV; the raft peers may always call each other.',
      [{ from: [{ source: { namespaces: ['frontend'] } }] }],
    ),
  }),
  serviceEntry: section('Servers outside the cluster that XERV connects to.', {
    enabled: value(
      z.boolean(),
      true,
      'Create a ServiceEntry if the backend or the trace collector is outside the cluster, or if hosts is set. Needed in a mesh that allows only registered hosts (REGISTRY_ONLY).',
    ),
    hosts: setting(
      value(
        z.array(z.strictObject({ host: z.string().check(z.minLength(1)), port })),
        [],
        'More hosts and ports, such as those of a URL in a Secret, which the chart cannot read.',
        [{ host: 'redis.example.com', port: 6380 }],
      ),
    ),
  }),
});
