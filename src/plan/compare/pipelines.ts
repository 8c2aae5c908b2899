import type { PipelineInput } from '../../apply/steps/keep-pipelines.ts';
import type { Step } from '../../apply/steps/step.ts';
import { commandForValues, typedCommand } from '../../cli/own-command.ts';
import {
  apiWorkloadsOf,
  type ManifestObject,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { findAtRisk, findNewPipeline, readPosted } from '../../release/pipelines/forgotten.ts';
import { readHeld } from '../../release/pipelines/held.ts';
import {
  describeEditedFile,
  describePipelineChange,
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
} from '../../release/pipelines/own.ts';
import { type CandidatePod, placePipelines } from '../../release/pipelines/place.ts';
import { describeUnreadable, processOf, readStash } from '../../release/pipelines/stash.ts';
import type { XervAccess } from '../../release/pods/request-xerv.ts';
import type { AtRiskPipelines } from '../../release/preview.ts';
import type { Change } from '../../release/types.ts';

export interface PipelinePlan extends PipelineInput {
  readonly atRisk: AtRiskPipelines | undefined;
  /** A sentence on what happens to the release's own pipeline. */
  readonly change: string | undefined;
  /** A remark if the pipeline's file has an edit that this change does not deploy. */
  readonly edited: readonly string[];
  readonly remarks: readonly string[];
  readonly precondition: NonNullable<Step['precondition']>;
}

interface Pods {
  /** The pods that may stop; undefined if they cannot be read. */
  readonly stopping: readonly Pod[] | undefined;
  /** All pods of XERV that run now. */
  readonly running: readonly Pod[];
}

/** Finds out what a change does to every pipeline: the release's own, posted ones, and saved ones. */
export async function planPipelines(
  access: XervAccess,
  change: Pick<Change, 'action' | 'target' | 'manifest' | 'running' | 'secrets'>,
  { stopping, running }: Pods,
  signal?: AbortSignal,
): Promise<PipelinePlan> {
  const { api } = access;
  const { target, secrets: planned } = change;
  const wanted = change.manifest.objects;

  const readingStash = readStash(api, target, signal);
  const [before, ownPipeline] = await Promise.all([
    readOwnPipeline(api, target.namespace, pipelineSourceOf(change.running), signal),
    readOwnPipeline(api, target.namespace, pipelineSourceOf(wanted), signal, planned),
  ]);
  const input = { target, wanted, pods: stopping, own: ownPipeline };
  const [posted, stash] = await Promise.all([readPosted(access, input, signal), readingStash]);

  const answered = (stopping ?? [])
    .filter(({ metadata }) => !posted.unreachable.some(({ pod }) => pod === metadata.name))
    .map(processOf);
  const saved = [
    ...stash.pipelines.filter(({ process }) => !answered.includes(process)),
    ...posted.held.flatMap(({ pod, pipeline, definition }) =>
      definition === undefined
        ? []
        : { pod: pod.metadata.name, pipeline, process: processOf(pod), definition },
    ),
  ];

  const staying = running.filter((pod) => !stopping?.includes(pod));
  const { held } = await readHeld(
    access,
    target.namespace,
    saved.length > 0 ? staying : [],
    signal,
  );
  const kept = staying.map((pod) => ({
    name: pod.metadata.name,
    holds: held.filter((entry) => entry.pod === pod),
  }));
  const { left: leftOut } = placePipelines(saved, [
    ...kept,
    ...newPods(wanted, kept, running.length, ownPipeline),
  ]);

  const atRisk = findAtRisk(posted, input);
  const isLeft = (candidate: AtRiskPipelines['pipelines'][number]) =>
    leftOut.some(({ pod, pipeline }) => pod === candidate.pod && pipeline === candidate.pipeline);
  const command = commandForValues(target);
  const keepCommand = typedCommand(target, { pipeline: ['FILE'], 'no-pipeline': [] }, command);
  const edited = change.action === 'rollback' ? [] : await describeEditedFile(target, ownPipeline);

  return {
    atRisk: atRisk && {
      ...atRisk,
      pipelines: atRisk.pipelines.map((pipeline) =>
        isLeft(pipeline) ? { ...pipeline, isLeftOut: true } : pipeline,
      ),
      ...(atRisk.unsaved.length > 0 && { advice: `To keep it, name its file: ${keepCommand}` }),
    },
    returning: saved.filter((pipeline) => !leftOut.includes(pipeline)),
    leftOut,
    hasStash: stash.exists,
    answered,
    change: describePipelineChange(before, ownPipeline, workloadsOf(change.running).length > 0),
    edited,
    remarks: [...edited, ...describeUnreadable(target, stash)],
    precondition: (deps) => findNewPipeline(deps, input, atRisk),
  };
}

/** Predicts the pods that start beside the remaining pods. It assumes that an autoscaler keeps the count. */
function newPods(
  wanted: readonly ManifestObject[],
  staying: readonly CandidatePod[],
  currentCount: number,
  ownPipeline: OwnPipeline | undefined,
): CandidatePod[] {
  const workloads = apiWorkloadsOf(wanted);
  const total = workloads.reduce(
    (sum, { object }) => sum + (object.spec.replicas ?? Math.max(currentCount, 1)),
    0,
  );
  // A Deployment's pods get other names, which no pipeline knows.
  return Array.from({ length: total }, (_, ordinal) => `${workloads[0]?.name}-${ordinal}`)
    .filter((name) => !staying.some((pod) => pod.name === name))
    .slice(0, Math.max(0, total - staying.length))
    .map((name) => ({ name, holds: ownPipeline ? [ownPipeline] : [] }));
}
