import type { CheckInput } from '../../facts/check-input.ts';
import { istio } from '../../facts/reads/istio.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { awaitAll, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import { inSetupOf } from '../shared/add-ons.ts';
import type { Check, CheckResult } from '../types.ts';
import { isIstioInstalled, notInstalled } from './istio.ts';
import { callerPolicies, warnOfHttpFields, warnOfWaypoint } from './istio-ambient-policies.ts';
import { isAmbient, isIstioInjected } from './selected-mesh.ts';

/** Ambient mode: Istio without sidecars. */
export const istioAmbientChecks: readonly Check[] = [
  {
    id: 'XV-503',
    category: 'mesh',
    title: 'Ambient mode and sidecars do not mix',
    why: 'In ambient mode ztunnel carries the pods’ traffic. Without it they are in no mesh; a sidecar takes its pod out of ambient mode; and layer 7 rules (VirtualService, DestinationRule) have no effect without a waypoint. But a waypoint hides the callers from the chart’s NetworkPolicy and AuthorizationPolicy, and ztunnel cannot read a policy’s HTTP fields.',
    fix: 'Set --istio-mode to the mode that the mesh and the namespace use. To combine those policies with rules for HTTP, use sidecars.',
    reads:
      'DaemonSets ztunnel and istio-cni-node; labels istio.io/dataplane-mode and istio.io/use-waypoint of the namespace; service.labels; the release’s policies',
    applies: ({ values }) => isIstioInjected(values) || isAmbient(values),
    run: async (input, cluster) => {
      const [found, { labels }] = await awaitAll([cluster.read(istio), cluster.read(namespace)]);
      return isIstioInstalled(found) ? judgeAmbient(input, found, labels) : notInstalled;
    },
  },
];

function judgeAmbient(
  input: CheckInput,
  { ambient, cni }: ValueOf<typeof istio>,
  labels: Readonly<Record<string, string>>,
): CheckResult | readonly CheckResult[] {
  const { values } = input;
  const { namespace } = input.target;
  const wantsAmbient = isAmbient(values);
  const mode = labels['istio.io/dataplane-mode'];
  const ambientPath = ['serviceMesh', 'istio', 'ambient', 'enabled'];

  if (!wantsAmbient) {
    if (mode !== 'ambient') return pass('The pods get a sidecar, not ambient mode.');
    if (!ambient)
      return pass('The namespace asks for ambient mode, which this Istio does not have.', {
        evidence: [
          'label istio.io/dataplane-mode=ambient of the namespace',
          'no DaemonSet ztunnel',
        ],
      });
    return warn(`Namespace ${namespace} is in ambient mode, and the pods ask for a sidecar.`, {
      evidence: ['label istio.io/dataplane-mode=ambient of the namespace'],
      remedies: [
        {
          text: 'Use ambient mode, without a sidecar.',
          changes: [{ path: ambientPath, value: true }],
        },
      ],
    });
  }

  if (!ambient || !cni)
    return fail('This cluster’s Istio has no ambient mode, so the pods are in no mesh.', {
      evidence: [
        ...(ambient ? [] : ['no DaemonSet ztunnel']),
        ...(cni ? [] : ['no DaemonSet istio-cni-node']),
      ],
      addOn: 'Istio with ambient mode',
      remedies: [
        {
          text: `Set profile: ambient ${inSetupOf('Istio')}. With helm, also add its charts cni and ztunnel.`,
        },
        { ...orElse('use sidecars.'), changes: [{ path: ambientPath, value: false }] },
      ],
    });

  const waypoint = String(values.service.labels[waypointLabel] ?? labels[waypointLabel] ?? 'none');
  const warnings = [
    ...(waypoint === 'none' ? warnOfIdleRules(input) : warnOfWaypoint(input, waypoint)),
    ...warnOfHttpFields(input),
  ];
  if (warnings.length > 0) return warnings;
  return pass('ztunnel carries the traffic of the pods.', {
    evidence: waypoint === 'none' ? [] : [`waypoint ${waypoint}`],
  });
}

const waypointLabel = 'istio.io/use-waypoint';

function warnOfIdleRules({ values, target: { namespace, release } }: CheckInput): CheckResult[] {
  const idle = (['virtualService', 'destinationRule'] as const).filter(
    (kind) => values.serviceMesh.istio[kind].enabled,
  );
  if (idle.length === 0) return [];

  const policies = callerPolicies(values);
  // Enrolling the namespace would send the requests to all its Services through the waypoint.
  const own = `${release.replaceAll('.', '-')}-waypoint`;
  return [
    warn(`Without a waypoint ${idle.join(' and ')} have no effect.`, {
      evidence: [`neither service.labels nor namespace ${namespace} has ${waypointLabel}`],
      remedies: [
        policies.length > 0
          ? {
              text: `Use sidecars. A waypoint would hide the callers from the ${policies.join(' and ')}.`,
              flags: '--istio-mode sidecar',
            }
          : {
              text: 'Create a waypoint, and let XERV’s Service use it.',
              command: cmd`istioctl waypoint apply -n ${namespace} --name ${own}`,
              changes: [{ path: ['service', 'labels', waypointLabel], value: own }],
            },
        {
          ...orElse(`turn ${idle.join(' and ')} off.`),
          changes: idle.map((kind) => ({
            path: ['serviceMesh', 'istio', kind, 'enabled'],
            value: false,
          })),
        },
      ],
    }),
  ];
}
