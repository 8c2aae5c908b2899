import { retainPatch } from '../../apply/keep-claims.ts';
import type { Problem } from '../../base/errors.ts';
import { typedCommand } from '../../cli/own-command.ts';
import { nameForKubectl } from '../../cluster/objects/identity.ts';
import {
  allWorkloadsOf,
  isKeptByHelm,
  type ManifestObject,
} from '../../cluster/objects/manifest.ts';
import { whereToEdit } from '../../cluster/objects/object-owner.ts';
import { describeDoubt } from '../../cluster/objects/owner.ts';
import { describeAtRisk } from '../../release/pipelines/forgotten.ts';
import type { AtRiskPipelines } from '../../release/preview.ts';
import type { TargetState } from '../../release/record/target-state.ts';
import { describeUnrecorded } from '../../release/record/unrecorded.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import type { Command } from '../../shell/command.ts';
import { findObjects } from '../hand-over/find-objects.ts';
import type { Session } from '../session.ts';

type Reader = Pick<Session, 'api' | 'access' | 'target'>;

/** Stops an uninstall of a XERV that has no record: helm cannot remove it, and its pods need our Secrets. */
export async function stillRunsProblem(
  reader: Reader,
  state: TargetState,
  atRisk: AtRiskPipelines | undefined,
  signal: AbortSignal,
): Promise<Problem> {
  const { target } = reader;
  const { owner, unrecorded } = state;
  const pipelines = atRisk
    ? [
        describeAtRisk(atRisk, 'all', 'Save them first:'),
        ...atRisk.pipelines.map(({ save }) => save),
      ]
    : [];
  const removal =
    owner && !owner.mayHaveGone
      ? [`Remove XERV ${whereToEdit(owner)}.`]
      : [
          ...(owner ? [describeDoubt(owner)] : []),
          'Remove XERV where you apply it from, or delete its objects. The volumes stay:',
          ...(await removalCommands(reader, unrecorded?.workloads ?? [], signal)),
        ];

  return {
    message: describeUnrecorded(state, target),
    why: 'Without that record, uninstall cannot stop XERV. It would only delete what the pods still need.',
    next: [
      ...pipelines,
      ...removal,
      `Then remove what is left: ${typedCommand(target, {}, 'uninstall')}`,
    ].join('\n'),
  };
}

async function removalCommands(
  reader: Reader,
  workloads: readonly ManifestObject[],
  signal: AbortSignal,
): Promise<Command[]> {
  const { target } = reader;
  const { objects } = await findObjects(reader, workloads, false, signal);
  const removed = objects.filter(
    ({ kind, metadata }) => kind !== 'PersistentVolumeClaim' && !isKeptByHelm(metadata.annotations),
  );
  const namespaces = new Set(removed.map(({ metadata }) => metadata.namespace));
  const retain = JSON.stringify(retainPatch);
  return [
    ...allWorkloadsOf(workloads)
      .filter(
        ({ object }) => object.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete',
      )
      .map(({ name }) => kubectlCommand(target, 'patch', `statefulset/${name}`, '-p', retain)),
    ...[...namespaces].map((namespace = target.namespace) => {
      const names = removed
        .filter(({ metadata }) => metadata.namespace === namespace)
        .map(nameForKubectl);
      return kubectlCommand({ ...target, namespace }, 'delete', ...names);
    }),
  ];
}
