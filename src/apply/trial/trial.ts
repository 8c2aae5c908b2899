// In a trial, a node pulls the new images and XERV validates the new pipeline while the old pods still serve.

import { servers } from '../../base/backends.ts';
import { cut, joinWithAnd } from '../../base/text.ts';
import { mayHaveHappened } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { refusalOf } from '../../cluster/failures/refusal.ts';
import { timeWithoutOutages } from '../../cluster/hiccups/patience.ts';
import { anyObject, type Pod } from '../../cluster/objects/objects.ts';
import { isAuthContainer, isCanary, xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { poll } from '../poll.ts';
import { createSecrets, stepFailure } from '../steps/prepare.ts';
import { type Attempt, type Step, type StepResult, unfinished } from '../steps/step.ts';
import { type Admission, admitTrial } from './admit-trial.ts';
import { type Trial, trialSeconds } from './trial-pod.ts';
import { type TrialResult, watchTrial, withoutAnswer } from './watch-trial.ts';

/** Such as `the new image and pipeline`, or `the canary’s new image`. */
export function describeTrial({ template, newImages, hasNewPipeline }: Trial): string {
  const server = bundledServerOf(template);
  if (server) return `the new ${servers[server].product} image`;
  const subjectOf = (name: string) => {
    if (name === xervContainer) return 'image';
    return isAuthContainer(template.spec, name) ? 'proxy image' : `image of ${name}`;
  };
  const subjects = [...newImages.map(subjectOf), ...(hasNewPipeline ? ['pipeline'] : [])];
  const whose = isCanary(template) ? 'the canary’s' : 'the';
  return `${whose} new ${joinWithAnd(subjects)}`;
}

export function trialStep(trial: Trial): Step {
  return {
    kind: 'trial',
    name: `try ${describeTrial(trial)} in a short-lived pod`,
    why: 'before a pod stops, so that a mistake takes nothing down',
    meanwhile: `XERV keeps running; up to ${trialSeconds} s, or longer if a pull fails`,
    doneText: 'the trial found no problem',
    writes: true,
    run: (attempt) => runTrial(attempt, trial),
  };
}

async function* runTrial(attempt: Attempt, trial: Trial): AsyncGenerator<ReleaseEvent, StepResult> {
  const { deps, change } = attempt;
  // The pod reads the pipeline from the Secret that the upgraded pods will read.
  const secrets = change.secrets.filter(({ pending }) => pending.backend === 'pipeline');
  const end = await createSecrets(attempt, trial.hasNewPipeline ? secrets : []);
  if (end) return end;

  const deadline = timeWithoutOutages(deps) + trialSeconds * 1000;
  let result = yield* runPod(attempt, trial, deadline);
  if (result.kind === 'unknown' && result.isRefusedByNode && trial.nodeName)
    result = yield* runPod(attempt, { ...trial, nodeName: undefined }, deadline);

  if (result.kind === 'passed') return undefined;
  if (result.kind === 'failed') return { kind: 'trial-failed', diagnoses: result.diagnoses };
  if (result.kind === 'cut-off') return stepFailure(attempt, result.failure, 'finish the trial');
  if (result.kind === 'unknown')
    yield notice(
      `The trial gave no result, so the ${change.action} continued: ${result.why}`,
      'warning',
      'until-next-change',
    );
  return unfinished;
}

async function* runPod(
  attempt: Attempt,
  trial: Trial,
  deadline: number,
): AsyncGenerator<ReleaseEvent, TrialResult> {
  const { pod, failure } = await createPod(attempt, trial);
  const { name } = pod.metadata;
  const result = failure
    ? withoutAnswer(failure)
    : yield* watchTrial(attempt, trial, name, deadline);
  // If the answer was lost, the pod may exist.
  if (!failure || mayHaveHappened(failure))
    yield* deleteTrialPods(attempt.deps, attempt.change.target.namespace, [name]);
  return result;
}

/** How many seconds a quota gets to release the share of an earlier trial pod. */
const quotaSeconds = 10;

/** Creates the pod, and tries again while a quota is full or the API server is busy. */
async function createPod({ deps, change, signal }: Attempt, trial: Trial): Promise<Admission> {
  const { namespace, release } = change.target;
  const create = (pod: object) => deps.api.post(paths.pods(namespace), pod, anyObject);
  // There is always a first round, which assigns this.
  let admission!: Admission;
  for await (const _ of poll(deps, { pauseMilliseconds: 1000, limit: quotaSeconds, signal })) {
    admission = await admitTrial(release, trial, create, deps.typedTimeoutSeconds);
    if (!mayFindRoom(admission)) break;
  }
  return admission;
}

function mayFindRoom({ failure }: Admission): boolean {
  const reason = failure && !failure.isHiccup && refusalOf(failure)?.reason;
  return reason === 'quota' || reason === 'busy';
}

/** Returns the step that deletes the trial pods of killed commands, if there are any. */
export function deleteEndedTrials(pods: readonly Pod[]): Step[] {
  const names = pods.map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return [
    {
      kind: 'supporting',
      name: `delete the ended trial ${names.length === 1 ? 'pod' : 'pods'} ${cut(names, 3).join(', ')}`,
      why: 'a command that was killed could not do it',
      writes: true,
      run: ({ deps, change }) => deleteTrialPods(deps, change.target.namespace, names),
    },
  ];
}

/** A failed deletion only warns, because a trial pod ends by itself and harms nothing. */
export async function* deleteTrialPods(
  { api }: ReleaseWriter,
  namespace: string,
  names: readonly string[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  let result: StepResult;
  for (const name of names) {
    const deleted = await api.delete(`${paths.pods(namespace)}/${name}`);
    if (deleted.ok || deleted.failure.kind === 'not-found') continue;
    yield notice(`Could not delete the trial pod ${name}: ${deleted.failure.message}`, 'warning');
    result = unfinished;
  }
  return result;
}
