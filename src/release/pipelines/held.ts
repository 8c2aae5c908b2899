import pMap from 'p-map';
import type { Pod } from '../../cluster/objects/objects.ts';
import { askXervWithoutLimit } from '../pods/ask-xerv.ts';
import { readFromXerv, type XervAccess } from '../pods/request-xerv.ts';
import { defines } from './definition.ts';

/** A pipeline's definition, or why XERV returned none. */
export type PipelineRead =
  | { readonly definition: string; readonly way: 'proxy' | 'exec' }
  | {
      readonly definition?: undefined;
      readonly why: string;
      readonly status?: number | undefined;
      /** Set if XERV answered with something else, as the crate xerv-cli 0.1.0 does. */
      readonly isWithheld?: true;
    };

/** A pipeline that XERV in a pod has now. */
export type HeldPipeline = PipelineRead & {
  readonly pod: Pod;
  /** Its id, such as `hello@v1`. */
  readonly pipeline: string;
};

export interface HeldPipelines {
  readonly held: readonly HeldPipeline[];
  /** The names of the pods that answered. */
  readonly asked: readonly string[];
  readonly unreachable: { readonly pod: string; readonly why: string }[];
}

/** Asks XERV in each pod for its pipelines and their definitions. */
export async function readHeld(
  access: XervAccess,
  namespace: string,
  pods: readonly Pod[],
  signal?: AbortSignal,
): Promise<HeldPipelines> {
  const answers = await askXervWithoutLimit(access, namespace, pods, signal);
  const ids = new Map(answers.flatMap((one) => (one.answered ? [[one.pod, one.pipelines]] : [])));
  const listed = pods.flatMap((pod) =>
    (ids.get(pod.metadata.name) ?? []).map((pipeline) => ({ pod, pipeline })),
  );
  return {
    held: await pMap(
      listed,
      async (one) => ({
        ...one,
        ...(await readPipeline(access, namespace, one.pod, one.pipeline, signal)),
      }),
      { concurrency: 16 },
    ),
    asked: [...ids.keys()],
    unreachable: answers.flatMap((one) => (one.answered ? [] : { pod: one.pod, why: one.why })),
  };
}

/** Reads a pipeline's definition. Only a definition with that pipeline's name counts. */
export async function readPipeline(
  access: XervAccess,
  namespace: string,
  pod: Pod,
  id: string,
  signal?: AbortSignal,
): Promise<PipelineRead> {
  const reply = await readFromXerv(access, namespace, pod, pipelinePath(id), signal);
  if (reply.ok)
    return defines(reply.body, id)
      ? { definition: reply.body, way: reply.way }
      : { why: 'this XERV does not return pipeline definitions', isWithheld: true };
  // XERV never decodes a path, so it does not find names with a space or an accent.
  const why = reply.status === 404 ? 'XERV does not return a pipeline with such a name' : reply.why;
  return { why, status: reply.status };
}

/** XERV needs the `@` as it is. */
export const pipelinePath = (id: string): string =>
  `/pipelines/${encodeURI(id).replace(/[/?#]/g, encodeURIComponent)}`;
