import * as z from 'zod/mini';
import { section, setting, value } from './documented.ts';
import { object, optionalName, optionalWhole, stringMap, textMatching, whole } from './formats.ts';

/** A number that KEDA expects as text; quotes are optional here. */
const threshold = z.union([
  textMatching(/^[0-9]+(\.[0-9]+)?$/, 'Write a number without a unit, such as 10 or 0.5.'),
  z.number().check(z.gte(0)),
]);

const authentication = (what: string, example: Record<string, string>) =>
  section(`Credentials of KEDA for ${what}. They do not appear in the ScaledObject.`, {
    existingSecret: value(
      optionalName,
      '',
      "Name of a Secret in the release's namespace; a TriggerAuthentication is created for it.",
    ),
    secretKeys: setting(
      value(
        z.record(z.string(), z.string().check(z.minLength(1))),
        {},
        "Keys of that Secret, by the parameter of KEDA's trigger that each one holds.",
        example,
      ),
    ),
    authenticationRef: value(
      z.strictObject({
        name: z.optional(z.string()),
        kind: z.optional(z.enum(['TriggerAuthentication', 'ClusterTriggerAuthentication'])),
      }),
      {},
      'Your own TriggerAuthentication or ClusterTriggerAuthentication, instead of the Secret.',
      { name: 'platform', kind: 'ClusterTriggerAuthentication' },
    ),
  });

const prometheusTrigger = (what: string, metric: string, fallback: string) =>
  section(`Prometheus trigger on ${what}.`, {
    enabled: value(z.boolean(), false, `Scale on ${what}.`),
    serverAddress: value(
      z.string(),
      'http://prometheus-server.monitoring.svc.cluster.local',
      'URL of Prometheus.',
    ),
    threshold: value(threshold, fallback, `Number of ${what} for each replica.`),
    activationThreshold: value(threshold, 0, 'Number above which XERV starts from zero replicas.'),
    query: value(
      z.string(),
      '',
      `PromQL that returns one number. Empty, or ${metric} alone: its sum over the pods of this release.`,
      `sum(${metric}{namespace="xerv"}) or vector(0)`,
    ),
  });

const resourceTrigger = (what: string) =>
  section(`Trigger on ${what} use.`, {
    enabled: value(z.boolean(), false, `Scale on ${what} use.`),
    threshold: value(threshold, '80', `Average ${what} use, in percent of the request.`),
  });

const metadata = value(
  stringMap,
  {},
  "More metadata for the trigger, in KEDA's format; overrides the chart's.",
);

const backendTriggers = {
  redisStreams: section('Trigger on the work in Redis Streams, with backend redis.', {
    enabled: value(z.boolean(), true, 'Scale on the stream.'),
    type: value(
      z.enum(['redis-streams', 'redis-cluster-streams', 'redis-sentinel-streams']),
      'redis-streams',
      'Kind of Redis.',
    ),
    address: value(
      z.string(),
      '',
      'Host and port as KEDA reaches them. Empty: from dispatch.redis.url. Needed if that URL is in a Secret.',
      'redis.data.svc.cluster.local:6379',
    ),
    stream: value(
      z.string().check(z.minLength(1)),
      'xerv:dispatch:traces',
      'Stream that XERV writes to.',
    ),
    lagCount: value(whole(1), 10, 'Waiting entries per replica. Needs Redis 7 or newer.'),
    activationLagCount: value(whole(0), 0, 'Entries above which XERV starts from zero replicas.'),
    metadata,
    authentication: authentication('Redis', { username: 'username', password: 'password' }),
  }),
  natsJetstream: section('Trigger on the work in NATS JetStream, with backend nats.', {
    enabled: value(z.boolean(), true, 'Scale on the stream. Needs a consumer.'),
    monitoringEndpoint: value(
      z.string(),
      '',
      'Host and port of the monitoring server of NATS. Empty: port 8222 on the host of dispatch.nats.url. Needed if that URL is in a Secret.',
      'nats.data.svc.cluster.local:8222',
    ),
    consumer: value(
      z.string(),
      '',
      'Durable consumer that the replicas share. Empty: no trigger, since XERV 0.1.0 names a new consumer at each start.',
    ),
    account: value(z.string().check(z.minLength(1)), '$G', 'NATS account.'),
    lagThreshold: value(whole(1), 10, 'Waiting messages per replica.'),
    activationLagThreshold: value(
      whole(0),
      0,
      'Messages above which XERV starts from zero replicas.',
    ),
    metadata,
    authentication: authentication('NATS', { natsServerMonitoringEndpoint: 'endpoint' }),
  }),
};

export const kedaSettings = {
  keda: section(
    'Lets KEDA add and remove pods as the load changes. Its ScaledObject then sets the number of replicas, instead of replicaCount. Not created for raft, whose members are fixed, or together with autoscaling.enabled.',
    {
      enabled: value(
        z.boolean(),
        false,
        'Create a ScaledObject. The upgrade that first turns it on may leave one replica until KEDA acts.',
      ),
      annotations: value(stringMap, {}, 'Annotations for the ScaledObject.', {
        'autoscaling.keda.sh/paused': 'true',
      }),
      minReplicaCount: value(
        whole(0),
        1,
        'The fewest pods that run, if keda.enabled is true. 0 needs a schedule (triggers.cron) or a trigger of your own (extraTriggers) to start XERV again, and a backend other than memory; otherwise one replica stays. At zero XERV 0.1.0 loses its deployed pipelines and queued work.',
      ),
      maxReplicaCount: value(
        whole(1),
        10,
        'The most pods that run, if keda.enabled is true. If it is below the minimum, the minimum is used for both.',
      ),
      idleReplicaCount: value(
        optionalWhole,
        '',
        'Replicas while no trigger is active. Must be below minReplicaCount, and KEDA accepts only 0. Empty: minReplicaCount.',
      ),
      cooldownPeriod: value(
        whole(0),
        300,
        'Seconds without an active trigger before scale-to-zero.',
      ),
      initialCooldownPeriod: value(
        whole(0),
        0,
        'Seconds after the ScaledObject is created before it may scale to zero.',
      ),
      pollingInterval: value(
        whole(1),
        30,
        'Seconds between checks of the triggers. Used only for scale-to-zero and useCachedMetrics.',
      ),
      fallback: section(
        'What happens while the triggers cannot be read. Omitted where KEDA cannot use it (triggers on CPU and memory only).',
        {
          enabled: value(z.boolean(), true, 'Fall back to a fixed number of replicas.'),
          replicas: value(
            whole(0),
            1,
            'Number of replicas to fall back to; at most maxReplicaCount.',
          ),
          failureThreshold: value(whole(0), 3, 'Failed checks before KEDA falls back.'),
          behavior: value(
            z.enum([
              'static',
              'currentReplicas',
              'currentReplicasIfHigher',
              'currentReplicasIfLower',
            ]),
            'static',
            'static: use fallback.replicas. The others keep the current number (KEDA 2.17 and newer).',
          ),
        },
      ),
      prometheus: section('Settings for both Prometheus triggers.', {
        authModes: value(
          textMatching(
            /^((apiKey|basic|bearer|custom|oauth|tls)(,|$))*$/,
            'Write apiKey, basic, bearer, custom, oauth or tls. Separate several with commas and no spaces.',
          ),
          '',
          'How KEDA authenticates: bearer, basic, tls, custom, or several, separated by commas. Empty: not at all.',
        ),
        metadata,
        authentication: authentication('Prometheus', { bearerToken: 'token' }),
      }),
      triggers: section('What KEDA measures to choose the number of pods.', {
        pendingTraces: prometheusTrigger(
          'pending workflow runs',
          'xerv_dispatch_queue_depth',
          '50',
        ),
        activeTraces: prometheusTrigger('active workflow runs', 'xerv_active_traces', '100'),
        ...backendTriggers,
        cpu: resourceTrigger('CPU'),
        memory: resourceTrigger('memory'),
        cron: value(
          z.array(
            z.strictObject({
              timezone: z.string().check(z.minLength(1)),
              start: z.string().check(z.minLength(1)),
              end: z.string().check(z.minLength(1)),
              desiredReplicas: whole(1),
            }),
          ),
          [],
          'Windows in which XERV runs, each with its number of replicas. Outside them, minReplicaCount and the other triggers decide.',
          [
            {
              timezone: 'Europe/Berlin',
              start: '0 8 * * 1-5',
              end: '0 18 * * 1-5',
              desiredReplicas: 3,
            },
          ],
        ),
      }),
      extraTriggers: value(
        z.array(
          z.looseObject({
            type: z.string().check(z.minLength(1)),
            metadata: z.optional(stringMap),
          }),
        ),
        [],
        'More KEDA triggers.',
        [
          {
            type: 'kafka',
            metadata: {
              bootstrapServers: 'kafka.data.svc:9092',
              consumerGroup: 'xerv',
              topic: 'work',
              lagThreshold: '50',
            },
          },
        ],
      ),
      advanced: value(
        object,
        {},
        'The field advanced of the ScaledObject. It holds the behavior and name of its HorizontalPodAutoscaler, and scaling modifiers.',
        {
          horizontalPodAutoscalerConfig: {
            behavior: { scaleDown: { stabilizationWindowSeconds: 300 } },
          },
        },
      ),
    },
  ),
};
