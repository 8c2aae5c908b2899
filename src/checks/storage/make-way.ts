import { joinWithAnd } from '../../base/text.ts';
import { allWorkloadsOf, workloadsOf, xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { deploymentLimits } from '../../cluster/objects/rolling-update.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { BlockedRecreate } from '../../facts/reads/change.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { getNode } from '../../values/tree.ts';
import { rolloutsOf } from '../pods/rollouts.ts';
import { fail, orPass, pass, warn } from '../results.ts';
import { adviseRemovingNode, describeDeadNodes } from '../shared/dead-nodes.ts';
import type { Check, CheckResult } from '../types.ts';

const stopsFirst = 'The old pod is stopped first.';

export const makeWayCheck: Check = {
  id: 'XV-304',
  category: 'storage',
  title: 'The old pod makes way for the new pod',
  why: 'A rolling update starts the new pod while the old one still holds the volume, so each waits for the other forever. The strategy Recreate avoids that: it starts no pod until every old one has stopped. But a pod on a dead node never stops, even if it already has a successor. The check then fails a change that would stop that successor, or keep it from starting.',
  fix: 'Remove updateStrategy from the values, and the chart uses Recreate. If a node is dead, wait until it is back, or ask a cluster admin to remove it.',
  reads:
    'updateStrategy as you set it, persistence; the pods of each Deployment that uses Recreate',
  // The check itself knows whether the change does harm.
  nextPod: {
    applies: usesRecreate,
    run: async (input, cluster) => orPass(await judgeRecreates(input, cluster), stopsFirst),
    isFinal: true,
  },
  applies: (input) => hasDataClaim(input) || usesRecreate(input),
  run: async (input, cluster) => {
    const strategy = hasDataClaim(input) ? judgeStrategy(input) : [];
    return orPass([...(await judgeRecreates(input, cluster)), ...strategy], stopsFirst);
  },
};

function usesRecreate({ objects }: CheckInput): boolean {
  return allWorkloadsOf(objects).some(({ object }) => object.spec.strategy?.type === 'Recreate');
}

async function judgeRecreates(input: CheckInput, cluster: ClusterReader): Promise<CheckResult[]> {
  const changes = Object.values(await rolloutsOf(input, cluster));
  return changes.flatMap(({ blocked }) => (blocked ? judgeBlockedRecreate(blocked) : []));
}

function judgeBlockedRecreate(blocked: BlockedRecreate): CheckResult {
  const { workload, nodes, evidence, stops, isPresumed } = blocked;
  const start = `Deployment ${workload} cannot replace its pods while ${describeDeadNodes(nodes)}.`;
  const doubt = isPresumed ? ' Could not read the Node. If it has returned, skip this check.' : '';
  const details = {
    evidence: [...evidence, 'strategy Recreate: no new pod starts until every old one has stopped'],
    remedies: [
      { text: `Wait until the node is back. ${adviseRemovingNode(joinWithAnd(nodes))}${doubt}` },
    ],
  };
  // The Deployment already waits, so the change does no further harm.
  if (stops === 'nothing') return warn(start, details);
  const harm =
    stops === 'ready'
      ? 'It would stop its ready pod, and start none.'
      : 'It would start none, not even the successor that Kubernetes starts by itself.';
  return fail(`${start} ${harm}`, details);
}

function judgeStrategy({ given, objects, values }: CheckInput): CheckResult[] {
  const deployment = workloadsOf(objects).find(({ kind }) => kind === 'Deployment');
  if (!deployment || deploymentLimits(deployment.object.spec, 1).surge === 0) return [];
  const mode = values.persistence.accessMode;
  if (mode === 'ReadWriteMany') return [pass('Several pods may use the volume.')];

  const type = getNode(given, ['updateStrategy', 'type']);
  return [
    warn('updateStrategy RollingUpdate cannot hand over a single-writer volume.', {
      evidence: [
        `updateStrategy.type: ${type ?? 'RollingUpdate'}`,
        `PVC ${claimOfDeployment(objects)}: ${mode}`,
      ],
      remedies: [
        {
          text: 'Leave the strategy to the chart, which then uses Recreate.',
          changes: [{ path: ['updateStrategy'], value: undefined }],
        },
      ],
    }),
  ];
}

const hasDataClaim = ({ values, objects }: CheckInput): boolean =>
  values.persistence.enabled && claimOfDeployment(objects) !== '';

/** Name of the PVC that the Deployment mounts as /data; empty if there is none. */
function claimOfDeployment(objects: CheckInput['objects']): string {
  const input = xervWorkloadsIn(objects).find(({ kind }) => kind === 'Deployment');
  const data = listAt(input, 'spec', 'template', 'spec', 'volumes').find(
    (volume) => textAt(volume, 'name') === 'data',
  );
  return textAt(data, 'persistentVolumeClaim', 'claimName');
}
