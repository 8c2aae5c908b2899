import {
  type Evidence,
  hasBegunUndo,
  hasDeployed,
  hasFailedTrial,
  madeRevisions,
  runningRevision,
} from './model.ts';
import { isStable, type State, servingPods, workloadsOf } from './observe.ts';
import { stoppedPods } from './unannounced.ts';
import { readValuesFile } from './world.ts';

/** Yields each way in which a trial was missing, or left something behind. */
export async function* wrongTrials(evidence: Evidence): AsyncIterable<string> {
  yield* leftPods(evidence);
  if (evidence.rivals.length > 0) return;
  yield* stopsWithoutImage(evidence);
  if (hasFailedTrial(evidence.run)) yield* wrongFailure(evidence);
}

const workloadOf = ({ objects }: State) => workloadsOf(objects).find(isStable);

/** Does not ask the review whether a trial is due, because the review may be wrong. */
function* stopsWithoutImage(evidence: Evidence): Iterable<string> {
  const { run, before, after } = evidence;
  if (!['install', 'upgrade'].includes(run.command)) return;
  const image = /--image[= ](\S+)/.exec(run.line)?.[1] ?? madeRevisions(evidence).at(-1)?.image;
  if (!image?.includes('unpullable')) return;
  const rolls = workloadOf(before)?.spec.strategy?.type === 'RollingUpdate';
  // The rollback of an untried rollout, or of an earlier failure, may stop pods.
  if (hasBegunUndo(run) && (rolls || !runningRevision(before))) return;
  // A Deployment that shrinks stops pods that get no successor.
  const surplus = rolls
    ? servingPods(before).filter(isStable).length - (workloadOf(after)?.spec.replicas ?? 0)
    : 0;
  const stopped = stoppedPods(run, before, after).filter(isStable);
  if (stopped.length > surplus)
    for (const { name } of stopped) yield `${name} stopped for ${image}.`;
}

async function* wrongFailure(evidence: Evidence): AsyncIterable<string> {
  const { run, before, after } = evidence;
  if (hasBegunUndo(run) && !runningRevision(before)) return;
  if (typeof run.code === 'number' && run.code !== 4) yield `It exits with ${run.code}.`;
  for (const { number } of madeRevisions(evidence)) yield `It made revision ${number}.`;
  for (const { kind, name, uid } of after.objects)
    if (kind === 'Secret' && !before.objects.some((one) => one.uid === uid))
      yield `The new Secret ${name} is left.`;
  if ((await readValuesFile(run.world)) !== run.valuesBefore) yield 'The values file has changed.';
  if (!after.revisions[0]?.isUntouched) yield 'The newest revision is not marked as untouched.';
}

function* leftPods(evidence: Evidence): Iterable<string> {
  const { run, rivals, before, after } = evidence;
  // Only a command that was killed may leave its pod.
  if (typeof run.code !== 'number') return;
  const hasChanged = rivals.length === 0 && hasDeployed(run) && madeRevisions(evidence).length > 0;
  for (const { name } of after.trialPods) {
    if (run.writes().some((write) => write.name === name)) yield `Its trial pod ${name} is left.`;
    const phase = before.trialPods.find((one) => one.name === name)?.status.phase;
    if (hasChanged && ['Succeeded', 'Failed'].includes(phase))
      yield `The ended trial pod ${name} is left.`;
  }
}
