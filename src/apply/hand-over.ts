import type { Problem } from '../base/errors.ts';
import { counted } from '../base/text.ts';
import { ownCommand } from '../cli/own-command.ts';
import { describeApiFailure } from '../cluster/failures/failure-problem.ts';
import { fieldManager } from '../cluster/objects/field-managers.ts';
import { helmAnnotations, isHelmEntry } from '../cluster/objects/helm-fields.ts';
import { nameInSentence } from '../cluster/objects/identity.ts';
import type { Owner } from '../cluster/objects/object-owner.ts';
import type { ManagedField } from '../cluster/objects/objects.ts';
import type { Release } from '../cluster/types.ts';
import type { ReleaseEvent } from '../release/events.ts';
import {
  concludeCancelled,
  concludeDone,
  concludeFailed,
  type Outcome,
  step,
} from '../release/outcome.ts';
import type { PlanStep } from '../release/preview.ts';
import type { Target } from '../release/target.ts';
import type { ReleaseWriter } from '../release/types.ts';
import { changeMetadata, type ManagedMetadata } from './field-manager.ts';
import { concludeConflict, findReleaseConflict } from './find-conflict.ts';
import { forgetLastDeploy } from './record-deploy.ts';

/** A live object of the release. */
export interface ReleaseObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** Its path in the API. */
  readonly path: string;
  readonly metadata: ManagedMetadata;
}

export interface HandOverPlan {
  readonly target: Target;
  readonly owner: Owner;
  /** The objects that change, the workloads last: `status` asks for a hand-over while helm holds them. */
  readonly objects: readonly ReleaseObject[];
  /** Whether helm's annotations stay, because a HelmRelease needs them. */
  readonly keepsAnnotations: boolean;
  /** What happens to helm's record beside XERV. It is `outside` if HELM_DRIVER names a database. */
  readonly record: 'none' | 'removed' | 'used by Flux' | 'outside';
  /** The installed revision in that record. */
  readonly live: Release | undefined;
  /** Says what the hand-over cannot reach. The outcome repeats it. */
  readonly gaps: readonly string[];
  readonly warnings: readonly string[];
}

/** Our own steps set fields of the chart, too, such as the size of a volume. */
const isFormerOwner = (entry: ManagedField): boolean =>
  isHelmEntry(entry) || entry.manager === fieldManager;

/** The field managers and annotations that a hand-over removes from an object. */
export function helmMarksOf(
  { managedFields, annotations }: ManagedMetadata,
  keepsAnnotations: boolean,
): { readonly managers: readonly string[]; readonly annotations: readonly string[] } {
  const removable = keepsAnnotations ? [] : Object.values(helmAnnotations);
  return {
    managers: [...new Set(managedFields.filter(isFormerOwner).map(({ manager = '' }) => manager))],
    annotations: removable.filter((key) => key in annotations),
  };
}

/** The merge patch of the metadata that removes them. */
export function withoutHelm(metadata: ManagedMetadata, keepsAnnotations: boolean): object {
  const others = metadata.managedFields.filter((entry) => !isFormerOwner(entry));
  const { annotations } = helmMarksOf(metadata, keepsAnnotations);
  return {
    // The API server takes an empty list for "no change", and one empty entry for "no managers".
    managedFields: others.length > 0 ? others : [{}],
    annotations: Object.fromEntries(annotations.map((key) => [key, null])),
  };
}

interface HandOverStep extends PlanStep {
  readonly run: (deps: ReleaseWriter, signal: AbortSignal) => Promise<Problem | undefined>;
}

/** The record goes last, because it names the objects for the next run after an interruption. */
export function handOverSteps(plan: HandOverPlan): HandOverStep[] {
  const steps: HandOverStep[] = [];
  const annotations = plan.keepsAnnotations ? '' : ' and annotations';
  if (plan.objects.length > 0)
    steps.push({
      step: `remove helm’s field manager${annotations} from ${counted(plan.objects.length, 'object')}`,
      why: 'a field that you remove in Git stays as long as helm owns it',
      writes: true,
      run: (deps, signal) => freeObjects(deps, plan, signal),
    });
  if (plan.record === 'removed')
    steps.push({
      step: `delete helm’s record in namespace ${plan.target.namespace}`,
      why: 'helm would still upgrade, roll back or uninstall XERV by it',
      meanwhile: 'its values and revisions are gone for good',
      writes: true,
      run: (deps) => removeRecord(deps, plan),
    });
  return steps;
}

/** Runs a confirmed hand-over. Each object changes in one request, so a later run finishes the rest. */
export async function* handOverRelease(
  deps: ReleaseWriter,
  plan: HandOverPlan,
  signal: AbortSignal,
): AsyncGenerator<ReleaseEvent, Outcome> {
  const { writes } = deps;
  const { target, owner } = plan;
  // Flux makes a revision whenever it likes, and none of them changes this plan.
  const conflict =
    plan.record === 'used by Flux' ? undefined : await findReleaseConflict(deps, plan);
  if (conflict)
    return yield* concludeConflict(
      deps,
      'The hand-over was not started',
      conflict,
      writes.describe(),
    );

  const next = [`Finish it: ${ownCommand(target, 'hand-over')}`];
  const cancel = () => concludeCancelled({ message: 'Cancelled.', state: writes.describe(), next });
  for (const { step: name, run } of handOverSteps(plan)) {
    if (signal.aborted) return yield* cancel();
    yield step(name, 'started');
    const problem = await run(deps, signal);
    if (signal.aborted) return yield* cancel();
    if (problem)
      return yield* concludeFailed(writes.any(), {
        message: 'The hand-over is not finished.',
        state: writes.describe(),
        problems: [problem],
        next,
      });
    yield step(name, 'done');
  }

  return yield* concludeDone({
    message: `Handed release ${target.release} over to ${owner.name}.`,
    state: ['No pod stopped.', ...plan.gaps].join('\n'),
    next: ['From now on, make changes in Git.'],
  });
}

async function freeObjects(
  { api, access }: ReleaseWriter,
  { target, objects, keepsAnnotations }: HandOverPlan,
  signal: AbortSignal,
): Promise<Problem | undefined> {
  for (const object of objects) {
    if (signal.aborted) break;
    const changed = await changeMetadata(api, object.path, (metadata) =>
      withoutHelm(metadata, keepsAnnotations),
    );
    // The tool may have pruned the object since the review.
    if (changed.ok || changed.failure.kind === 'not-found') continue;
    const doing = `change ${nameInSentence(object, target.namespace)}`;
    return describeApiFailure(changed.failure, { doing, access });
  }
  return undefined;
}

async function removeRecord(deps: ReleaseWriter, plan: HandOverPlan): Promise<Problem | undefined> {
  // A helm that has run meanwhile owns fields again, and its record names their objects.
  const conflict = await findReleaseConflict(deps, plan);
  if (conflict) return conflict.problem;
  const { namespace, release: name } = plan.target;
  await forgetLastDeploy(deps, plan.target);
  const removed = await deps.releases.forget({ namespace, name });
  if (removed.ok) return undefined;
  const doing = `delete helm’s record of release ${name}`;
  return describeApiFailure(removed.failure, { doing, access: deps.access });
}
