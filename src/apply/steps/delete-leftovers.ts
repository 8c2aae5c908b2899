import { cut } from '../../base/text.ts';
import { paths } from '../../cluster/api/paths.ts';
import type { Pod, Workload } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { type Attempt, type Step, type StepResult, unfinished } from './step.ts';

/**
 * While an ended pod is still listed, a Deployment with the strategy Recreate does not notice that its
 * last pod has stopped. It then runs no pod until its progress deadline: kubernetes/kubernetes#128798.
 */
export const isStalledByLeftovers = (workload: Workload | undefined): boolean =>
  workload?.spec.strategy?.type === 'Recreate';

/** Returns the step that deletes these ended pods, if there are any. */
export function deleteLeftovers(pods: readonly Pod[]): Step[] {
  if (pods.length === 0) return [];
  const names = pods.map(({ metadata }) => metadata.name);
  const listed = cut(names, 3).join(', ');
  return [
    {
      kind: 'supporting',
      name:
        pods.length === 1
          ? `delete the old pod ${listed}, which has ended`
          : `delete the old pods ${listed}, which have ended`,
      why: 'otherwise Kubernetes may wait ten minutes before it starts the new pod',
      writes: true,
      deletesEnded: names,
      run: (attempt) => deletePods(attempt, pods),
    },
  ];
}

/** A failed deletion only warns, because Kubernetes eventually continues on its own. */
async function* deletePods(
  { deps, change }: Attempt,
  pods: readonly Pod[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  for (const { name, uid = '' } of pods.map(({ metadata }) => metadata)) {
    const deleted = await deps.api.delete(`${paths.pods(change.target.namespace)}/${name}`, {
      uid,
    });
    if (deleted.ok || deleted.failure.kind === 'not-found') continue;
    const why = deleted.failure.message;
    yield notice(
      `The new pod may start late. Could not delete pod ${name}: ${why}`,
      'warning',
      'until-next-change',
    );
    return unfinished;
  }
  return undefined;
}
