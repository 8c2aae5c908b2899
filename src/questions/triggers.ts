import { defaultPort, type ServerName, serverOf, servers } from '../base/backends.ts';
import { joinWithAnd } from '../base/text.ts';
import { withoutUrlPath } from '../base/url-credentials.ts';
import { hasFeature } from '../base/xerv-features.ts';
import type { Values } from '../values/schema/index.ts';
import type { Tree } from '../values/tree.ts';
import { kedaScaler } from './autoscalers.ts';
import { textQuestion } from './kinds.ts';
import { isGiven, knownFact, plainOption } from './options.ts';
import { parseHostAndPort, parseHttpUrl, splitList } from './parse.ts';
import { proposingHost, type UrlAddress } from './pasted-url.ts';
import {
  accept,
  onlyFor,
  type Purpose,
  type Question,
  type QuestionContext,
  type QuestionOption,
  reject,
} from './question.ts';

/** KEDA triggers by their names in answers; `queue` is the queue in Redis or NATS. */
const names = ['queue', 'pending', 'active', 'cpu', 'memory'] as const;
type Trigger = (typeof names)[number];

const triggerWords: Readonly<Record<string, string>> = {
  queue: 'queue length',
  pending: 'pending runs',
  active: 'active runs',
  cpu: 'CPU',
};

/** Their keys in keda.triggers. */
const triggerKeys: Readonly<Record<Exclude<Trigger, 'queue'>, keyof Values['keda']['triggers']>> = {
  pending: 'pendingTraces',
  active: 'activeTraces',
  cpu: 'cpu',
  memory: 'memory',
};

/** The chart's default: the Service of the chart prometheus-community/prometheus. */
const defaultPrometheus = 'http://prometheus-server.monitoring.svc.cluster.local';

const isKeda = kedaScaler.holds;
const usesQueue = ({ dispatch, keda: { triggers } }: Values) =>
  dispatch.backend === 'nats' ? triggers.natsJetstream.enabled : triggers.redisStreams.enabled;
const usesPrometheus = ({ keda: { triggers } }: Values) =>
  triggers.pendingTraces.enabled || triggers.activeTraces.enabled;
const queueTrigger = (backend: ServerName): Purpose => ({
  name: `KEDA's trigger on the ${servers[backend].product} queue`,
  holds: (values) => isKeda(values) && values.dispatch.backend === backend && usesQueue(values),
  needs: (values) => [
    values.dispatch.backend !== backend && `--backend ${backend}`,
    !values.keda.enabled && '--autoscaling keda',
    !usesQueue(values) && '--keda-triggers queue',
  ],
});
const redisTrigger = queueTrigger('redis');
const natsTrigger = queueTrigger('nats');
const hasConsumer = ({ keda }: Values) => keda.triggers.natsJetstream.consumer !== '';
const natsMonitoring: Purpose = {
  name: natsTrigger.name,
  holds: (values) => natsTrigger.holds(values) && hasConsumer(values),
  needs: (values) => [...natsTrigger.needs(values), !hasConsumer(values) && '--nats-consumer NAME'],
};

const triggers = (values: Tree): Tree => ({ keda: { triggers: values } });

/** KEDA's triggers and the addresses that they query. */
export const triggerQuestions: readonly Question[] = [
  textQuestion({
    id: 'keda-triggers',
    short: (answer) =>
      `by ${joinWithAnd(splitList(answer).map((name) => triggerWords[name] ?? name))}`,
    section: 'scaling',
    title: 'What should replicas scale on?',
    placeholder: 'NAME[,NAME]',
    isList: true,
    help: `what keda scales on: ${names.join(', ')}`,
    ...onlyFor(kedaScaler),
    options: triggerOptions,
    checkedBy: ['XV-404', 'XV-409', 'XV-410', 'XV-420', 'XV-605'],
    suggest: ({ values: { dispatch, image }, given }) => {
      if (isGiven(given, 'keda', 'triggers')) return undefined;
      if (dispatch.backend === 'memory' || !hasFeature('sharedQueue', image)) return 'cpu';
      // The default, `queue`, needs a durable consumer with NATS.
      return dispatch.backend === 'nats' ? 'pending,active' : undefined;
    },
    // KEDA has no fallback when it scales only on CPU and memory.
    excludes: (answer) =>
      splitList(answer).every((name) => name === 'cpu' || name === 'memory')
        ? ['keda', 'fallback', 'enabled']
        : undefined,
    read: (values) =>
      names
        .filter((name) =>
          name === 'queue' ? usesQueue(values) : isOn(values.keda.triggers, triggerKeys[name]),
        )
        .join(','),
    write: (answer) => {
      const given = splitList(answer);
      const wrong = given.find((one) => !names.some((name) => name === one));
      if (wrong !== undefined)
        return reject('keda cannot scale on that', `Any of: ${names.join(', ')}`);
      if (given.length === 0)
        return reject('keda needs something to scale on', `Any of: ${names.join(', ')}`);
      const queue = { enabled: given.includes('queue') };
      const keysOf = (isChosen: boolean) =>
        Object.entries(triggerKeys).flatMap(([name, key]) =>
          given.includes(name) === isChosen ? key : [],
        );
      const chosen = Object.fromEntries(keysOf(true).map((key) => [key, { enabled: true }]));
      return accept(
        triggers({ redisStreams: queue, natsJetstream: queue, ...chosen }),
        // These are off by default, so the values file needs no line for them.
        keysOf(false).map((key) => ['keda', 'triggers', key, 'enabled']),
      );
    },
  }),
  textQuestion({
    id: 'prometheus-address',
    short: (url) => `Prometheus at ${withoutUrlPath(url)}`,
    section: 'scaling',
    title: 'Which Prometheus should KEDA query?',
    placeholder: 'URL',
    help: 'Prometheus that keda queries for pending and active workflow runs',
    ...onlyFor({
      name: "KEDA's triggers on workflow runs",
      holds: (values) => isKeda(values) && usesPrometheus(values),
      needs: (values) => [
        ...(isKeda(values) ? [] : kedaScaler.needs(values)),
        !usesPrometheus(values) && '--keda-triggers pending,active',
      ],
    }),
    needs: ['prometheusOperator', 'knownServices'],
    options: ({ facts }) =>
      prometheusAddresses(facts).map((address) => plainOption(address, 'found in this cluster')),
    suggest: ({ values, facts }) => suggestPrometheus(readPrometheus(values), facts),
    read: readPrometheus,
    write: (answer) =>
      parseHttpUrl(answer, (serverAddress) =>
        triggers({ pendingTraces: { serverAddress }, activeTraces: { serverAddress } }),
      ),
  }),
  textQuestion({
    id: 'keda-redis-address',
    short: 'Redis at {}',
    section: 'scaling',
    title: 'At which address does KEDA reach Redis?',
    placeholder: 'HOST:PORT',
    help: 'Redis address for keda (default: that of the URL)',
    flagOnly: true,
    purpose: redisTrigger,
    when: (values) => redisTrigger.holds(values) && values.dispatch.redis.existingSecret !== '',
    needs: ['knownServices'],
    options: ({ facts }) =>
      (knownFact(facts, 'knownServices') ?? [])
        .filter(({ kind }) => kind === 'redis')
        .map(({ namespace, name, port }) =>
          plainOption(`${name}.${namespace}.svc:${port}`, 'found in this cluster'),
        ),
    read: ({ keda }) => keda.triggers.redisStreams.address,
    write: proposingHost(
      (answer) => parseHostAndPort(answer, (address) => triggers({ redisStreams: { address } })),
      ({ host, port }) => `${host}:${port ?? defaultPort('redis')}`,
    ),
  }),
  textQuestion({
    id: 'nats-consumer',
    short: 'consumer {}',
    section: 'scaling',
    title: 'Which durable consumer do the replicas share?',
    placeholder: 'NAME',
    help: 'JetStream consumer whose lag keda scales on; XERV 0.1.0 has no durable one',
    ...onlyFor(natsTrigger),
    ifEmpty: 'replicas that do not scale on the NATS queue',
    read: ({ keda }) => keda.triggers.natsJetstream.consumer,
    write: (answer) =>
      // NATS allows no spaces, dots, wildcards or path separators in names.
      /^[^\s.*>/\\]*$/.test(answer)
        ? accept(triggers({ natsJetstream: { consumer: answer } }))
        : reject('That is not a consumer name'),
  }),
  textQuestion({
    id: 'keda-nats-endpoint',
    short: 'monitoring at {}',
    section: 'scaling',
    title: 'At which address does KEDA reach NATS monitoring?',
    placeholder: 'HOST:PORT',
    help: 'NATS monitoring address for keda (default: port 8222 of the URL)',
    flagOnly: true,
    purpose: natsMonitoring,
    when: (values) => natsMonitoring.holds(values) && values.dispatch.nats.existingSecret !== '',
    needs: ['knownServices'],
    options: ({ facts }) =>
      (knownFact(facts, 'knownServices') ?? [])
        .filter(({ kind }) => kind === 'nats')
        .map(({ namespace, name }) =>
          plainOption(`${name}.${namespace}.svc:8222`, 'found in this cluster'),
        ),
    read: ({ keda }) => keda.triggers.natsJetstream.monitoringEndpoint,
    write: proposingHost(
      (answer) =>
        parseHostAndPort(answer, (monitoringEndpoint) =>
          triggers({ natsJetstream: { monitoringEndpoint } }),
        ),
      monitoringAddress,
    ),
  }),
];

/** NATS serves its monitoring over HTTP. Any other URL has the port for clients. */
function monitoringAddress({ scheme, host, port }: UrlAddress): string {
  if (!scheme.startsWith('http')) return `${host}:8222`;
  return `${host}:${port ?? (scheme === 'https' ? 443 : 80)}`;
}

function isOn(of: Values['keda']['triggers'], key: keyof Values['keda']['triggers']): boolean {
  const trigger = of[key];
  return 'enabled' in trigger && trigger.enabled;
}

function triggerOptions({ values }: QuestionContext): readonly QuestionOption[] {
  const server = serverOf(values.dispatch.backend);
  const caveat = hasFeature('sharedQueue', values.image) ? '' : '; this XERV reports none';
  return [
    ...(server
      ? [
          {
            value: 'queue',
            label: 'Queue',
            description: `queued work in ${servers[server].product}${caveat}`,
          },
          {
            value: 'queue,pending,active',
            label: 'Queue and workflow runs',
            description: `both${caveat}`,
          },
        ]
      : []),
    {
      value: 'pending,active',
      label: 'Workflow runs',
      description: `from Prometheus${caveat}`,
    },
    { value: 'cpu', label: 'CPU', description: 'CPU usage' },
    { value: 'cpu,memory', label: 'CPU and memory', description: 'usage of both' },
  ];
}

function readPrometheus({ keda: { triggers } }: Values): string {
  return (triggers.pendingTraces.enabled ? triggers.pendingTraces : triggers.activeTraces)
    .serverAddress;
}

/**
 * If the default address has no Prometheus behind it, suggest one that was found. Presets set the
 * default address explicitly, so it does not count as the user's choice.
 */
function suggestPrometheus(current: string, facts: QuestionContext['facts']): string | undefined {
  const found = prometheusAddresses(facts);
  const exists = found.some((address) =>
    address.startsWith('http://prometheus-server.monitoring.'),
  );
  return current === defaultPrometheus && !exists ? found[0] : undefined;
}

/** Those of the Prometheus Operator first, because they are certain. */
function prometheusAddresses(facts: QuestionContext['facts']): readonly string[] {
  const operated = knownFact(facts, 'prometheusOperator')?.prometheuses ?? [];
  const services = knownFact(facts, 'knownServices') ?? [];
  return [
    ...new Set([
      ...operated.map(({ address }) => address).filter(Boolean),
      ...services
        .filter(({ kind }) => kind === 'prometheus')
        .map(({ namespace, name, port }) => `http://${name}.${namespace}.svc:${port}`),
    ]),
  ];
}
