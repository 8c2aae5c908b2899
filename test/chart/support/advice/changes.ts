import type { Tree } from '../../../../src/values/tree.ts';
import type { CheckSituation, KnownFacts } from '../../../support/check-input.ts';
import { quota } from '../../../support/limit-situations.ts';
import { allNodes, makeNode } from '../../../support/workloads.ts';
import { situations } from '../recorded-situations.ts';
import {
  budget,
  hpa,
  ingress,
  istio,
  keda,
  prometheusTrigger,
  raft,
  redis,
  tracing,
  vpa,
} from '../situations/some-values.ts';

/** Values that a check objects to, and the cluster where it does. */
export interface Change extends Pick<CheckSituation, 'answers' | 'target'> {
  /** They replace the recorded ones. */
  readonly facts?: KnownFacts & Readonly<Record<string, unknown>>;
  readonly what: string;
  /** Name of the recording; `bare` by default. */
  readonly on?: string;
  readonly values: Tree;
  /** The running release, if the objection needs one. */
  readonly live?: Tree | undefined;
}

const recorded = situations.flatMap(({ what, on, values, says, live }): Change[] => {
  const objects = Object.values(says).some(
    (said) => said?.includes('fail') || said?.includes('warn'),
  );
  return values && objects && !live ? [{ what, on, values }] : [];
});

const oldKeda = (version: string): KnownFacts => ({
  keda: {
    served: true,
    controllers: [
      { namespace: 'keda', name: 'keda-operator', image: '', version, wanted: 1, ready: 1 },
    ],
  },
});
const everyPod = { name: 'team', release: '', selector: { matchLabels: {}, matchExpressions: [] } };
const digest = (digit: string) => `sha256:${digit.repeat(64)}`;
const byName = {
  labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'xerv' } },
  topologyKey: 'kubernetes.io/hostname',
};
const istiod = {
  namespace: 'istio-system',
  name: 'istiod',
  image: '',
  version: '1.30.4',
  wanted: 1,
  ready: 1,
};
const closedMesh: KnownFacts = {
  istio: {
    served: true,
    revisions: [
      {
        revision: 'default',
        controller: istiod,
        outboundPolicy: 'REGISTRY_ONLY',
        prometheusMerge: true,
        trustDomain: 'cluster.local',
      },
    ],
    tags: {},
    injectsNamespace: '',
    peers: { mode: 'PERMISSIVE', source: '' },
    ambient: false,
    cni: false,
  },
};

const further: readonly Change[] = [
  {
    what: 'three replicas in memory',
    values: { dispatch: { backend: 'memory' }, replicaCount: 3 },
  },
  {
    what: 'memory scaled to zero',
    on: 'add-ons',
    values: {
      dispatch: { backend: 'memory' },
      keda: { enabled: true, minReplicaCount: 0, triggers: prometheusTrigger },
    },
  },
  {
    what: 'a NetworkPolicy that closes the port of Redis',
    values: {
      dispatch: { backend: 'redis', redis: { existingSecret: 'queue' } },
      networkPolicy: { enabled: true, backendServers: { cidrs: ['10.0.0.0/8'] } },
    },
    answers: {
      '/secrets/queue': {
        metadata: { name: 'queue' },
        data: { url: btoa('redis://10.0.0.9:14820') },
      },
    },
  },
  { what: 'two members', values: raft({ replicaCount: 2 }) },
  { what: 'no members', values: raft({ replicaCount: 0 }), live: raft() },
  { what: 'a missing class', values: raft({ replicaCount: 5, storage: { class: 'gold' } }) },
  { what: 'no default class', on: 'no-default-class', values: raft({ replicaCount: 5 }) },
  { what: 'two default classes', on: 'two-default-classes', values: raft() },
  { what: 'read-only volumes', values: raft({ storage: { accessMode: 'ReadOnlyMany' } }) },
  {
    what: 'a volume for three',
    values: redis({ replicaCount: 3, persistence: { enabled: true } }),
  },
  {
    what: 'a rolling update with a volume',
    values: redis({
      replicaCount: 1,
      persistence: { enabled: true },
      updateStrategy: { type: 'RollingUpdate' },
    }),
  },
  { what: 'many workflow runs', values: raft({ executor: { maxConcurrentTraces: 1000 } }) },
  {
    what: 'volumes that cannot grow',
    values: raft({ storage: { class: 'fixed', size: '20Gi' } }),
    live: raft({ storage: { class: 'fixed' } }),
  },
  {
    what: 'five members in a quota',
    values: raft({ replicaCount: 5 }),
    live: raft(),
    facts: { quotas: [quota({ 'requests.storage': '35Gi' })] },
  },
  { what: 'a size without a unit', values: raft({ storage: { size: '5' } }) },
  { what: 'smaller volumes', values: raft({ storage: { size: '2Gi' } }), live: raft() },
  { what: 'an external autoscaler that is missing', values: redis({ externalAutoscaler: true }) },
  { what: 'an autoscaler for raft', values: raft({ autoscaling: { enabled: true } }) },
  {
    what: 'a late scrape',
    on: 'add-ons',
    values: { metrics: { serviceMonitor: { enabled: true, interval: '5s' } } },
  },
  {
    what: 'two monitors',
    on: 'add-ons',
    values: { metrics: { serviceMonitor: { enabled: true }, podMonitor: { enabled: true } } },
  },
  { what: 'no Prometheus Operator', values: { metrics: { serviceMonitor: { enabled: true } } } },
  {
    what: 'a collector that is not there',
    on: 'add-ons',
    values: tracing('http://nobody.monitoring:4317'),
  },
  {
    what: 'another domain in a mesh',
    on: 'add-ons',
    values: istio({ virtualService: { enabled: true }, destinationRule: { enabled: true } }),
    facts: { domains: ['corp.example'] },
  },
  {
    what: 'a short API key',
    values: { auth: { enabled: true, existingSecret: 'short', existingSecretKey: 'key' } },
    answers: { '/secrets/short': { metadata: { name: 'short' }, data: { key: btoa('abc') } } },
  },
  {
    what: 'data of a removed release',
    values: raft(),
    facts: { leftData: [{ release: 'old', claim: 'data-old-0' }] },
  },
  {
    what: 'KEDA without its operator',
    on: 'kinds-only',
    values: keda({ triggers: prometheusTrigger }),
  },
  {
    what: 'a Prometheus that is not there',
    on: 'add-ons-broken',
    values: keda({ triggers: prometheusTrigger }),
  },
  {
    what: 'an old KEDA after an autoscaler',
    on: 'add-ons',
    values: keda({}),
    live: hpa(),
    facts: oldKeda('2.10.0'),
  },
  { what: 'KEDA 2.16 on Redis', on: 'add-ons', values: keda({}), facts: oldKeda('2.16.1') },
  {
    what: 'a URL as KEDA’s address of Redis',
    on: 'add-ons',
    values: keda({ triggers: { redisStreams: { address: 'redis://redis.example.com' } } }),
  },
  {
    what: 'a mesh that lets nothing out',
    on: 'add-ons',
    values: istio(
      { serviceEntry: { enabled: false } },
      { dispatch: { backend: 'redis', redis: { url: 'redis://a.example.com:6379' } } },
    ),
    facts: closedMesh,
  },
  {
    what: 'a policy that denies all',
    values: {},
    facts: { networkPolicies: [{ ...everyPod, ingress: 'none', egress: 'none' }] },
  },
  {
    what: 'a node port that is taken',
    values: { service: { type: 'NodePort', nodePort: 30080 } },
    answers: {
      '/api/v1/services': {
        metadata: {},
        items: [
          {
            metadata: { name: 'other', namespace: 'other' },
            spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] },
          },
        ],
      },
    },
  },
  {
    what: 'a node port outside the usual range',
    values: { service: { type: 'NodePort', nodePort: 8443 } },
    answers: { '/api/v1/services': { metadata: {}, items: [] } },
  },
  { what: 'pods with IPv6', values: {}, facts: { clusterAddress: 'fd00::1' } },
  {
    what: 'anti-affinity to every XERV',
    values: {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byName] } },
    },
  },
  {
    what: 'anti-affinity that selects no pod',
    live: raft(),
    values: raft({
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            { ...byName, labelSelector: { matchLabels: { app: 'xerv' } } },
          ],
        },
      },
    }),
  },
  {
    what: 'a Windows node',
    values: {},
    facts: {
      nodes: allNodes(
        makeNode('linux'),
        makeNode('windows', { labels: { 'kubernetes.io/os': 'windows' } }),
      ),
    },
  },
  { what: 'two digests', values: { image: { tag: `0.1.0@${digest('a')}`, digest: digest('b') } } },
  { what: 'a second budget', values: raft(budget({})), facts: { disruptionBudgets: [everyPod] } },
  {
    what: 'a fourth member in a quota',
    values: raft({ replicaCount: 4 }),
    live: raft(),
    facts: { quotas: [quota({ pods: '4' })] },
  },
  { what: 'an Ingress without a controller', values: ingress() },
  { what: 'a budget without a quorum', values: raft(budget({ minAvailable: 1 })) },
  {
    what: 'a budget that stops drains',
    values: redis({ replicaCount: 2, ...budget({ minAvailable: 2 }) }),
  },
  {
    what: 'a low port',
    values: {
      server: { apiPort: 80 },
      podSecurityContext: {
        sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '1024' }],
      },
    },
  },
  {
    what: 'a volume made by hand',
    values: { persistence: { enabled: true } },
    facts: { storageClasses: [] },
    answers: {
      '/api/v1/persistentvolumes': {
        metadata: {},
        items: [
          {
            metadata: { name: 'disk' },
            spec: {
              storageClassName: 'manual',
              accessModes: ['ReadWriteOnce'],
              capacity: { storage: '100Gi' },
            },
          },
        ],
      },
    },
  },
  {
    what: 'a load balancer on EKS',
    values: {
      ...raft(),
      replicaCount: 3,
      auth: { enabled: true },
      service: { type: 'LoadBalancer' },
    },
    facts: { server: { gitVersion: 'v1.34.3-eks-1', minor: 34, distribution: 'eks' } },
  },
  {
    what: 'a NetworkPolicy that guesses the wrong ingress controller',
    on: 'add-ons',
    values: { ...ingress({ className: '' }), networkPolicy: { enabled: true } },
    facts: { namespaces: { xerv: {}, monitoring: {}, traefik: {} } },
  },
  {
    what: 'a NetworkPolicy in EKS Auto Mode',
    values: { networkPolicy: { enabled: true } },
    facts: {
      nodes: allNodes(makeNode('a', { labels: { 'eks.amazonaws.com/compute-type': 'auto' } })),
      clusterAddress: '10.100.0.1',
    },
  },
  {
    what: 'a large maximum',
    on: 'add-ons',
    values: vpa({
      updateMode: 'Recreate',
      containerPolicies: [{ containerName: '*', maxAllowed: { cpu: '64', memory: '512Gi' } }],
    }),
  },
  {
    what: 'an autoscaler in a quota',
    on: 'add-ons',
    values: hpa(),
    facts: { quotas: [quota({ pods: '4' })] },
  },
  {
    what: 'a folder that Grafana’s sidecar ignores',
    on: 'add-ons',
    values: { monitoring: { dashboards: { enabled: true, folder: 'XERV' } } },
  },
];

/** At least one for each check that offers a change of the values. */
export const changes: readonly Change[] = [...recorded, ...further];
