import { type HandOverPlan, type ReleaseObject, withoutHelm } from '../../apply/hand-over.ts';
import type { Problem } from '../../base/errors.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { checkPermissions, describePermission } from '../../cluster/api/permissions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import { type GitOpsTool, gitOpsToolOf, gitOpsTools } from '../../cluster/objects/helm-fields.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import type { Owner } from '../../cluster/objects/object-owner.ts';
import type { ReleaseDriver } from '../../cluster/types.ts';
import type { Target } from '../../release/target.ts';
import { onCluster } from '../../shell/cluster-commands.ts';
import { type Command, cmd } from '../../shell/command.ts';
import type { Session } from '../session.ts';

/** For objects that do not name their Application, Kustomization or HelmRelease. */
const anySync: Readonly<Record<GitOpsTool, readonly (readonly [what: string, Command])[]>> = {
  Flux: [
    ['a Flux Kustomization', cmd`flux reconcile kustomization NAME -n NAMESPACE`],
    ['a Flux HelmRelease', cmd`flux reconcile helmrelease NAME -n NAMESPACE`],
  ],
  'Argo CD': [['an Argo CD Application', cmd`argocd app sync NAME`]],
};

function syncAdvice(target: Target, owner: Owner | undefined): string {
  const tool = gitOpsToolOf(owner);
  const syncs = owner?.sync
    ? [['it', owner.sync] as const]
    : (tool ? [tool] : gitOpsTools).flatMap((one) => anySync[one]);
  return [
    ...syncs.map(([what, command]) => `To sync ${what}: ${onCluster(target, command)}`),
    `Then hand XERV over: ${ownCommand(target, 'hand-over')}`,
  ].join('\n');
}

/** Explains why a release that neither Flux nor Argo CD manages cannot be handed over. */
export function noToolProblem(target: Target, owner: Owner | undefined): Problem {
  if (owner)
    return {
      message: `${owner.name} manages release ${target.release}.`,
      why: 'hand-over works only with Flux and Argo CD. Another tool may need helm’s record and fields.',
      next: `See what runs: ${ownCommand(target, 'status')}`,
    };
  return {
    message: `Neither Flux nor Argo CD has applied release ${target.release} yet.`,
    why: 'If Argo CD finds no difference, it says Synced without a first sync, even with an automated policy.',
    next: syncAdvice(target, undefined),
  };
}

export function unappliedProblem(
  target: Target,
  owner: Owner,
  workloads: readonly ReleaseObject[],
): Problem {
  return {
    message: `${owner.name} has not applied ${workloads.map((one) => nameInSentence(one, target.namespace)).join(', ')} yet.`,
    why: 'Every workload must be in Git and synced once, or nobody would manage its pods.',
    next: syncAdvice(target, owner),
  };
}

/** Tries each write as a dry run, so that a missing permission or a policy stops nothing halfway. */
export async function findRefusedWrites(
  { api, access }: Session,
  { target, objects, keepsAnnotations, record }: HandOverPlan,
  driver: ReleaseDriver,
  signal: AbortSignal,
): Promise<Problem[]> {
  const { namespace } = target;
  const permission = { verb: 'delete', group: '', resource: `${driver}s`, namespace };
  const [[granted], ...refusals] = await Promise.all([
    checkPermissions(api, record === 'removed' ? [permission] : [], signal),
    ...objects.map(async (one): Promise<Problem[]> => {
      const object = { metadata: withoutHelm(one.metadata, keepsAnnotations) };
      const request = { method: 'merge', path: one.path, object, fieldManager } as const;
      const { result } = await api.dryRun(request, signal);
      if (result.ok || ['not-found', 'conflict'].includes(result.failure.kind)) return [];
      const doing = `change ${nameInSentence(one, target.namespace)}`;
      return [describeApiFailure(result.failure, { doing, access })];
    }),
  ]);
  const problems = refusals.flat();
  if (granted?.ok && !granted.value)
    problems.push({
      message: 'You have no permission to delete helm’s record.',
      next: `Ask a cluster admin for permission to ${describePermission(permission)}.`,
    });
  return problems;
}
