import { paths } from '../../cluster/api/paths.ts';
import { type Pod, pod as podObject } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { isStuckOnImage } from '../../release/rollout/causes/image.ts';
import { type Attempt, type Step, type StepResult, unfinished } from './step.ts';

/** Returns the step that replaces the pods whose pull has failed, if there are any. */
export function pullAgainSteps(pods: readonly Pod[]): Step[] {
  const names = pods.filter(isStuckOnImage).map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return [
    {
      kind: 'delete-broken-pods',
      name: `replace the waiting ${names.join(', ')}, to pull the image again`,
      why: 'after a failed pull, a node waits up to five minutes before the next one',
      writes: true,
      stops: names,
      run: (attempt) => deleteStuckPods(attempt, names),
    },
  ];
}

async function* deleteStuckPods(
  { deps: { api }, change }: Attempt,
  names: readonly string[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  let result: StepResult;
  for (const name of names) {
    const path = `${paths.pods(change.target.namespace)}/${name}`;
    // The pod may have started since the review.
    const read = await api.get(path, podObject);
    if (read.ok && !isStuckOnImage(read.value)) continue;
    const deleted = read.ok ? await api.delete(path, { uid: read.value.metadata.uid ?? '' }) : read;
    if (deleted.ok || deleted.failure.kind === 'not-found') continue;
    yield notice(`Could not delete pod ${name}: ${deleted.failure.message}`, 'warning');
    result = unfinished;
  }
  return result;
}
