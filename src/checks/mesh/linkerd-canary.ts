import type { CheckInput } from '../../facts/check-input.ts';
import { apis } from '../../facts/reads/apis.ts';
import { joinImage, splitTag } from '../../values/image-name.ts';
import { replicaRange } from '../../values/scale.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import { hasGatewayApi, installGatewayApi } from '../shared/gateway-api.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { isSplit, providerOf } from './selected-mesh.ts';

const splitPath = (...path: string[]) => ['serviceMesh', 'linkerd', 'trafficSplit', ...path];
const noSplit: Remedy = {
  ...orElse('turn the canary off.'),
  changes: [{ path: splitPath('enabled'), value: false }],
};

const upgradeGatewayApi: Remedy = {
  text: 'Upgrade the Gateway API to 1.0 or newer, with the tool that installed it. Choose a version that your Linkerd supports.',
};

/** Traffic for a canary, split by Linkerd. */
export const linkerdCanaryChecks: readonly Check[] = [
  {
    id: 'XV-523',
    category: 'mesh',
    title: 'The cluster can split traffic',
    why: 'A canary gets its share through a Gateway API HTTPRoute (or the older TrafficSplit). Without either CRD, helm stops there.',
    fix: 'Install the Gateway API’s CRDs, or turn the canary off.',
    reads: 'the CRDs of HTTPRoute and TrafficSplit',
    applies: ({ values }) => isSplit(values),
    run: async (_, cluster) => {
      const installed = await cluster.read(apis);
      const kinds = ['gateway.networking.k8s.io/v1/HTTPRoute', 'split.smi-spec.io/v1alpha2'];
      const served = kinds.find((kind) => installed.includes(kind));
      if (served) return pass(`${served} is installed.`);
      return fail('Nothing in this cluster can split traffic.', {
        evidence: kinds.map((kind) => `${kind}: not installed`),
        addOn: 'the Gateway API',
        remedies: [
          hasGatewayApi(installed) ? upgradeGatewayApi : installGatewayApi(['Linkerd']),
          noSplit,
        ],
      });
    },
  },
  {
    id: 'XV-524',
    category: 'mesh',
    title: 'The canary has replicas, a weight and its own image',
    why: 'If one side has no replicas, Linkerd sends its requests to the other. With both weights 0 every request fails. A canary with the same image, the default, works but tests nothing.',
    fix: 'Give the canary its own image, give each side with a weight a replica, and keep one weight above 0.',
    reads: 'serviceMesh.linkerd.trafficSplit.canary; image, replicaCount, dispatch.backend',
    applies: ({ values }) =>
      providerOf(values) === 'linkerd' && values.serviceMesh.linkerd.trafficSplit.enabled,
    run: judgeCanary,
  },
];

function judgeCanary({ values }: CheckInput): CheckResult {
  const { canary } = values.serviceMesh.linkerd.trafficSplit;
  const { stableWeight, canaryWeight, replicas, image } = canary;
  if (values.dispatch.backend === 'raft')
    return warn('trafficSplit is ignored: raft members are fixed.', {
      evidence: ['dispatch.backend: raft', 'serviceMesh.linkerd.trafficSplit.enabled: true'],
      remedies: [
        {
          text: 'Set the values to match.',
          changes: [{ path: splitPath('enabled'), value: false }],
        },
      ],
    });

  const evidence = [
    `serviceMesh.linkerd.trafficSplit.canary: stableWeight ${stableWeight}, canaryWeight ${canaryWeight}, replicas ${replicas}`,
  ];
  if (stableWeight + canaryWeight === 0)
    return fail('Both weights are 0, so every request fails.', {
      evidence,
      remedies: [
        {
          text: 'Send all requests to the stable workload.',
          changes: [{ path: splitPath('canary', 'stableWeight'), value: 1 }],
        },
        noSplit,
      ],
    });

  if (canaryWeight > 0 && replicas === 0)
    return warn('The canary has no replicas, so the stable workload gets its share.', {
      evidence,
      remedies: [
        {
          text: 'Run one canary replica.',
          changes: [{ path: splitPath('canary', 'replicas'), value: 1 }],
        },
        noSplit,
      ],
    });
  if (stableWeight > 0 && replicaRange(values).max === 0)
    return warn('The stable workload has no replicas, so the canary gets its share.', {
      evidence: [...evidence, 'replicaCount: 0'],
      remedies: [
        { text: 'Run one stable replica.', changes: [{ path: ['replicaCount'], value: 1 }] },
        {
          ...orElse('send all requests to the canary.'),
          changes: [{ path: splitPath('canary', 'stableWeight'), value: 0 }],
        },
      ],
    });

  // Only a warning: without an image of its own the canary runs the stable one, and works.
  if (isSameImage(values.image, image))
    return warn('The canary has the same image as the stable workload.', {
      evidence: [
        isNamed(image)
          ? 'serviceMesh.linkerd.trafficSplit.canary.image: as image'
          : 'serviceMesh.linkerd.trafficSplit.canary.image: empty',
      ],
      remedies: [
        {
          text: 'Name its image.',
          flags: '--set-string serviceMesh.linkerd.trafficSplit.canary.image.tag=TAG',
        },
        noSplit,
      ],
    });
  return pass(`${canaryWeight} of ${stableWeight + canaryWeight} requests go to the canary.`, {
    evidence,
  });
}

type Image = Pick<CheckInput['values']['image'], 'repository' | 'tag' | 'digest'>;
const isNamed = ({ repository, tag, digest }: Image) => `${repository}${tag}${digest}` !== '';

/**
 * Empty parts of the canary's image default to the stable ones, except for the digest, which would
 * override the tag.
 */
function isSameImage(stable: Image, canary: Image): boolean {
  if (!isNamed(canary)) return true;
  const repository = canary.repository || stable.repository;
  const tag = canary.tag || splitTag(stable.tag).tag;
  return joinImage({ repository, tag, digest: canary.digest }) === joinImage(stable);
}
