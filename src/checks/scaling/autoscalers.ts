import { isInRange } from '../../base/versions.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { keda } from '../../facts/reads/keda.ts';
import { prometheusOperator } from '../../facts/reads/prometheus-operator.ts';
import { services } from '../../facts/reads/services.ts';
import { awaitAll, type ValueOf } from '../../facts/reads.ts';
import { cmd, inTurn } from '../../shell/command.ts';
import { scalerOf } from '../../values/scale.ts';
import { getNode } from '../../values/tree.ts';
import { isInCluster, judgeService } from '../network/service-address.ts';
import { ownMetrics } from '../observability/collected-metrics.ts';
import { describeAbsent, fail, orElse, pass, unknown, warn } from '../results.ts';
import { describeDown, describeUpgrade, inSetupOf, restore } from '../shared/add-ons.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { findMetricsApi, type MetricsApi, usesExternalMetrics } from './find-metrics-api.ts';
import { givesOneNumber } from './promql.ts';

const isKeda = ({ values }: CheckInput) => scalerOf(values) === 'keda';

const installKeda: Remedy = {
  text: 'Install KEDA.',
  command: inTurn(
    cmd`helm repo add kedacore https://kedacore.github.io/charts`,
    cmd`helm install keda kedacore/keda -n keda --create-namespace`,
  ),
};
const kedaOff: Remedy = {
  ...orElse('turn KEDA off.'),
  changes: [{ path: ['keda', 'enabled'], value: false }],
};

/** Whether the live release has a HorizontalPodAutoscaler of the chart. */
const hadHpa = ({ live }: CheckInput) =>
  getNode(live, ['autoscaling', 'enabled']) === true &&
  getNode(live, ['dispatch', 'backend']) !== 'raft';

/** The first KEDA that knows the annotation `validations.keda.sh/hpa-ownership`. */
const takesOverSince = '2.14';

/** KEDA, and what it needs. */
export const autoscalerChecks: readonly Check[] = [
  {
    id: 'XV-405',
    category: 'scaling',
    title: 'KEDA is installed',
    why: 'ScaledObject is a KEDA kind. Without its CRD, the cluster refuses it and the install stops.',
    fix: 'Install KEDA, or use --autoscaling hpa or none.',
    reads: 'keda.enabled; the CRDs of keda.sh',
    applies: isKeda,
    run: async (_, cluster) => {
      const { served } = await cluster.read(keda);
      if (served) return pass('Its CRDs are installed.');
      return fail(describeAbsent('KEDA'), {
        evidence: ['keda.enabled: true', 'CRDs of keda.sh: none'],
        addOn: 'KEDA',
        remedies: [installKeda, kedaOff],
      });
    },
  },
  {
    id: 'XV-406',
    category: 'scaling',
    title: 'KEDA is running',
    why: 'Without its operator a ScaledObject does nothing: no autoscaler is created, and the number of replicas never changes.',
    fix: 'Start KEDA’s operator with the tool that installed KEDA, or find out why its pods are not ready.',
    reads: 'Deployments labelled as KEDA’s, and how many of their pods are ready',
    applies: isKeda,
    run: async (_, cluster) => {
      const { served, controllers } = await cluster.read(keda);
      // XV-405 reports it.
      if (!served) return [];
      const operator = controllers.find(({ name }) => name === 'keda-operator');
      if (!operator)
        return judgeMissingOperator(await findMetricsApi('external.metrics.k8s.io', cluster));
      const down = controllers.filter(({ ready }) => ready === 0);
      if (down.length === 0) return pass(`KEDA ${operator.version} is ready.`);
      return warn(
        `${down.map(({ name }) => name).join(' and ')} of KEDA is not ready.`,
        describeDown(down),
      );
    },
  },
  {
    id: 'XV-424',
    category: 'scaling',
    title: 'KEDA can take over from the HorizontalPodAutoscaler',
    why: `KEDA refuses a workload that another autoscaler controls. Only KEDA ${takesOverSince} and newer can be told to take it over; with an older one the upgrade stops in the middle.`,
    fix: 'Upgrade KEDA, or upgrade twice: first without an autoscaler, then with KEDA.',
    reads: 'autoscaling.enabled in the live release; keda.enabled; the version of KEDA',
    applies: (input) => isKeda(input) && hadHpa(input),
    run: async (_, cluster) => {
      const { served, controllers } = await cluster.read(keda);
      // XV-405 reports it.
      if (!served) return [];
      const { version = '' } = controllers.find(({ name }) => name === 'keda-operator') ?? {};
      const isNewEnough = isInRange(version, `>=${takesOverSince}`);
      if (isNewEnough) return pass(`KEDA ${version} can.`);
      const remedies = [
        { text: `Upgrade ${describeUpgrade('KEDA', takesOverSince)}` },
        keepHpa,
        orElse('upgrade twice: first without an autoscaler, then with KEDA.'),
      ];
      if (isNewEnough === undefined)
        return unknown('Could not see which version of KEDA is installed.', { remedies });
      return fail(`KEDA ${version} cannot take over from the HorizontalPodAutoscaler.`, {
        evidence: [`Deployment keda-operator: version ${version}`],
        addOn: `KEDA ${takesOverSince} or newer`,
        remedies,
      });
    },
  },
  {
    id: 'XV-409',
    category: 'scaling',
    title: 'KEDA serves external metrics',
    why: 'The autoscaler that KEDA creates reads external metrics, which a single server provides for the whole cluster. If that is another one, it knows nothing of KEDA’s triggers, and nothing scales beyond one replica.',
    fix: 'Install KEDA’s metrics server as the only server of external.metrics.k8s.io, or use --autoscaling hpa.',
    reads: 'the APIService of external.metrics.k8s.io and its Service',
    applies: (input) => isKeda(input) && usesExternalMetrics(input),
    run: async (_, cluster) => {
      const [{ served, controllers }, api] = await awaitAll([
        cluster.read(keda),
        findMetricsApi('external.metrics.k8s.io', cluster),
      ]);
      if (!served) return [];
      if (api.state === 'unseen')
        return unknown('Could not see who serves external.metrics.k8s.io.');

      // Without metrics-server, XV-410 would refuse the HorizontalPodAutoscaler.
      const usage = await findMetricsApi('metrics.k8s.io', cluster);
      const instead = usage.state === 'absent' ? kedaOff : useHpa;
      if (api.state === 'absent')
        return fail('Nothing serves external.metrics.k8s.io: KEDA’s metrics server is missing.', {
          evidence: ['APIService for external.metrics.k8s.io: none'],
          addOn: 'KEDA',
          remedies: [{ text: `Turn on KEDA’s metrics server ${inSetupOf('KEDA')}.` }, instead],
        });

      const [space = '', name = ''] = api.service.split('/');
      const isOwn = /keda/.test(name) || controllers.some((one) => one.namespace === space);
      const evidence = [`APIService ${api.name}: Service ${api.service}`];
      if (!isOwn)
        return fail(`${api.service} serves external.metrics.k8s.io, not KEDA.`, {
          evidence,
          remedies: [
            {
              text: 'Ask a cluster admin whether KEDA may serve external.metrics.k8s.io instead. Autoscalers that read the other server would stop.',
              command: cmd`kubectl get apiservice ${api.name} -o yaml`,
            },
            instead,
          ],
        });

      if (api.available) return pass(`${api.service} answers.`, { evidence });
      return warn(`${api.service} does not serve external metrics right now.`, {
        evidence: [...evidence, ...(api.reason ? [api.reason] : [])],
        remedies: [{ text: 'See why:', command: cmd`kubectl describe apiservice ${api.name}` }],
      });
    },
  },
  {
    id: 'XV-413',
    category: 'scaling',
    title: 'The Prometheus that KEDA queries exists',
    why: 'A trigger whose Prometheus does not answer never scales; after some failures KEDA falls back to keda.fallback.replicas.',
    fix: 'Name your Prometheus with --prometheus-address, or scale without it: --keda-triggers cpu.',
    reads: 'keda.triggers.*.serverAddress; the Service of that name; the Prometheus objects',
    applies: (input) => isKeda(input) && prometheusAddresses(input).length > 0,
    run: async (input, cluster) => {
      const [found, operator] = await Promise.all([
        cluster.fact(services),
        cluster.hint(prometheusOperator),
      ]);
      return prometheusAddresses(input).map(({ address, keys }) =>
        judgeService(input, found, {
          address,
          setting: keys.map((key) => `keda.triggers.${key}.serverAddress`).join(', '),
          who: 'The Prometheus that KEDA queries',
          defaultPort: address.startsWith('https:') ? 443 : 80,
          remedies: prometheusRemedies(operator, keys),
        }),
      );
    },
  },
  {
    id: 'XV-414',
    category: 'scaling',
    title: 'Each KEDA query returns one number',
    why: 'KEDA expects a single number from Prometheus. A query that returns one per pod fails as soon as there are two pods, and the trigger stops.',
    fix: 'Wrap the query in sum().',
    reads: 'keda.triggers.*.query, and the queries among keda.extraTriggers',
    applies: (input) => isKeda(input) && ownQueries(input.values).length > 0,
    run: ({ values }) => {
      const many = ownQueries(values).filter(({ query }) => !givesOneNumber(query));
      if (many.length === 0) return pass('Each appears to return one number.');
      return many.map(({ path, setting, query }) =>
        warn(`${setting} may return a number per pod; KEDA expects one.`, {
          evidence: [`${setting}: ${query}`],
          remedies: [
            path
              ? { text: 'Take the sum.', changes: [{ path, value: `sum(${query})` }] }
              : { text: `Take the sum: sum(${query})` },
          ],
        }),
      );
    },
  },
];

/** Replaces KEDA with a HorizontalPodAutoscaler. */
const useHpa: Remedy = {
  ...orElse('let Kubernetes scale on CPU usage.'),
  changes: [
    { path: ['keda', 'enabled'], value: false },
    { path: ['autoscaling', 'enabled'], value: true },
  ],
};

const keepHpa: Remedy = { ...useHpa, ...orElse('keep the HorizontalPodAutoscaler.') };

/** The operator may have other labels. If its metrics API works, it probably runs. */
function judgeMissingOperator(api: MetricsApi): CheckResult {
  const evidence = ['Deployments with label app.kubernetes.io/name: keda-operator: none'];
  const details = { evidence, addOn: 'KEDA', remedies: [restore('KEDA'), kedaOff] };
  return api.state === 'served' && api.available
    ? warn(`No KEDA operator was found, but ${api.service} serves external metrics.`, details)
    : fail('The KEDA operator is not running (only its CRDs are installed).', details);
}

/** The Prometheus addresses in this cluster, without duplicates. */
function prometheusAddresses(input: CheckInput) {
  const { triggers } = input.values.keda;
  const enabled = ownMetrics.filter((key) => triggers[key].enabled);
  return [...new Set(enabled.map((key) => triggers[key].serverAddress))]
    .filter((address) => isInCluster(address, input))
    .map((address) => ({
      address,
      keys: enabled.filter((key) => triggers[key].serverAddress === address),
    }));
}

function prometheusRemedies(
  operator: ValueOf<typeof prometheusOperator> | undefined,
  keys: readonly string[],
): Remedy[] {
  const known = operator?.prometheuses.find(({ address }) => address !== '');
  if (!known) return [{ text: 'Set keda.triggers.*.serverAddress to the URL of your Prometheus.' }];
  return [
    {
      text: `Query Prometheus ${known.namespace}/${known.name}.`,
      changes: keys.map((key) => ({
        path: ['keda', 'triggers', key, 'serverAddress'],
        value: known.address,
      })),
    },
  ];
}

/** Queries that the user wrote. A plain metric name is left out: the chart sums it. */
function ownQueries({ keda }: CheckInput['values']) {
  const named = ownMetrics
    .filter((key) => keda.triggers[key].enabled)
    .map((key) => ({
      query: keda.triggers[key].query,
      setting: `keda.triggers.${key}.query`,
      path: ['keda', 'triggers', key, 'query'] as const,
    }));
  const extra = keda.extraTriggers.flatMap(({ type, metadata }, index) =>
    type === 'prometheus'
      ? [
          {
            query: String(metadata?.query ?? ''),
            setting: `keda.extraTriggers[${index}].metadata.query`,
            path: undefined,
          },
        ]
      : [],
  );
  return [...named.filter(({ query }) => !/^xerv_[a-z0-9_]+$/.test(query)), ...extra].filter(
    ({ query }) => query !== '',
  );
}
