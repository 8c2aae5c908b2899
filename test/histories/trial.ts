import {
  type Evidence,
  hasBegunUndo,
  hasDeployed,
  hasFailedTrial,
  madeRevisions,
  runningRevision,
} from './model.ts';
import {
  hasCondition,
  type LiveObject,
  ofKind,
  type Role,
  roleOf,
  type State,
  workloadsOf,
} from './observe.ts';
import { stoppedPods } from './unannounced.ts';
import { readValuesFile } from './world.ts';

/** Yields each way in which a trial was missing, claimed too much, or left something behind. */
export async function* wrongTrials(evidence: Evidence): AsyncIterable<string> {
  yield* leftPods(evidence);
  yield* brokenTrials(evidence);
  if (evidence.rivals.length > 0) return;
  yield* stopsWithoutImage(evidence);
  if (hasFailedTrial(evidence.run)) yield* wrongFailure(evidence);
}

const workloadOf = ({ objects }: State, role: Role) =>
  workloadsOf(objects).find((one) => roleOf(one) === role);

const rolls = (workload: LiveObject | undefined): boolean =>
  workload?.spec.strategy?.type === 'RollingUpdate';

/** For each role, an image that its new pods depend on, and that no node can pull. */
function unpullableImages(evidence: Evidence): Map<Role, string> {
  const { run, before, after } = evidence;
  // A run that ends before helm has made no revision.
  const typed = /--image[= ](\S+)/.exec(run.line)?.[1] ?? '';
  const wanted = madeRevisions(evidence).at(-1)?.images ?? new Map([['stable', [typed]]]);
  const found = new Map<Role, string>();
  for (const [role, images] of wanted) {
    const image = images.find((one) => one.includes('unpullable'));
    if (!image) continue;
    found.set(role, image);
    // Simulated pods become ready without their server, so only a stop that does not wait counts.
    const isNewServer = !['stable', 'canary'].includes(role) && !workloadOf(before, role);
    const [was, is] = [before, after].map((state) => workloadOf(state, 'stable'));
    if (isNewServer && !rolls(was) && (was?.uid !== is?.uid || !rolls(is)))
      found.set('stable', image);
  }
  return found;
}

/** Does not ask the review whether a trial is due, because the review may be wrong. */
function* stopsWithoutImage(evidence: Evidence): Iterable<string> {
  const { run, before, after } = evidence;
  if (!['install', 'upgrade'].includes(run.command)) return;
  for (const [role, image] of unpullableImages(evidence)) {
    const hasRole = (pod: LiveObject) => roleOf(pod) === role;
    const ready = ofKind(before.objects, 'Pod').filter(
      (pod) => hasRole(pod) && hasCondition(pod, 'Ready'),
    );
    // The review names the first pod of a workload that stops untried.
    const untried = run.review?.untried?.join(' ') ?? '';
    if (ready.some(({ name }) => untried.includes(` ${name} stops `))) continue;
    const isRolling = rolls(workloadOf(before, role));
    // The rollback of an untried rollout, or of an earlier failure, may stop pods.
    if (hasBegunUndo(run) && (isRolling || !runningRevision(before))) continue;
    // A Deployment that shrinks stops pods that get no successor.
    const surplus = isRolling ? ready.length - (workloadOf(after, role)?.spec.replicas ?? 0) : 0;
    const stopped = stoppedPods(run, before, after).filter(hasRole);
    if (stopped.length > surplus)
      for (const { name } of stopped) yield `${name} stopped for ${image}.`;
  }
}

/** Every namespace here has room for a trial wherever it admits XERV's pods. */
function* brokenTrials({ run, world }: Evidence): Iterable<string> {
  if (run.steps.length > 0)
    yield* run.review?.untried?.filter((text) => text.includes('refuses a trial pod')) ?? [];
  const ended = run.ends.filter(({ step }) => step.endsWith('in a short-lived pod'));
  const pods = run
    .writes()
    .filter(
      ({ verb, resource, subresource }) => verb === 'create' && resource === 'pods' && !subresource,
    );
  const changes = world.cluster.changesIn(world.namespace);
  for (const [index, { step, state }] of ended.entries()) {
    const pod = pods[index];
    // Ctrl+C may end the step before it has created its pod.
    if (!pod && run.code !== 130) yield `The review lists "${step}", but no pod was admitted.`;
    const hasAnswered = changes.some((one) => one.name === pod?.name && one.hasAnswered);
    if (state === 'done' && !hasAnswered) yield `"${step}" has a tick, but no answer.`;
  }
}

async function* wrongFailure(evidence: Evidence): AsyncIterable<string> {
  const { run, before, after } = evidence;
  if (hasBegunUndo(run) && !runningRevision(before)) return;
  if (typeof run.code === 'number' && run.code !== 4) yield `It exits with ${run.code}.`;
  for (const { name } of stoppedPods(run, before, after)) yield `${name} stopped.`;
  for (const { number } of madeRevisions(evidence)) yield `It made revision ${number}.`;
  for (const { kind, name, uid } of after.objects)
    if (kind === 'Secret' && !before.objects.some((one) => one.uid === uid))
      yield `The new Secret ${name} is left.`;
  if ((await readValuesFile(run.world)) !== run.valuesBefore) yield 'The values file has changed.';
  // A take-over has no revision to mark.
  const [newest] = after.revisions;
  if (newest && !newest.isUntouched) yield 'The newest revision is not marked as untouched.';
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
