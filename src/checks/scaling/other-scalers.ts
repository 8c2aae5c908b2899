import { xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { autoscalers } from '../../facts/reads/autoscalers.ts';
import { runningXerv } from '../../facts/reads/change.ts';
import { currentWorkload } from '../../facts/reads/workload.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { replicaRange, scalerOf } from '../../values/scale.ts';
import { getNode, type Tree } from '../../values/tree.ts';
import { fail, pass, skip, warn } from '../results.ts';
import { type Check, type CheckResult, type Remedy, unnumbered } from '../types.ts';

type Autoscaler = ValueOf<typeof autoscalers>[number];

const plurals: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: 'horizontalpodautoscaler',
  ScaledObject: 'scaledobject',
  VerticalPodAutoscaler: 'verticalpodautoscaler',
};

/** Other autoscalers, and the switch to an autoscaler. */
export const otherScalerChecks: readonly Check[] = [
  {
    id: 'XV-422',
    category: 'scaling',
    title: 'Nothing else scales XERV',
    why: 'Two autoscalers of one workload undo each other’s work. If only the other one scales, each upgrade resets the number of replicas.',
    fix: 'Keep one autoscaler: remove the other one, or turn off the release’s own.',
    reads: 'autoscalers in the namespace, what they scale, and the release that owns them',
    applies: () => true,
    run: async (input, cluster) =>
      judgeOthers(await cluster.read(autoscalers, 'the autoscalers of the namespace'), input),
  },
  {
    id: 'XV-423',
    category: 'scaling',
    title: 'Turning an autoscaler on keeps the replicas',
    why: 'With an autoscaler the chart no longer sets the replica count. This program keeps the number in that upgrade. If another tool applies the release, the number can drop to one until the autoscaler acts.',
    fix: 'Upgrade while the load is low, and restore the number with kubectl scale right after.',
    reads: 'the live values; the replicas of the live workload; the tool that applies the release',
    applies: ({ live, values }) =>
      live !== undefined && scalerOf(values) !== undefined && !wasScaled(live),
    run: async (input, cluster) => {
      const { values, target } = input;
      const live = await cluster.read(currentWorkload, 'the live workload');
      if (!live || live.replicas <= 1) return pass('There is no more than one replica.');
      // Another tool applies the release without our steps around helm.
      if (!(await cluster.read(runningXerv)).owner)
        return pass(`The ${live.replicas} replicas stay until the autoscaler acts.`);
      const { min } = replicaRange(values);
      return warn(`${live.replicas} replicas may drop to one until the autoscaler acts.`, {
        evidence: [
          `${live.kind} ${live.name}: spec.replicas: ${live.replicas}`,
          `the autoscaler keeps at least ${min}`,
        ],
        remedies: [
          {
            text: 'Upgrade while load is low, and restore the number right after:',
            command: cmd`kubectl -n ${target.namespace} scale ${live.kind.toLowerCase()}/${live.name} --replicas=${live.replicas}`,
          },
        ],
      });
    },
  },
];

/** Like scalerOf, but for values without the chart's defaults. */
function wasScaled(live: Tree): boolean {
  if (getNode(live, ['dispatch', 'backend']) === 'raft') return false;
  return [['keda'], ['autoscaling']].some((path) => getNode(live, [...path, 'enabled']) === true);
}

function judgeOthers(all: readonly Autoscaler[], { values, objects, target }: CheckInput) {
  const workloads = xervWorkloadsIn(objects).map(
    ({ kind, metadata }) => `${kind}/${metadata.name}`,
  );
  if (workloads.length === 0) return skip('The release has nothing to scale.');
  const ours = all.filter((one) => workloads.includes(one.target));
  const madeByKeda = new Set(
    ours.filter(({ kind }) => kind === 'ScaledObject').map(({ name }) => `keda-hpa-${name}`),
  );
  // KEDA creates an autoscaler for each ScaledObject; it does not count as another one.
  const others = ours.filter(
    ({ name, owner, isExtra }) => (isExtra || owner !== target.release) && !madeByKeda.has(name),
  );
  if (others.length === 0) return pass('Nothing else does.');
  return others.map((other) => judgeOther(other, values, target.namespace));
}

function judgeOther(
  { kind, name, target, owner, keptBy, isExtra }: Autoscaler,
  values: CheckInput['values'],
  namespace: string,
): CheckResult {
  const isVertical = kind === 'VerticalPodAutoscaler';
  const scaler = scalerOf(values);
  const section = isVertical
    ? values.vpa.enabled && values.vpa.updateMode !== 'Off' && 'vpa'
    : sections[scaler ?? 'none'];
  const evidence = [
    `${kind} ${name}: scales ${target}; ${owner ? `of release ${owner}` : 'of no helm release'}`,
  ];

  // A release that already runs with such an extra object must still upgrade.
  const refuse = isExtra ? warn : fail;
  const keeper = keptBy ? `the Git repository of ${keptBy}` : owner && `helm release ${owner}`;
  const source = isExtra ? 'extraObjects' : keeper;
  const remove = (verb: string): Remedy =>
    source
      ? { text: `${verb} the other one from ${source}.` }
      : {
          text: `${verb} the other one.`,
          command: cmd`kubectl -n ${namespace} delete ${plurals[kind] ?? kind} ${name}`,
        };

  if (section)
    return refuse(`${kind} ${name} scales ${target} already; two would undo each other’s work.`, {
      ...(isExtra && { [unnumbered]: true }),
      evidence,
      remedies: [
        {
          text: 'Keep it, and turn off the release’s own.',
          changes: [{ path: [section, 'enabled'], value: false }],
        },
        remove('Or remove'),
      ],
    });

  if (isVertical) return pass(`${kind} ${name} sets the requests of ${target}.`, { evidence });
  if (values.dispatch.backend === 'raft')
    return refuse(`${kind} ${name} scales ${target}, whose raft members are fixed.`, {
      evidence,
      remedies: [remove('Remove')],
    });
  return warn(`${kind} ${name} scales ${target}; each upgrade resets the replicas.`, {
    evidence,
    remedies: [
      {
        ...remove('Remove'),
        text: 'Let the release scale itself (autoscaling or keda), and remove the other one.',
      },
    ],
  });
}

const sections = { keda: 'keda', hpa: 'autoscaling', none: undefined } as const;
