import { isDeepStrictEqual } from 'node:util';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { Api } from '../../cluster/types.ts';
import { parseDefinition, readPipeline } from '../../release/pipelines/forgotten.ts';
import type { SavedPipeline } from '../../release/pipelines/stash.ts';
import { askXervPatiently } from '../../release/pods/ask-xerv.ts';
import { requestXerv, type XervAccess, type XervReply } from '../../release/pods/request-xerv.ts';

/** A pipeline that is not back. */
export interface Undeployed {
  readonly saved: SavedPipeline;
  /** Why it failed; undefined if every pod has another pipeline. */
  readonly failure: string | undefined;
}

/**
 * Gives each saved pipeline to a pod of its own, since XERV holds only one. A pod that has it already
 * counts, so a second attempt adds no copies.
 * @param pods the ready pods; those that have not restarted keep what they have
 */
export async function redeploy(
  access: XervWriter,
  namespace: string,
  pipelines: readonly SavedPipeline[],
  pods: readonly Pod[],
): Promise<Undeployed[]> {
  const answers = await askXervPatiently(access, namespace, pods);
  const held = new Map(answers.flatMap((one) => (one.answered ? [[one.pod, one.pipelines]] : [])));
  const [unreached] = answers.flatMap((one) => (one.answered ? [] : `${one.pod}: ${one.why}`));
  const taken = new Set<Pod>();
  const namesake = ({ pod }: SavedPipeline) => pods.find(({ metadata }) => metadata.name === pod);
  const findHolder = async (
    candidates: readonly Pod[],
    { pipeline, definition }: SavedPipeline,
  ) => {
    for (const pod of candidates.filter((one) => held.get(one.metadata.name)?.includes(pipeline))) {
      const read = await readPipeline(access, namespace, pod, pipeline);
      // XERV prints the nodes of a definition in any order.
      if (read.ok && isDeepStrictEqual(parseDefinition(read.body), parseDefinition(definition)))
        return pod;
    }
    return undefined;
  };
  const undeployed: Undeployed[] = [];
  // A StatefulSet's pods first get their own back.
  for (const saved of pipelines.toSorted((a, b) => Number(!namesake(a)) - Number(!namesake(b)))) {
    const open = pods.filter((pod) => !taken.has(pod));
    const free = open.filter(({ metadata }) => held.get(metadata.name)?.length === 0);
    const pod =
      free.find((one) => one === namesake(saved)) ?? (await findHolder(open, saved)) ?? free[0];
    if (!pod) {
      if (!(await findHolder(pods, saved))) undeployed.push({ saved, failure: unreached });
      continue;
    }
    taken.add(pod);
    if (!free.includes(pod)) continue;
    const reply = await postToXerv(access, namespace, pod, '/pipelines', saved.definition);
    // 409: it has this id already, because an answer got lost or another command was faster.
    if (reply.ok || reply.status === 409) held.set(pod.metadata.name, [saved.pipeline]);
    else undeployed.push({ saved, failure: `${pod.metadata.name}: ${reply.why}` });
  }
  return undeployed;
}

export type XervWriter = XervAccess & { readonly api: Api };

/** Posts YAML, which may hold passwords and so never becomes an argument. */
export function postToXerv(
  { api, runInPod }: XervWriter,
  namespace: string,
  pod: Pod,
  path: string,
  input: string,
): Promise<XervReply> {
  return requestXerv(runInPod, (url, limit) => api.postYaml(url, input, limit), {
    namespace,
    pod,
    path,
    input,
  });
}
