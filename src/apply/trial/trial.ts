// In a trial, a node pulls the new image and XERV validates the new pipeline while the old pods still serve.

import { cut } from '../../base/text.ts';
import { paths } from '../../cluster/api/paths.ts';
import { anyObject, type Pod } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { createSecrets } from '../steps/prepare.ts';
import type { Step, StepContext, StepEnd } from '../steps/step.ts';
import { makeTrialPod, type Trial, trialSeconds } from './trial-pod.ts';
import { type TrialResult, watchTrial } from './watch-trial.ts';

export function trialStep(trial: Trial): Step {
  const { hasNewImage, hasNewProxyImage, hasNewPipeline } = trial;
  const subjects = [
    ...(hasNewImage ? ['image'] : []),
    ...(hasNewProxyImage ? ['proxy image'] : []),
    ...(hasNewPipeline ? ['pipeline'] : []),
  ];
  return {
    step: `try the new ${new Intl.ListFormat('en-GB').format(subjects)} in a short-lived pod`,
    why: 'before a pod stops, so that a mistake takes nothing down',
    meanwhile: `XERV keeps running; this takes at most ${trialSeconds} s`,
    result: 'the trial is over',
    writes: true,
    isTrial: true,
    run: (change) => runTrial(change, trial),
  };
}

async function* runTrial(
  change: StepContext,
  trial: Trial,
): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const { deps, plan } = change;
  const { namespace, release } = plan.target;
  // The pod reads the pipeline from the Secret that the upgraded pods will read.
  const secrets = plan.secrets.filter(({ pending }) => pending.backend === 'pipeline');
  const end = await createSecrets(change, trial.hasNewPipeline ? secrets : []);
  if (end) return end;

  const pod = makeTrialPod(release, trial);
  const { name } = pod.metadata;
  const created = await deps.api.post(paths.pods(namespace), pod, anyObject);
  const result: TrialResult = created.ok
    ? await watchTrial(change, trial, name)
    : { kind: 'unknown', why: created.failure.message };
  // If the answer was lost, the pod may exist.
  if (created.ok || created.failure.status === undefined)
    yield* deleteTrialPods(deps, namespace, [name]);

  if (result.kind === 'failed') return { kind: 'trial-failed', diagnoses: result.diagnoses };
  if (result.kind === 'unknown')
    yield notice(`The upgrade continues without the trial's answer: ${result.why}`, 'warning');
  return undefined;
}

/** Returns the step that deletes the trial pods of killed commands, if there are any. */
export function deleteEndedTrials(pods: readonly Pod[]): Step[] {
  const names = pods.map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return [
    {
      step: `delete the ended trial ${names.length === 1 ? 'pod' : 'pods'} ${cut(names, 3).join(', ')}`,
      why: 'a command that was killed could not do it',
      writes: true,
      run: ({ deps, plan }) => deleteTrialPods(deps, plan.target.namespace, names),
    },
  ];
}

/** A failed deletion only warns, because a trial pod ends by itself and harms nothing. */
export async function* deleteTrialPods(
  { api }: ReleaseWriter,
  namespace: string,
  names: readonly string[],
): AsyncGenerator<ReleaseEvent, undefined> {
  for (const name of names) {
    const deleted = await api.delete(`${paths.pods(namespace)}/${name}`);
    if (!deleted.ok && deleted.failure.kind !== 'not-found')
      yield notice(`Could not delete the trial pod ${name}: ${deleted.failure.message}`, 'warning');
  }
}
