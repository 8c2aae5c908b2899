import { xervFeatures } from '../../base/xerv-features.ts';
import { memberClaims } from '../../cluster/objects/stateful-set-claims.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { claims } from '../../facts/reads/claims.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import { currentWorkload } from '../../facts/reads/workload.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { cmd } from '../../shell/command.ts';
import { fail, orElse, pass, unread, warn } from '../results.ts';
import { podShortages } from '../shared/quotas.ts';
import { deletesWhenScaled, scalingPolicyPath } from '../shared/scaling-down.ts';
import { fewerReplicas } from '../shared/workloads.ts';
import { newClaims } from '../storage/claims.ts';
import { volumeShortages } from '../storage/volume-quota.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';

export const isRaft = ({ values }: Pick<CheckInput, 'values'>): boolean =>
  values.dispatch.backend === 'raft';

/** The number of raft members. */
export const raftChecks: readonly Check[] = [
  {
    id: 'XV-205',
    category: 'backend',
    title: 'Raft has an odd number of replicas, at least three',
    why: `The Raft protocol needs more than half of its members: two of three, or three of five. An even number only adds cost. ${xervFeatures.raftCluster.missing}`,
    fix: 'Run 3, 5 or 7 replicas.',
    reads: 'dispatch.backend, replicaCount; for the fix, the namespace’s quotas',
    applies: isRaft,
    run: judgeMembers,
  },
  {
    id: 'XV-209',
    category: 'backend',
    title: 'Raft members join and leave in safe steps',
    why: 'The Raft protocol can lose its majority if several members join or leave at once. The volume of a removed member holds stale state if it comes back.',
    fix: 'Change the number with upgrade --replicas, which adds or removes the members in steps. Delete the PVCs of removed members before you add members again.',
    reads: 'replicaCount; the live StatefulSet’s replicas, and existing PVCs',
    applies: (input) => isRaft(input) && input.live !== undefined,
    run: async (input, cluster) => {
      const { values, live: recorded, target } = input;
      const after = values.replicaCount;
      const live = await cluster.read(currentWorkload, 'the live StatefulSet');
      if (live?.kind !== 'StatefulSet') return pass('There is no StatefulSet yet.');
      const change: MemberChange = { name: live.name, before: live.replicas, after };
      const result = judgeChange(change, input);
      // Scaled to 0: the PVCs belong to the members that will come back.
      if (change.before === 0) return result;
      // Members that someone has scaled away still belong to the release, and so do their PVCs.
      const members = Math.max(change.before, Number(recorded?.replicaCount ?? 0));
      if (after <= members) return result;
      const left = await judgeLeftoverClaims({ ...change, before: members }, target, cluster).catch(
        unread,
      );
      return [result, left].flat();
    },
  },
];

async function judgeMembers(input: CheckInput, cluster: ClusterReader): Promise<CheckResult> {
  const count = input.values.replicaCount;
  const evidence = [`replicaCount: ${count}`];
  const use = (value: number, text: string): Remedy => ({
    text,
    changes: [{ path: ['replicaCount'], value }],
  });
  const grow = async (value: number, words: string): Promise<Remedy> =>
    (await hasQuotaFor(value, input, cluster))
      ? use(value, `Run ${words} replicas.`)
      : { text: `Ask the namespace’s owner to raise the quota, then run ${words}.` };

  if (count === 1)
    return warn('One raft replica: XERV is down whenever that pod is.', {
      evidence,
      remedies: [await grow(3, 'three')],
    });
  if (count === 2)
    return fail('Two raft replicas have no majority if one is down.', {
      evidence,
      remedies: [await grow(3, 'three')],
    });
  if (count > 0 && count % 2 === 0)
    return warn(`${count} raft replicas are an even number, which only adds cost.`, {
      evidence,
      remedies: [
        await grow(count + 1, String(count + 1)),
        ...(fewerReplicas(input, count).includes(count - 1)
          ? [use(count - 1, `Or ${count - 1}.`)]
          : []),
      ],
    });
  return pass(`There are ${count} raft replicas.`);
}

/** Without room, XV-802 or XV-309 would ask for fewer members again. */
async function hasQuotaFor(
  members: number,
  { objects }: CheckInput,
  cluster: ClusterReader,
): Promise<boolean> {
  const [main] = scheduledWorkloads(objects);
  const found = (await cluster.hint(quotas)) ?? [];
  if (!main || found.length === 0) return true;
  const [live, existing = []] = await Promise.all([
    cluster.hint(currentWorkload),
    cluster.hint(claims),
  ]);
  const pods = [{ ...main, replicas: members - (live?.replicas ?? 0) }];
  const volumes = newClaims(objects, [])
    .filter(({ name }) => name === memberClaims(main.name, 0, 1)[0])
    .flatMap((first) => memberClaims(main.name, 0, members).map((name) => ({ ...first, name })))
    .filter(({ name }) => !existing.some((one) => one.name === name));
  return (
    podShortages(found, pods).length === 0 &&
    volumeShortages(found, volumes, undefined).length === 0
  );
}

interface MemberChange {
  /** Name of the StatefulSet. */
  readonly name: string;
  readonly before: number;
  readonly after: number;
}

function judgeChange(
  { name, before, after }: MemberChange,
  { target, objects }: CheckInput,
): CheckResult {
  if (before === after) return pass('The number does not change.');
  // From 0, all members return at once, with their volumes.
  if (before === 0) return pass(`No member is running; ${after} will come back.`);
  const evidence = [`StatefulSet: ${before} replicas, ${after} requested`];
  if (after < before && deletesWhenScaled(objects))
    return warn(
      `Raft goes from ${before} members to ${after}, and Kubernetes deletes the PVCs of those that stop.`,
      {
        evidence: [...evidence, `${scalingPolicyPath.join('.')}: Delete`],
        remedies: [
          { text: 'Keep their PVCs.', changes: [{ path: scalingPolicyPath, value: 'Retain' }] },
        ],
      },
    );
  if (after === 0)
    return warn(`All ${before} members stop, and XERV with them; their PVCs are kept.`, {
      evidence,
      remedies: [
        { text: 'Keep these PVCs: the members need them to come back.' },
        {
          ...orElse('keep the members running.'),
          changes: [{ path: ['replicaCount'], value: before }],
        },
      ],
    });
  if (after < before)
    return warn(`Raft shrinks from ${before} members to ${after}.`, {
      evidence,
      remedies: [
        {
          text: 'When the removed members have stopped, back up their PVCs. Delete them before you scale up again:',
          command: deleteCommand(memberClaims(name, after, before), target),
        },
      ],
    });
  return pass(`Raft grows from ${before} to ${after} members.`, { evidence });
}

/** A new member that finds the outdated state of an earlier one disagrees with the others. */
async function judgeLeftoverClaims(
  { name, before, after }: MemberChange,
  target: CheckInput['target'],
  cluster: ClusterReader,
): Promise<CheckResult | readonly CheckResult[]> {
  const existing = (await cluster.read(claims)).map((claim) => claim.name);
  const left = memberClaims(name, before, after).filter((claim) => existing.includes(claim));
  if (left.length === 0) return [];
  return warn('New members would start with the data of earlier ones.', {
    evidence: left.map((claim) => `PVC ${claim}: already exists, not used by a current member`),
    remedies: [
      {
        text: 'Delete these PVCs first, unless you need their data:',
        command: deleteCommand(left, target),
      },
    ],
  });
}

function deleteCommand(claims: readonly string[], { namespace }: CheckInput['target']) {
  return cmd`kubectl -n ${namespace} delete pvc ${claims}`;
}
