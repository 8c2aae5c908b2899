import { DeployError, type Problem } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import type { RunInPod } from '../process/run-in-pod.ts';
import type { ApiResult, ReadApi } from '../types.ts';

interface Access {
  readonly api: ReadApi;
  readonly runInPod: RunInPod;
}

/**
 * Runs reads on which a safeguard depends. They take a failed request for something that this user
 * cannot know, and continue without the safeguard. After a hiccup, a second try would keep it.
 * @returns their result, and a problem if a hiccup or a swapped kubeconfig has left a gap in it
 */
export async function noticeGaps<A extends Access, T>(
  access: A,
  read: (access: A) => Promise<T>,
): Promise<{ readonly result: T; readonly gap: Problem | undefined }> {
  const { api } = access;
  let gap: Problem | undefined;
  const note = async <V>(answer: Promise<ApiResult<V>>, isPodList = false) => {
    const result = await answer;
    if (result.ok) return result;
    const { isHiccup, status = 0, message, swap } = result.failure;
    gap ??= swap;
    // Pipelines are lost with unlisted pods, so there any failure of the server itself counts.
    if (isHiccup || (isPodList && status >= 500)) gap ??= describeGap(message);
    return result;
  };
  const watched: Access = {
    api: {
      ...api,
      get: (...request) => note(api.get(...request)),
      list: (path, ...rest) => note(api.list(path, ...rest), path.includes('/pods?')),
      listMetadata: (...request) => note(api.listMetadata(...request)),
      text: (...request) => note(api.text(...request)),
    },
    runInPod: async (...command) => {
      const result = await access.runInPod(...command);
      if (!result.ran) gap ??= result.isHiccup ? describeGap(result.why) : result.swap;
      return result;
    },
  };

  const result = await read({ ...access, ...watched });
  return { result, gap };
}

/**
 * Works like {@link noticeGaps}, for a plan.
 * @throws DeployError (3) if the reads have a gap
 */
export async function refuseGaps<A extends Access, T>(
  access: A,
  read: (access: A) => Promise<T>,
): Promise<T> {
  const { result, gap } = await noticeGaps(access, read);
  if (gap) throw new DeployError(exitCodes.notReady, gap);
  return result;
}

const describeGap = (why: string): Problem => ({
  message:
    'The API server stopped answering, so it is unknown which pods and pipelines this would affect.',
  why,
  next: 'Check your connection to the cluster (VPN, proxy), then try again.',
});
