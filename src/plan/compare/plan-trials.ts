import { admitTrial, isAboutPod } from '../../apply/trial/admit-trial.ts';
import { describeTrial } from '../../apply/trial/trial.ts';
import type { Trial } from '../../apply/trial/trial-pod.ts';
import { paths } from '../../cluster/api/paths.ts';
import { refusalOf } from '../../cluster/failures/refusal.ts';
import { fieldManager } from '../../cluster/objects/field-managers.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { ReleaseName } from '../../release/target.ts';
import type { DueTrial } from './find-trial.ts';

export interface PlannedTrials {
  readonly trials: readonly Trial[];
  /** Says which ready pods stop, or may stop, before their new image or pipeline was tried, and why. */
  readonly untried: readonly string[];
}

/** Sends each trial's pod as a dry run, so that the review promises only the trials that can happen. */
export async function planTrials(
  api: ReadApi,
  target: ReleaseName,
  due: readonly DueTrial[],
  signal?: AbortSignal,
): Promise<PlannedTrials> {
  const planned = await Promise.all(due.map((one) => planTrial(api, target, one, signal)));
  return {
    trials: planned.flatMap(({ trials }) => trials),
    untried: planned.flatMap(({ untried }) => untried),
  };
}

async function planTrial(
  api: ReadApi,
  { namespace, release }: ReleaseName,
  { trial, exception }: DueTrial,
  signal: AbortSignal | undefined,
): Promise<PlannedTrials> {
  const stops = `${trial.exposedPod} stops with ${describeTrial(trial)} untried`;
  if (exception) return { trials: [], untried: [`Pod ${stops}: ${exception}.`] };
  const path = paths.pods(namespace);
  const { failure } = await admitTrial(release, trial, async (object) => {
    const answer = await api.dryRun({ method: 'create', path, object, fieldManager }, signal);
    return answer.result;
  });
  if (failure && isAboutPod(failure)) {
    // The pod's name is random, and would make every plan of the same change differ.
    const said = failure.message.replace(/^pods "[^"]*" is forbidden: /, '');
    return {
      trials: [],
      untried: [`Pod ${stops}, because the cluster refuses a trial pod: ${said}`],
    };
  }
  // Someone with more rights may apply this plan.
  const mayNotCreate = failure && refusalOf(failure)?.reason === 'forbidden';
  const note = `You may not create pods, which the trial needs. Without that right, pod ${stops}.`;
  return { trials: [trial], untried: mayNotCreate ? [note] : [] };
}
