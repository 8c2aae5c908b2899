import type { Pod } from '../../cluster/objects/objects.ts';
import type { Api } from '../../cluster/types.ts';
import { readHeld } from '../../release/pipelines/held.ts';
import { placePipelines } from '../../release/pipelines/place.ts';
import type { SavedPipeline } from '../../release/pipelines/stash.ts';
import { requestXerv, type XervAccess, type XervReply } from '../../release/pods/request-xerv.ts';

/** A saved pipeline that could not be deployed again. */
export interface Undeployed {
  readonly saved: SavedPipeline;
  /** The reason for the failure. It is undefined if every pod already has another pipeline. */
  readonly failure: string | undefined;
}

/**
 * Deploys saved pipelines to the pods that are free.
 * @param pods the ready pods. A pod that has not restarted keeps its pipeline.
 */
export async function redeploy(
  access: XervWriter,
  namespace: string,
  pipelines: readonly SavedPipeline[],
  pods: readonly Pod[],
): Promise<Undeployed[]> {
  const { held, asked, unreachable } = await readHeld(access, namespace, pods);
  const candidates = pods
    .map((pod) => ({
      pod,
      name: pod.metadata.name,
      holds: held.filter((entry) => entry.pod === pod),
    }))
    .filter(({ name }) => asked.includes(name));
  const { placed, left } = placePipelines(pipelines, candidates);
  const [unreached] = unreachable.map(({ pod, why }) => `${pod}: ${why}`);
  const undeployed = left.map((saved) => ({ saved, failure: unreached }));
  for (const [saved, { pod, name }] of placed) {
    const reply = await postToXerv(access, namespace, pod, '/pipelines', saved.definition);
    // 409 means that XERV already has this id, because an answer got lost or another command was faster.
    if (!reply.ok && reply.status !== 409)
      undeployed.push({ saved, failure: `${name}: ${reply.why}` });
  }
  return undeployed;
}

export type XervWriter = XervAccess & { readonly api: Api };

/** Posts YAML, which may hold passwords and so never becomes an argument. */
export function postToXerv(
  access: XervWriter,
  namespace: string,
  pod: Pod,
  path: string,
  input: string,
): Promise<XervReply> {
  return requestXerv(access, (url, ...options) => access.api.postYaml(url, input, ...options), {
    namespace,
    pod,
    path,
    input,
  });
}
