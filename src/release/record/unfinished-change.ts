import type { Problem } from '../../base/errors.ts';
import { ownAnnotations } from '../../base/labels.ts';
import { scaleCommand } from '../../checks/shared/scaling-down.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { type ManifestWorkload, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import type { Release } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { beyondSync } from '../../shell/command.ts';

/** What a guided upgrade wants of the workload in the end, and does not have yet. */
export interface UnfinishedChange {
  readonly replicas?: number;
  /** Size of each volume. */
  readonly size?: string;
}

export const noteKeys = {
  replicas: ownAnnotations.members,
  size: ownAnnotations.volumeSize,
} as const;

/**
 * Annotations for the workload that note an unfinished change. They are valid only while the release is
 * at `revision`: the one from which the change started, or the first of its own two.
 */
export function changeNote(
  change: UnfinishedChange,
  revision: number | undefined,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(change).map(([key, value]) => [
      noteKeys[key as keyof UnfinishedChange],
      `${value} after revision ${revision}`,
    ]),
  );
}

/** Reads the note. `upgrade` finishes the change, and `status` shows it. */
export function unfinishedChange(live: Workload | undefined, revision: number): UnfinishedChange {
  const read = (key: keyof UnfinishedChange) =>
    new RegExp(`^(\\S+) after revision ${revision}$`).exec(
      live?.metadata.annotations[noteKeys[key]] ?? '',
    )?.[1];
  const replicas = read('replicas');
  const size = read('size');
  return {
    ...(replicas !== undefined && { replicas: Number(replicas) }),
    ...(size !== undefined && { size }),
  };
}

/** Such as `7 raft members`. */
export const countReplicas = ({ kind }: Pick<ManifestWorkload, 'kind'>, count: number): string =>
  `${count} ${kind === 'StatefulSet' ? 'raft members' : 'replicas'}`;

/**
 * Says what is half done, and how to finish or undo it.
 * @param live reads a live workload by name
 * @param mayBeUnderWay whether another command may still be at work on the change
 */
export function unfinishedProblems(
  { manifest, revision }: Pick<Release, 'manifest' | 'revision'>,
  target: CommandTarget,
  live: (name: string) => Workload | undefined,
  mayBeUnderWay = false,
): Problem[] {
  const [main] = workloadsOf(manifest.objects);
  const running = main && live(main.name);
  if (!running) return [];
  const { replicas, size } = unfinishedChange(running, revision);
  const state = mayBeUnderWay ? 'is under way, or was interrupted' : 'is not finished';
  const advice = mayBeUnderWay ? 'If it was interrupted, finish it' : 'Finish it';
  const finish = `${advice}: ${beyondSync(ownCommand(target, 'upgrade'))}`;
  const before = main.object.spec.replicas ?? 1;
  const now = running.spec.replicas ?? 1;
  return [
    ...(replicas === undefined
      ? []
      : [
          {
            message: `The change to ${countReplicas(main, replicas)} ${state}${now === replicas ? '' : `: there are ${now}`}.`,
            next: `${finish}\nOr return to ${countReplicas(main, before)}: ${scaleCommand(target, manifest.objects, before, before < now ? 'Retain' : 'Delete')}`,
          },
        ]),
    ...(size === undefined
      ? []
      : [{ message: `The change to volumes of ${size} ${state}.`, next: finish }]),
  ];
}
