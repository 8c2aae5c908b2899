import type { Diagnosis } from '../events.ts';
import { hasEnded } from '../pods/leftovers.ts';
import { waitingForController } from './causes/awaited.ts';
import { findClaimCauses } from './causes/claim.ts';
import { findContainerCauses } from './causes/container.ts';
import { findControllerCauses } from './causes/controller.ts';
import { withNodeOutages } from './causes/dead-node.ts';
import { endedCause, findForbiddenSysctl, findRepeatedEnds } from './causes/ended.ts';
import { findImageCauses } from './causes/image.ts';
import { withMeshCutOff } from './causes/mesh-cut-off.ts';
import { findBlockedUpdates, findStuckPods } from './causes/old-pods.ts';
import type { AdviceContext, CauseContext, PossibleCause } from './causes/possible-cause.ts';
import { findPreparationCauses } from './causes/preparation.ts';
import { onlyPulls } from './causes/pull.ts';
import { findSchedulingCauses } from './causes/scheduling.ts';
import { findUnreadyCauses } from './causes/unready.ts';
import { onlyEarlierCrashes } from './earlier-crash.ts';
import { withPodsAhead } from './movement.ts';
import { nameValues } from './name-values.ts';
import {
  isBelowPartition,
  isCurrentPod,
  isPodReady,
  type Snapshot,
  type WorkloadSnapshot,
} from './snapshot.ts';
import { findUnproven, type Unproven } from './staying-up.ts';

export interface DiagnoseOptions extends AdviceContext {
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** A watch knows these better than one snapshot shows them. */
  readonly unproven?: readonly Unproven[] | undefined;
}

/**
 * Finds all suspected causes in a snapshot, most important first. During a rolling update, an old
 * pod only counts if it blocks the update.
 */
export function findPossibleCauses(snapshot: Snapshot, options: DiagnoseOptions): PossibleCause[] {
  const context: CauseContext = {
    ...options,
    snapshot,
    unproven: options.unproven ?? findUnproven(snapshot, options.now),
  };
  const causes = findBareCauses(context);
  return withPodsAhead(causes, causes).map((one) => completeCause(one, context));
}

/** Adds the values, and what the checks know, to the diagnosis of a bare cause. */
export const completeCause = (cause: PossibleCause, context: CauseContext): PossibleCause =>
  withMeshCutOff(nameValues(cause, context), context);

/** Finds the same causes without naming their values, which would take most of a watch's CPU time. */
export function findBareCauses(context: CauseContext): PossibleCause[] {
  const { snapshot } = context;
  const found = [
    ...snapshot.workloads.flatMap((workload) => findControllerCauses(workload, context)),
    ...snapshot.claims.flatMap((claim) => findClaimCauses(claim, context)),
    ...snapshot.workloads.flatMap(
      (workload) =>
        findForbiddenSysctl(workload, context) ?? [
          ...podCauses(workload, context),
          ...findRepeatedEnds(workload, context),
        ],
    ),
    ...snapshot.workloads.flatMap((workload) => findBlockedUpdates(workload, context)),
    ...snapshot.workloads.flatMap((workload) => findStuckPods(workload, context)),
  ];
  return withNodeOutages(found, context).sort((one, other) => rank(one) - rank(other));
}

function podCauses(workload: WorkloadSnapshot, context: CauseContext): PossibleCause[] {
  return workload.pods
    .filter((pod) => isCurrentPod(workload, pod) || isBelowPartition(workload, pod))
    .filter((pod) => !pod.metadata.deletionTimestamp)
    .flatMap((pod) => {
      if (isPodReady(pod)) return findContainerCauses(pod, context);
      if (hasEnded(pod)) return [endedCause(pod, context)];
      const clear = [
        ...findImageCauses(pod, context),
        ...findContainerCauses(pod, context),
        ...findPreparationCauses(pod, context),
        ...findSchedulingCauses(workload, pod, context),
      ];
      return clear.length > 0
        ? clear.map((one) => waitingForController(one, pod, context))
        : findUnreadyCauses(pod, context);
    });
}

/** Root causes first: a pod that was never created cannot crash. */
const order: readonly Diagnosis['cause'][] = [
  'gone',
  'pods-refused',
  'config',
  'image-pull',
  'unbound-claim',
  'unmounted-volume',
  'no-sandbox',
  'evicted',
  'out-of-memory',
  'crash-loop',
  'unschedulable',
  'not-ready',
  'unknown',
];

function rank({ settles, diagnosis }: PossibleCause): number {
  return rankCertainty(settles) * order.length + order.indexOf(diagnosis.cause);
}

function rankCertainty(settles: PossibleCause['settles']): number {
  if (settles === 'now') return 0;
  return settles === 'never' ? 2 : 1;
}

/** Whether the pods only wait for an image or for their next start. */
export const hasNotFailed = (diagnoses: readonly Diagnosis[]): boolean =>
  onlyPulls(diagnoses) || onlyEarlierCrashes(diagnoses);

/** Merges possible causes with the same cause into one diagnosis, which lists the other objects. */
export function toDiagnoses(possibleCauses: readonly PossibleCause[]): Diagnosis[] {
  const groups = Map.groupBy(possibleCauses, ({ group }) => group);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    if (others.length === 0) return [first.diagnosis];
    const names = others.map(({ diagnosis }) => diagnosis.object.replace(/^\S+ /, ''));
    return [
      {
        ...first.diagnosis,
        evidence: [...first.diagnosis.evidence, `the same with ${names.join(', ')}`],
      },
    ];
  });
}
