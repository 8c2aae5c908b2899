import { ownCommand } from '../../cli/own-command.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { fileOf } from '../../release/pipelines/forgotten.ts';
import {
  findLost,
  listIds,
  processOf,
  type SavedPipeline,
  stashName,
} from '../../release/pipelines/stash.ts';
import { askXerv } from '../../release/pods/ask-xerv.ts';
import { readRunningPods } from '../../release/pods/running-pods.ts';
import type { ForgottenPipelines } from '../../release/preview.ts';
import { isPodReady } from '../../release/rollout/snapshot.ts';
import type { Target } from '../../release/target.ts';
import { kubectlCommand } from '../../shell/cluster-commands.ts';
import { redeploy } from '../pipelines/redeploy.ts';
import { removeFiles, savePipelines, writeStash } from '../pipelines/save.ts';
import type { Step, StepContext, StepEnd } from './step.ts';

export interface PipelineInput {
  readonly forgotten: ForgottenPipelines | undefined;
  /** What an unfinished change has saved. */
  readonly stashed: readonly SavedPipeline[];
  /** The pods that may stop. */
  readonly pods: readonly Pod[];
}

/** The steps that carry pipelines over a restart: one before pods stop, one when the new ones are ready. */
export function pipelineSteps(
  target: Target,
  { forgotten, stashed, pods }: PipelineInput,
): { readonly before: readonly Step[]; readonly after: readonly Step[] } {
  const { pipelines = [], unasked = [] } = forgotten ?? {};
  if (pipelines.length === 0 && stashed.length === 0) return { before: [], after: [] };
  // A pod that has just answered knows better: somebody may have deleted its pipeline.
  const answered = pods
    .filter(({ metadata }) => !unasked.some(({ pod }) => pod === metadata.name))
    .map(processOf);
  const earlier = stashed.filter(({ process }) => !answered.includes(process));
  const secret = `Secret ${stashName(target)}`;
  const all = [...earlier, ...pipelines];
  const files = [...new Set(all.map(fileOf))].join(', ');
  const save: Step = {
    step: `save the pipelines to ${files} and to ${secret}`,
    why: 'pods forget them when they stop',
    writes: true,
    run: (change) => saveAll(change, pipelines, earlier),
  };
  const restore: Step = {
    step:
      all.length > 0
        ? `deploy ${listIds(all)} again, then delete the files and ${secret}`
        : `delete ${secret}`,
    why: 'as soon as the pods are ready',
    writes: true,
    run: deployAgain,
  };
  return { before: all.length > 0 ? [save] : [], after: [restore] };
}

async function* saveAll(
  { deps, plan: { target }, done }: StepContext,
  pipelines: ForgottenPipelines['pipelines'],
  earlier: readonly SavedPipeline[],
): AsyncGenerator<ReleaseEvent, StepEnd | undefined> {
  const { saved, problem } = await savePipelines(deps, target.namespace, pipelines, earlier);
  if (problem) return { problem };
  done.pipelines = { saved, isStashed: await writeStash(deps.api, target, saved) };
  if (!done.pipelines.isStashed)
    yield notice(
      `Secret ${stashName(target)} could not be written, so only the files hold the pipelines.`,
      'warning',
    );
  return undefined;
}

async function deployAgain({ deps, plan, done }: StepContext): Promise<StepEnd | undefined> {
  const { target } = plan;
  const { namespace } = target;
  const { saved = [] } = done.pipelines ?? {};
  const running = await Promise.all(
    workloadsOf(plan.manifest.objects).map((one) => readRunningPods(deps.api, namespace, one)),
  );
  if (!running.every((one) => one !== undefined))
    return { problem: { message: 'The pods could not be read to deploy the pipelines again.' } };
  const pods = running.flat().filter(isPodReady);
  const undeployed = await redeploy(
    deps,
    namespace,
    await findLost(deps.api, namespace, saved),
    pods,
  );
  const left = undeployed.map((one) => one.saved);
  const failures = undeployed.flatMap(({ failure }) => failure ?? []);
  await removeFiles(saved.filter((one) => !left.includes(one)));
  // Another try would not help those for which no pod is free.
  const isWritten = await writeStash(deps.api, target, failures.length > 0 ? left : []);
  done.pipelines = { saved: left, isStashed: isWritten && failures.length > 0 };
  done.xerv = await askXerv(deps, namespace, pods);
  if (failures.length === 0) return undefined;
  return {
    problem: {
      message: `${listIds(left)} could not be deployed again.`,
      why: failures.join('\n'),
      next: `To stop later changes from trying: ${kubectlCommand(target, 'delete', 'secret', stashName(target))}`,
    },
  };
}

/** However a change ends, it says where the pipelines are that XERV no longer has. */
export async function withSavedPipelines(
  event: ReleaseEvent,
  { deps, plan, done }: StepContext,
): Promise<ReleaseEvent> {
  if (event.type !== 'outcome' || !done.pipelines) return event;
  const { target, forgotten } = plan;
  const { saved, isStashed } = done.pipelines;
  // After a failed rollout, the old pods still have theirs. After Ctrl+C, they are about to stop.
  const left =
    event.outcome === 'failed' && isStashed
      ? await findLost(deps.api, target.namespace, saved)
      : saved;
  await removeFiles(saved.filter((one) => !left.includes(one)));
  const files = left.map(fileOf);
  const why =
    event.outcome === 'done'
      ? 'Not deployed again, because each pod holds only one pipeline'
      : 'Saved pipelines';
  const advice =
    files[0] === undefined
      ? []
      : [
          `${why}: ${files.join(', ')}`,
          ...(isStashed ? ['The next upgrade, rollback or restart deploys them again.'] : []),
          `To make one part of the release: ${ownCommand(target, 'upgrade', '--pipeline', files[0])}`,
        ];
  return { ...event, saved: forgotten?.pipelines ?? [], next: [...event.next, ...advice] };
}
