import { refusalOf } from '../../cluster/failures/refusal.ts';
import type { ApiFailure, ApiResult } from '../../cluster/types.ts';
import { makeTrialPod, type Trial, type TrialForm, trialForms } from './trial-pod.ts';

type TrialPod = ReturnType<typeof makeTrialPod>;

/** The pod that was sent last, and the API server's refusal if it was not admitted either. */
export interface Admission {
  readonly pod: TrialPod;
  readonly failure?: ApiFailure;
}

/**
 * Sends one form of the trial pod after the other, until the API server admits one. The last form is
 * closest to the workload's own pods, so its refusal says best what is missing.
 * @param send creates the pod, or makes a dry run of that
 */
export async function admitTrial(
  release: string,
  trial: Trial,
  send: (pod: TrialPod) => Promise<ApiResult<unknown>>,
  pullSeconds?: number,
): Promise<Admission> {
  const [first, ...others] = trialForms;
  const offer = async (form: TrialForm): Promise<Admission> => {
    const pod = makeTrialPod(release, trial, form, pullSeconds);
    const sent = await send(pod);
    return sent.ok ? { pod } : { pod, failure: sent.failure };
  };
  let admission = await offer(first);
  for (const form of others)
    if (admission.failure && isAboutPod(admission.failure)) admission = await offer(form);
  return admission;
}

/** Whether admission has refused this pod, so that another one might pass. */
export function isAboutPod(failure: ApiFailure): boolean {
  const reason = refusalOf(failure)?.reason;
  if (reason) return !['forbidden', 'busy', 'no-dry-run'].includes(reason);
  return failure.kind === 'forbidden' || failure.kind === 'invalid';
}
