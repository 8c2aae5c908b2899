import { ownCommand } from '../../cli/own-command.ts';
import { apiWorkloadsOf } from '../../cluster/objects/manifest.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice, withAdvice } from '../../release/outcome.ts';
import { listIds } from '../../release/pipelines/forgotten.ts';
import {
  findLost,
  readStash,
  type SavedPipeline,
  stashName,
} from '../../release/pipelines/stash.ts';
import { askXerv } from '../../release/pods/ask-xerv.ts';
import { readRunningPods } from '../../release/pods/running-pods.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import type { Target } from '../../release/target.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { redeploy } from '../pipelines/redeploy.ts';
import { fetchPipelines, replaceInStash, writeFiles, writeStash } from '../pipelines/save.ts';
import { type Attempt, type Step, type StepResult, stepFailed, unfinished } from './step.ts';

export interface PipelineInput {
  /** The pipelines for which a pod will be free, including any that an unfinished change has saved. */
  readonly returning: readonly SavedPipeline[];
  /** The pipelines for which no pod will be free. They are written to files. */
  readonly leftOut: readonly SavedPipeline[];
  /** Whether an unfinished change has left the Secret with its saved pipelines. */
  readonly hasStash: boolean;
  /** The XERV processes that answered. Their answers replace their pipelines in the Secret. */
  readonly answered: readonly string[];
}

/** Returns the steps that save the pipelines before pods stop, and deploy them after the rollout. */
export function pipelineSteps(
  target: Target,
  { returning, leftOut, hasStash, answered }: PipelineInput,
): { readonly before: readonly Step[]; readonly after: readonly Step[] } {
  const pipelines = [...returning, ...leftOut];
  if (pipelines.length === 0 && !hasStash) return { before: [], after: [] };
  const secret = `Secret ${stashName(target)}`;
  const save: Step = {
    kind: 'supporting',
    name: `save ${listIds(pipelines)} in ${secret}`,
    why: 'pods lose their pipelines when they stop',
    writes: true,
    run: (attempt) => savePipelines(attempt, answered),
  };
  const parts = [
    ...(returning.length > 0 ? [`deploy ${listIds(returning)} again`] : []),
    ...(leftOut.length > 0 ? [`write ${listIds(leftOut)} to a file`] : []),
  ];
  const restore: Step = {
    kind: 'supporting',
    name: [...parts, `${parts.length > 0 ? 'then ' : ''}delete ${secret}`].join(', '),
    why: 'after the whole rollout',
    writes: true,
    run: (attempt) => deployAgain(attempt, { answered, leftOut }),
  };
  return { before: pipelines.length > 0 ? [save] : [], after: [restore] };
}

async function* savePipelines(
  { deps, change: { target, atRisk }, progress }: Attempt,
  answered: readonly string[],
): AsyncGenerator<ReleaseEvent, StepResult> {
  const [{ fetched, problem }, stash] = await Promise.all([
    fetchPipelines(deps, target.namespace, atRisk?.pipelines ?? []),
    readStash(deps.api, target),
  ]);
  if (problem) return stepFailed(problem);
  const saved = [
    ...stash.pipelines.filter(({ process }) => !answered.includes(process)),
    ...fetched,
  ];
  const isStashed =
    !stash.unreadable && (await writeStash(deps.api, target, saved, stash.resourceVersion));
  const written = await writeFiles(deps.cleanup, isStashed ? [] : saved);
  if (written.problem) return stepFailed(written.problem);
  progress.savedPipelines = { saved, isStashed };
  if (isStashed) return undefined;
  const files = [...written.files.values()].join(', ');
  yield notice(
    `Secret ${stashName(target)} could not be written, so the pipelines are in ${files}. Delete them when XERV has them again.`,
    'warning',
  );
  return unfinished;
}

async function deployAgain(
  { deps, change, progress }: Attempt,
  { answered, leftOut }: Pick<PipelineInput, 'answered' | 'leftOut'>,
): Promise<StepResult> {
  const { target } = change;
  const { namespace } = target;
  // The change has no step that saves pipelines if the Secret held only outdated ones at the review.
  const { saved, isStashed } = progress.savedPipelines ?? { saved: [], isStashed: true };
  const running = await Promise.all(
    apiWorkloadsOf(change.manifest.objects).map((workload) =>
      readRunningPods(deps.api, namespace, workload),
    ),
  );
  if (!running.every((pods) => pods !== undefined))
    return stepFailed({ message: 'The pods could not be read to deploy the pipelines again.' });

  const pods = running.flat().filter(isPodReady);
  const lost = await findLost(deps.api, namespace, saved);
  const undeployed = await redeploy(deps, namespace, lost, pods);
  const left = undeployed.map((pipeline) => pipeline.saved);
  const failures = undeployed.flatMap(({ failure }) => failure ?? []);

  // Pipelines without a free pod go to files instead of the Secret, since a retry would not help.
  const { files } = await writeFiles(deps.cleanup, left);
  const waiting = undeployed.flatMap((pipeline) =>
    pipeline.failure || !files.has(pipeline.saved) ? pipeline.saved : [],
  );
  const processes = [...answered, ...saved.map(({ process }) => process)];
  const isStashGone = !isStashed || (await replaceInStash(deps.api, target, processes, waiting));
  const isAsPlanned = isStashGone && waiting.length === 0 && left.length <= leftOut.length;

  progress.savedPipelines = { saved: left, isStashed: isStashed && waiting.length > 0 };
  progress.xervAnswers = await askXerv(deps, namespace, pods);
  if (failures.length === 0) return isAsPlanned ? undefined : unfinished;
  return stepFailed({
    message: `${listIds(left)} could not be deployed again.`,
    why: failures.join('\n'),
    next: `To stop later changes from trying: ${kubectlCommand(target, 'delete', 'secret', stashName(target))}`,
  });
}

/** However a change ends, the pipelines that XERV no longer has go to files, and the outcome names them. */
export async function withSavedPipelines(
  event: ReleaseEvent,
  { deps, change, progress }: Attempt,
): Promise<ReleaseEvent> {
  if (event.type !== 'outcome' || !progress.savedPipelines) return event;
  const { target, atRisk } = change;
  const { saved, isStashed } = progress.savedPipelines;

  // After a failed rollout, old pods may still have their pipelines. After Ctrl+C, those pods are about to stop.
  const left =
    event.outcome === 'failed' && isStashed
      ? await findLost(deps.api, target.namespace, saved)
      : saved;
  const { files, problem } = await writeFiles(deps.cleanup, left);

  const [firstFile] = files.values();
  const why =
    event.outcome === 'done'
      ? 'Not deployed again, because each pod holds only one pipeline'
      : 'Saved pipelines';
  const stashNote = `Secret ${stashName(target)} holds ${listIds(left)}. The next upgrade, rollback or restart continues from there.`;
  const advice = [
    ...(firstFile ? [`${why}: ${[...new Set(files.values())].join(', ')}`] : []),
    ...(problem ? [problem.message] : []),
    ...(isStashed && left.length > 0 ? [stashNote] : []),
    ...(firstFile
      ? [
          `To make it the release’s pipeline: ${ownCommand(target, 'upgrade', '--pipeline', firstFile)}`,
        ]
      : []),
  ];

  const shown = (atRisk?.pipelines ?? []).map((reviewed) => {
    const [, file = reviewed.file] =
      [...files].findLast(
        ([{ pod, pipeline }]) => pod === reviewed.pod && pipeline === reviewed.pipeline,
      ) ?? [];
    return { ...reviewed, file };
  });

  return withAdvice({ ...event, saved: shown }, advice);
}
