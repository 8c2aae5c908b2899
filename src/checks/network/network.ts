import * as z from 'zod/mini';
import { questionFlag } from '../../base/question-id.ts';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { listOf, objectMetadata } from '../../cluster/objects/parts.ts';
import { type Exposure, findExposures } from '../../facts/access/exposures.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { selector } from '../../facts/reads/common-schemas.ts';
import { labelSelector, selects } from '../../facts/reads/selectors.ts';
import { defineRead, unwrap } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { commandOf } from '../../shell/command.ts';
import { findPodMesh, fitToMesh, type PodMesh } from '../mesh/pod-mesh.ts';
import { pass, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

const interceptionMode = 'sidecar.istio.io/interceptionMode';

/** How XERV sees its clients, and what keeps traffic away. */
export const networkChecks: readonly Check[] = [
  {
    id: 'XV-705',
    category: 'network',
    title: 'Clients do not share one rate limit behind a proxy',
    why: 'Some images of XERV limit a client address to 20 requests per second, and answer more with 429. Behind a proxy (such as the one for the API key), an ingress controller or a gateway, all clients of a pod share one address.',
    fix: 'Let the proxy preserve client addresses, or run more replicas: each pod counts separately.',
    reads: 'the mesh and its mode; Ingress and HTTPRoute; podAnnotations',
    applies: () => true,
    run: async (input, cluster) => {
      const mesh = await findPodMesh(input.values, cluster);
      // ztunnel keeps the client's address.
      const proxied = mesh?.mode === 'ambient' ? undefined : mesh;
      const exposures = findExposures(input.objects).filter(({ kind }) => kind !== 'Service');
      if (!proxied && exposures.length === 0) return [];
      return fitToMesh(judgeClients(input.values, exposures, proxied), proxied);
    },
  },
  {
    id: 'XV-715',
    category: 'network',
    title: 'No other NetworkPolicy cuts XERV off',
    why: 'A namespace often denies all traffic that no NetworkPolicy allows. The pods start and stay ready, since the kubelet can always probe them, but reach no server and no other pod, and nobody reaches the API.',
    fix: 'Give XERV a NetworkPolicy of its own: --network-policy --api-clients NAMESPACE.',
    reads: 'the NetworkPolicies of the namespace; networkPolicy.enabled',
    mayClose: true,
    applies: ({ values, objects }) =>
      !values.networkPolicy.enabled && objects.every(({ kind }) => kind !== 'NetworkPolicy'),
    run: async ({ objects, target }, cluster) => {
      const labels = scheduledWorkloads(objects).map((workload) => workload.labels);
      const policies = (await cluster.read(networkPolicies)).filter(
        ({ release, selector }) =>
          release !== target.release && labels.some((one) => selector && selects(selector, one)),
      );

      // Policies are additive: none can forbid what another allows.
      const denied = (['ingress', 'egress'] as const).filter((way) => {
        const rules = policies.map((policy) => policy[way]);
        return rules.includes('none') && !rules.includes('some');
      });
      if (denied.length === 0) return pass('None does.');

      const names = policies
        .filter((policy) => denied.some((way) => policy[way] === 'none'))
        .map(({ name }) => name);
      const what = { ingress: 'all traffic to', egress: 'all traffic from' };
      const traffic =
        denied.length === 2 ? 'all traffic of' : denied.map((way) => what[way]).join();
      return warn(
        `NetworkPolicy ${names.join(', ')} ${names.length === 1 ? 'blocks' : 'block'} ${traffic} the pods, unless a policy of your network plugin allows it.`,
        {
          ...(denied.includes('ingress') && { closes: 'Service' }),
          remedies: [
            {
              text: 'Give XERV a NetworkPolicy of its own, which allows what it needs, and name the namespaces of its clients.',
              flags: commandOf(
                '',
                questionFlag('network-policy'),
                questionFlag('api-clients'),
                'NAMESPACE',
              ),
              changes: [{ path: ['networkPolicy', 'enabled'], value: true }],
            },
          ],
        },
      );
    },
  },
];

/** What a NetworkPolicy says of one direction: nothing, that all is denied, or which traffic is allowed. */
const rules = z.enum(['unrestricted', 'none', 'some']);

const networkPolicies = defineRead({
  name: 'networkPolicies',
  words: 'the NetworkPolicies',
  schema: z.array(
    z.strictObject({
      name: z.string(),
      /** The helm release that owns it; empty without one. */
      release: z.string(),
      selector,
      ingress: rules,
      egress: rules,
    }),
  ),
  async find({ api, subject }) {
    const path = `/apis/networking.k8s.io/v1/namespaces/${subject.namespace}/networkpolicies`;
    return unwrap(await api.list(path, networkPolicy)).map(({ metadata, spec }) => {
      const read = (type: string, allowed: readonly unknown[]): z.infer<typeof rules> => {
        if (!spec.policyTypes.includes(type)) return 'unrestricted';
        return allowed.length === 0 ? 'none' : 'some';
      };
      return {
        name: metadata.name,
        release: metadata.annotations[helmAnnotations.release] ?? '',
        selector: spec.podSelector,
        ingress: read('Ingress', spec.ingress),
        egress: read('Egress', spec.egress),
      };
    });
  },
});

const networkPolicy = z.object({
  metadata: objectMetadata,
  spec: z.object({
    podSelector: labelSelector,
    policyTypes: listOf(z.string()),
    ingress: listOf(z.unknown()),
    egress: listOf(z.unknown()),
  }),
});

/** @param mesh set if it puts a proxy into the pods */
function judgeClients(
  values: CheckInput['values'],
  exposures: readonly Exposure[],
  mesh: PodMesh | undefined,
): CheckResult {
  const hasSidecar = mesh?.mode === 'sidecar';
  const isTransparent = hasSidecar && values.podAnnotations[interceptionMode] === 'TPROXY';
  const evidence = [
    ...(mesh && !isTransparent
      ? [
          `${mesh.cause ? 'mesh' : 'serviceMesh.provider'}: ${mesh.provider}, with a proxy in the pod`,
        ]
      : []),
    ...exposures.map(({ text }) => text),
    ...(values.auth.enabled ? ['auth.enabled: true, with a proxy in the pod'] : []),
  ];
  if (evidence.length === 0)
    return pass('The sidecar preserves client addresses.', {
      evidence: [`podAnnotations: ${interceptionMode}: TPROXY`],
    });

  return warn(
    'XERV sees one address for all clients of a pod. It may refuse more than 20 requests per second from that address.',
    {
      evidence,
      remedies: [
        ...(hasSidecar && !isTransparent && !values.auth.enabled && exposures.length === 0
          ? [
              {
                text: `Set the pod annotation ${interceptionMode} to TPROXY.`,
                changes: [{ path: ['podAnnotations', interceptionMode], value: 'TPROXY' }],
              },
            ]
          : []),
        { text: 'If you expect more, run more replicas: each pod counts separately.' },
      ],
    },
  );
}
