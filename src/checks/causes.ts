import { emptyClaimsSubject } from './shared/empty-claims.ts';
import { podResources } from './shared/unit-slips.ts';
import type { CheckId, Finding } from './types.ts';

/** The checks that this file mentions, named after what they look at. */
const checks = {
  dryRun: 'XV-102',
  podSecurity: 'XV-103',
  objectQuota: 'XV-104',
  webhooks: 'XV-107',
  references: 'XV-202',
  sharedQueue: 'XV-210',
  storageClass: 'XV-301',
  volumeGrowth: 'XV-307',
  volumeQuota: 'XV-309',
  units: 'XV-310',
  keda: 'XV-405',
  verticalAutoscaler: 'XV-415',
  istio: 'XV-501',
  linkerd: 'XV-520',
  trafficSplit: 'XV-523',
  meshPodSecurity: 'XV-541',
  prometheusOperator: 'XV-601',
  metricsCollection: 'XV-605',
  metricsEndpoint: 'XV-606',
  metricsSeries: 'XV-607',
  traceExport: 'XV-613',
  ingressCertificate: 'XV-703',
  gateway: 'XV-704',
  clientAddresses: 'XV-705',
  keyInTransit: 'XV-719',
  podQuota: 'XV-802',
  limitRanges: 'XV-803',
  releaseRecord: 'XV-901',
  foreignObjects: 'XV-902',
  immutableFields: 'XV-903',
  manualChanges: 'XV-907',
} as const satisfies Record<string, CheckId>;

/** Selects failures and warnings of one check. */
interface Pattern {
  readonly check: CheckId;
  /** A line of the evidence must match. Use it for the words of Kubernetes, never for ours. */
  readonly quotes?: RegExp;
  /** The finding must have one of these subjects. An API group includes its subgroups. */
  readonly about?: readonly string[];
}

/** One problem that several checks report. The cause has the fix. */
interface SharedProblem {
  readonly cause: Pattern;
  readonly symptoms: readonly Pattern[];
}

/** A missing add-on explains why the API server refuses the kinds of its API groups. */
const missingAddOn = (check: CheckId, ...apiGroups: readonly string[]): SharedProblem => ({
  cause: { check },
  symptoms: [{ check: checks.dryRun, about: apiGroups }],
});

/** Pod Security names the init container of a mesh, but not XERV's container. */
const meshInitRefusal = /^(?!.*containers? ("[^"]+", )*"xerv").*"(istio|linkerd)-init"/;

/** Marks a failure of XV-907 about a Service's port that helm cannot replace. */
export const stuckPortsSubject = 'stuckPorts';

const sharedProblems: readonly SharedProblem[] = [
  {
    cause: { check: checks.webhooks },
    symptoms: [{ check: checks.dryRun, quotes: /failed calling webhook/ }],
  },
  {
    cause: { check: checks.references, about: ['ServiceAccount'] },
    symptoms: [{ check: checks.dryRun, quotes: /serviceaccount "[^"]+" not found/ }],
  },
  {
    cause: { check: checks.storageClass, about: [emptyClaimsSubject] },
    symptoms: [{ check: checks.immutableFields, about: [emptyClaimsSubject] }],
  },
  {
    cause: { check: checks.immutableFields, about: [emptyClaimsSubject] },
    symptoms: [{ check: checks.dryRun, quotes: /can be (?:resized|expanded)|for bound claims/ }],
  },
  {
    cause: { check: checks.volumeGrowth },
    symptoms: [{ check: checks.dryRun, quotes: /can be resized/ }],
  },
  {
    cause: { check: checks.volumeQuota },
    symptoms: [{ check: checks.objectQuota, quotes: /storage|persistentvolumeclaims/ }],
  },
  {
    cause: { check: checks.meshPodSecurity },
    symptoms: [{ check: checks.podSecurity, quotes: meshInitRefusal }],
  },
  {
    cause: { check: checks.podQuota },
    symptoms: [{ check: checks.objectQuota, quotes: /Pod\// }],
  },
  {
    cause: { check: checks.limitRanges },
    symptoms: [{ check: checks.dryRun, quotes: /(?:usage|ratio) per (?:Container|Pod)/ }],
  },
  {
    cause: { check: checks.releaseRecord },
    symptoms: [{ check: checks.dryRun, about: ['recordedVersion'] }],
  },
  {
    cause: { check: checks.foreignObjects },
    symptoms: [{ check: checks.dryRun, quotes: /Apply failed with \d+ conflict/ }],
  },
  {
    cause: { check: checks.manualChanges, about: [stuckPortsSubject] },
    symptoms: [
      { check: checks.dryRun, quotes: /spec\.ports\[\d+\]\.name: (?:Duplicate|Required)/ },
    ],
  },
  {
    cause: { check: checks.keyInTransit, about: ['Ingress'] },
    symptoms: [{ check: checks.ingressCertificate, about: ['ingress.tls'] }],
  },
  {
    cause: { check: checks.sharedQueue, about: ['keda.triggers'] },
    symptoms: [
      { check: checks.metricsCollection },
      { check: checks.metricsEndpoint },
      { check: checks.metricsSeries },
    ],
  },
  {
    cause: { check: checks.dryRun, quotes: /spec\.(?:rules\[\d+\]\.host|tls\[\d+\]\.hosts)/ },
    symptoms: [
      { check: checks.ingressCertificate },
      { check: checks.keyInTransit, about: ['Ingress'] },
    ],
  },
  {
    cause: { check: checks.dryRun, quotes: /spec\.hostnames\[/ },
    symptoms: [{ check: checks.gateway, about: ['httpRoute.hostnames'] }],
  },
  ...podResources.map((name) => ({
    cause: { check: checks.units, about: [name] },
    symptoms: [{ check: checks.dryRun, quotes: RegExp(`equal to ${name} limit|fractional byte`) }],
  })),

  missingAddOn(checks.keda, 'keda.sh'),
  missingAddOn(checks.verticalAutoscaler, 'autoscaling.k8s.io'),
  missingAddOn(checks.istio, 'istio.io'),
  missingAddOn(checks.linkerd, 'linkerd.io'),
  missingAddOn(checks.trafficSplit, 'smi-spec.io', 'gateway.networking.k8s.io'),
  missingAddOn(checks.prometheusOperator, 'monitoring.coreos.com'),
  missingAddOn(checks.gateway, 'gateway.networking.k8s.io'),
];

/**
 * Drops each finding that another one explains, so that people read of a problem once. A warning
 * never hides a failure, so whatever stops a change is still among the findings.
 */
export function byCause(findings: readonly Finding[]): readonly Finding[] {
  return findings.filter(
    (finding) =>
      !findings.some(
        (other) =>
          (other.status === 'fail' || finding.status === 'warn') && explains(other, finding),
      ),
  );
}

function explains(origin: Finding, effect: Finding): boolean {
  return sharedProblems.some(
    ({ cause, symptoms }) =>
      matches(origin, cause) && symptoms.some((symptom) => matches(effect, symptom)),
  );
}

function matches(finding: Finding, { check, quotes, about }: Pattern): boolean {
  const { status, evidence = [] } = finding;
  if (finding.check !== check || (status !== 'fail' && status !== 'warn')) return false;
  if (quotes && !evidence.some((line) => quotes.test(line))) return false;
  return !about || about.some((name) => hasSubject(finding, name));
}

const hasSubject = (finding: Finding, name: string): boolean =>
  (finding.subjects ?? []).some((subject) => subject === name || subject.endsWith(`.${name}`));

const limitChecks: readonly CheckId[] = [
  checks.metricsSeries,
  checks.traceExport,
  checks.clientAddresses,
];

/** Whether a finding names a limit of XERV itself. An install's review sums those up in a note. */
export const isLimit = ({ check, remedies = [] }: Finding): boolean =>
  limitChecks.includes(check) || (check === checks.sharedQueue && remedies.length === 0);
