import { localObjects } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { server } from '../../facts/reads/server.ts';
import { vpa } from '../../facts/reads/vpa.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { replicaRange } from '../../values/scale.ts';
import { getNode } from '../../values/tree.ts';
import { describeAbsent, fail, orElse, pass, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';
import {
  installVpa,
  isPassive,
  judgeComponents,
  judgeMode,
  lessDisruptiveMode,
  recreatesPods,
  use,
  vpaName,
  vpaOff,
} from './vertical-modes.ts';

export const hasVpa = ({ values }: Pick<CheckInput, 'values'>): boolean => values.vpa.enabled;

/** The VerticalPodAutoscaler, and how it replaces pods. */
export const verticalScalingChecks: readonly Check[] = [
  {
    id: 'XV-415',
    category: 'scaling',
    title: 'The Vertical Pod Autoscaler is installed',
    why: 'Without its CRDs, the cluster refuses the VerticalPodAutoscaler and the install stops.',
    fix: 'Install the Vertical Pod Autoscaler, or turn vpa.enabled off.',
    reads: 'vpa.enabled; the CRDs of autoscaling.k8s.io',
    applies: hasVpa,
    run: async (_, cluster) => {
      const { served } = await cluster.read(vpa);
      if (served) return pass('Its CRDs are installed.');
      return fail(describeAbsent(vpaName), {
        evidence: ['vpa.enabled: true', 'CRDs of autoscaling.k8s.io: none'],
        addOn: vpaName,
        remedies: [installVpa, vpaOff],
      });
    },
  },
  {
    id: 'XV-416',
    category: 'scaling',
    title: 'The Vertical Pod Autoscaler’s components are running',
    why: 'The recommender estimates what the pods need, the admission controller applies it to new pods, the updater replaces old ones. Each mode needs its components.',
    fix: 'Start the missing component, or choose an update mode that does not need it.',
    reads:
      'vpa.updateMode; the three components’ Deployments, and how many of their pods are ready',
    applies: hasVpa,
    run: async ({ values }, cluster) => {
      const [found, api] = await awaitAll([cluster.read(vpa), cluster.hint(server)]);
      // XV-415 reports it.
      if (!found.served) return [];
      return judgeComponents(found, values.vpa.updateMode, api?.distribution);
    },
  },
  {
    id: 'XV-417',
    category: 'scaling',
    title: 'The update mode is supported',
    why: 'Auto is deprecated and means Recreate. InPlaceOrRecreate needs Kubernetes 1.33 and autoscaler 1.5: an older autoscaler refuses it; on an older Kubernetes it acts as Recreate. InPlace needs autoscaler 1.7 with its feature gate.',
    fix: 'Choose a vpa.updateMode that your versions support, such as Recreate or Initial.',
    reads: 'vpa.updateMode as you set it; versions of Kubernetes and of the autoscaler',
    applies: hasVpa,
    run: judgeMode,
  },
  {
    id: 'XV-418',
    category: 'scaling',
    title: 'A pod can be replaced without an outage',
    why: 'The updater replaces a pod only while vpa.minReplicas are alive. With fewer replicas it never does; with a single one XERV is down while it restarts.',
    fix: 'Run more replicas, or set vpa.updateMode to Initial. Keep vpa.minReplicas within the number of replicas.',
    reads: 'vpa.updateMode, vpa.minReplicas, the number of replicas',
    applies: (input) => hasVpa(input) && !isPassive(input.values.vpa.updateMode),
    run: async ({ values }, cluster) => {
      const { minReplicas, updateMode } = values.vpa;
      const { min } = replicaRange(values);
      const evidence = [`vpa.minReplicas: ${minReplicas}`, `replicas: ${min}`];
      if (min > 0 && min < minReplicas)
        return warn('No pod is ever updated: there are fewer replicas than vpa.minReplicas.', {
          evidence,
          remedies: [
            {
              text: 'Lower vpa.minReplicas to the number of replicas.',
              changes: [{ path: ['vpa', 'minReplicas'], value: min }],
            },
            use('Initial', 'Or change pods only when they restart anyway.'),
          ],
        });
      if (min > 1 || !recreatesPods(updateMode))
        return pass('Other replicas stay up, or the pod is not replaced.');
      return warn('Whenever its requests change, the only replica is replaced and XERV is down.', {
        evidence: [...evidence, `vpa.updateMode: ${updateMode}`],
        remedies: [await lessDisruptiveMode(cluster)],
      });
    },
  },
  {
    id: 'XV-419',
    category: 'scaling',
    title: 'The Vertical Pod Autoscaler can safely replace pods with volumes',
    why: 'Each new recommendation replaces pods. A single-writer volume must be detached from the old pod before the new one starts, and the Raft protocol needs more than half of its members.',
    fix: 'Set vpa.updateMode to Initial, or allow one eviction at a time with podDisruptionBudget.',
    reads: 'vpa.updateMode, dispatch.backend, podDisruptionBudget.enabled; rendered PVCs',
    applies: (input) => hasVpa(input) && recreatesPods(input.values.vpa.updateMode),
    run: judgeVolumes,
  },
];

async function judgeVolumes(
  { values, objects }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const evidence = [`vpa.updateMode: ${values.vpa.updateMode}`];
  if (values.dispatch.backend === 'raft') {
    if (values.podDisruptionBudget.enabled && values.replicaCount >= 3)
      return pass('The PodDisruptionBudget allows one eviction at a time.');
    return warn('New recommendations replace raft members regardless of their majority.', {
      evidence: [
        ...evidence,
        'dispatch.backend: raft',
        `podDisruptionBudget.enabled: ${values.podDisruptionBudget.enabled}; replicaCount: ${values.replicaCount}`,
      ],
      remedies: [
        await lessDisruptiveMode(cluster),
        ...(values.replicaCount >= 3
          ? [
              {
                ...orElse('allow one eviction at a time.'),
                changes: [{ path: ['podDisruptionBudget', 'enabled'], value: true }],
              },
            ]
          : []),
      ],
    });
  }

  const claims = localObjects(objects).filter((one) => {
    const modes = getNode(one, ['spec', 'accessModes']);
    return (
      one.kind === 'PersistentVolumeClaim' &&
      Array.isArray(modes) &&
      modes.every((mode) => /^ReadWriteOnce/.test(String(mode)))
    );
  });
  if (claims.length === 0) return pass('There is no single-writer volume.');

  return warn('Each new recommendation moves the volume from one pod to the next.', {
    evidence: [
      ...evidence,
      ...claims.map(({ metadata }) => `PersistentVolumeClaim ${metadata.name}: single writer`),
    ],
    remedies: [await lessDisruptiveMode(cluster)],
  });
}
