import { findUserInfo, withoutUrlPath } from '../../base/url-credentials.ts';
import { referencePattern } from '../../base/variable-references.ts';
import { describeMissing, hasFeature } from '../../base/xerv-features.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { knownServices } from '../../facts/reads/known-services.ts';
import { services } from '../../facts/reads/services.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { isInCluster, judgeService, withFound } from '../network/service-address.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import { managedVariables, withScheme } from '../shared/managed-environment.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';

const tracingOf = ({ values }: Pick<CheckInput, 'values'>) => values.monitoring.tracing;
const tracingIsOn = (input: Pick<CheckInput, 'values'>) => tracingOf(input).enabled;
const endpointPath = ['monitoring', 'tracing', 'endpoint'] as const;

/** Changes are printed, so do not offer one that may contain a password. */
const useEndpoint = (value: string, text: string): Remedy =>
  /[@?]/.test(value) ? { text } : { text, changes: [{ path: endpointPath, value }] };

const tracingOff: Remedy = {
  ...orElse('turn tracing off.'),
  changes: [{ path: ['monitoring', 'tracing', 'enabled'], value: false }],
};

/** OpenTelemetry traces and environment variables. */
export const telemetryChecks: readonly Check[] = [
  {
    id: 'XV-611',
    category: 'observability',
    title: 'Traces are sent to a collector',
    why: 'XERV’s exporter speaks OTLP over gRPC, usually to port 4317. On 4318 collectors speak HTTP, and without an address nothing is sent.',
    fix: 'Name the collector’s gRPC port with --tracing-endpoint, such as http://tempo:4317.',
    reads: 'monitoring.tracing.endpoint',
    applies: tracingIsOn,
    run: (input) => judgeEndpoint(tracingOf(input).endpoint),
  },
  {
    id: 'XV-612',
    category: 'observability',
    title: 'The collector exists',
    why: 'Traces that cannot be delivered are silently dropped. In a pod, localhost leads to a collector only if one runs as a sidecar.',
    fix: 'Name the Service of your collector with --tracing-endpoint, or turn tracing off.',
    reads: 'monitoring.tracing.endpoint; the Service of that name, its ports and endpoints',
    applies: (input) => tracingIsOn(input) && isInCluster(tracingOf(input).endpoint, input),
    run: async (input, cluster) =>
      judgeService(input, await cluster.fact(services), {
        address: tracingOf(input).endpoint,
        setting: endpointPath.join('.'),
        who: 'The collector',
        defaultPort: 4317,
        remedies: [await nameCollector(cluster), tracingOff],
      }),
  },
  {
    id: 'XV-613',
    category: 'observability',
    title: 'XERV sends traces',
    why: 'XERV 0.1.0 ignores the settings for OpenTelemetry, even if it is built with otel: the collector stays empty.',
    fix: 'Turn tracing off, or leave it on until XERV sends traces.',
    reads: 'monitoring.tracing.enabled, image.tag',
    applies: tracingIsOn,
    run: ({ values: { image } }) =>
      hasFeature('tracing', image)
        ? pass('It does.')
        : warn(describeMissing('tracing', image), {
            evidence: ['monitoring.tracing.enabled: true'],
            remedies: [
              {
                text: 'Turn tracing off, or leave it on for a later XERV.',
                changes: [{ path: ['monitoring', 'tracing', 'enabled'], value: false }],
              },
            ],
          }),
  },
  {
    id: 'XV-614',
    category: 'observability',
    title: 'extraEnv does not contradict other values',
    why: 'A variable in extraEnv overrides the one that the chart sets. The value meant for it then has no effect, and whatever the chart derives from that value no longer matches.',
    fix: 'Remove the variable from extraEnv, and set the chart’s value for it.',
    reads: 'extraEnv, compared with the variables that the chart sets',
    applies: ({ values }) => values.extraEnv.length > 0,
    run: ({ values }) => judgeEnvironment(values),
  },
];

async function nameCollector(cluster: ClusterReader): Promise<Remedy> {
  const found = ((await cluster.hint(knownServices)) ?? [])
    .filter(({ kind }) => kind === 'otlp')
    .map(({ name, namespace, port }) => `http://${name}.${namespace}.svc:${port}`);
  return {
    text: withFound('Set monitoring.tracing.endpoint to the Service of your collector.', found),
  };
}

function judgeEndpoint(endpoint: string): CheckResult {
  const evidence = [`${endpointPath.join('.')}: ${withoutCredentials(endpoint)}`];
  if (endpoint === '')
    return fail('Tracing is on, but no collector is named.', {
      evidence: ['monitoring.tracing.endpoint: empty'],
      remedies: [
        { text: 'Set monitoring.tracing.endpoint to your collector, such as http://tempo:4317.' },
        tracingOff,
      ],
    });

  const scheme = /^([a-z][\w+.-]*):\/\//i.exec(endpoint)?.[1]?.toLowerCase();
  if (scheme !== undefined && scheme !== 'http' && scheme !== 'https')
    return warn(`The exporter supports http:// and https://, not ${scheme}://.`, {
      evidence,
      remedies: [
        useEndpoint(
          endpoint.replace(/^[^:]*/, scheme === 'grpcs' ? 'https' : 'http'),
          'Use a scheme that the exporter supports. The protocol is still gRPC.',
        ),
      ],
    });

  if (/:4318(\/|$)/.test(endpoint))
    return warn('Port 4318 is usually OTLP over HTTP; XERV sends gRPC, usually to port 4317.', {
      evidence,
      remedies: [useEndpoint(endpoint.replace(/:4318(\/.*)?$/, ':4317'), 'Use the port for gRPC.')],
    });
  return pass(
    scheme === undefined
      ? `The chart writes it as ${withoutCredentials(withScheme(endpoint))}.`
      : `Traces go to ${withoutCredentials(endpoint)}.`,
  );
}

const withoutCredentials = (endpoint: string) =>
  withoutUrlPath(
    findUserInfo(endpoint).reduceRight(
      (text, { start, end }) => `${text.slice(0, start)}…${text.slice(end)}`,
      endpoint,
    ),
  );

function judgeEnvironment(values: CheckInput['values']): CheckResult {
  const managed = new Map(managedVariables(values).map((one) => [one.name, one]));
  const taken = values.extraEnv.flatMap((entry) => {
    const ours = managed.get(entry.name);
    const same =
      ours?.value !== undefined && !entry.valueFrom && String(entry.value) === ours.value;
    if (!ours || same) return [];
    // Nothing would fill in a reference that moves from here into the backend's URL.
    const hasReference = new RegExp(referencePattern).test(String(entry.value));
    return { ...ours, secretSetting: hasReference ? ours.secretSetting : undefined };
  });
  if (taken.length === 0) return pass('extraEnv overrides nothing that other values set.');

  const settings = taken.flatMap(({ setting, secretSetting }) => secretSetting || setting || []);
  const instead = settings.length > 0 ? `, and set ${settings.join(', ')} instead` : '';
  const content = taken.some(({ secretSetting }) => secretSetting)
    ? ' That Secret must hold the whole URL, without variables.'
    : '';
  const names = [...new Set(taken.map(({ name }) => name))].join(', ');
  return warn(`extraEnv overrides the chart’s ${names}.`, {
    evidence: taken.map(({ name, setting }) =>
      setting === ''
        ? `${name}: set by the chart, not to be changed`
        : `${name}: ${setting} has no effect`,
    ),
    remedies: [{ text: `Remove it from extraEnv${instead}.${content}` }],
  });
}
