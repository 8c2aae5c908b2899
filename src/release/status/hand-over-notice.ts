import { ownCommand } from '../../cli/own-command.ts';
import { gitOpsToolOf, isHelmEntry } from '../../cluster/objects/helm-fields.ts';
import { allWorkloadsOf } from '../../cluster/objects/manifest.ts';
import type { TargetState } from '../record/target-state.ts';
import type { Target } from '../target.ts';

/** Asks for a hand-over while Flux or Argo CD shares the workloads with helm. */
export function handOverNotice({ kind, owner, workloads }: TargetState, target: Target): string[] {
  if (kind === 'copy' || !gitOpsToolOf(owner) || !workloads.ok) return [];
  const entries = allWorkloadsOf(workloads.value).flatMap(
    ({ object }) => object.metadata.managedFields,
  );
  if (!entries.some(isHelmEntry)) return [];
  const step = owner?.mayHaveGone ? `If ${owner.name} still syncs XERV, make` : 'Make';
  return [
    `helm still owns fields of XERV, so what you remove in Git stays in the cluster.\n${step} helm let go: ${ownCommand(target, 'hand-over')}`,
  ];
}
