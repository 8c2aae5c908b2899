// XERV keeps pipelines in memory. This finds those that stopping pods would take with them.

import pMap from 'p-map';
import type { Problem } from '../../base/errors.ts';
import { hasFeature } from '../../base/xerv-features.ts';
import { shareReads } from '../../cluster/api/share-reads.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { splitImage } from '../../values/image-name.ts';
import type { XervAccess } from '../pods/request-xerv.ts';
import type { AtRiskPipelines, Disruption } from '../preview.ts';
import { isSamePipeline } from './definition.ts';
import { type HeldPipelines, readHeld } from './held.ts';
import { manualCommands } from './manual-commands.ts';
import { type OwnPipeline, readOwnPipeline, sourceOfPod } from './own.ts';

export interface AtRiskInput {
  readonly target: CommandTarget;
  readonly wanted: readonly ManifestObject[];
  /** The pods that may stop; undefined if they cannot be read. */
  readonly pods: readonly Pod[] | undefined;
  /** The pipeline that the new pods load. */
  readonly own?: OwnPipeline | undefined;
}

/** The pipelines of these pods that no Secret of the release holds: somebody posted them by hand. */
export async function readPosted(
  access: XervAccess,
  { target: { namespace }, pods = [], own }: Omit<AtRiskInput, 'wanted'>,
  signal?: AbortSignal,
): Promise<HeldPipelines> {
  const read = await readHeld(access, namespace, pods.filter(forgetsPipelines), signal);
  // Most pods load the same Secret.
  const api = shareReads(access.api);
  const posted = await pMap(
    read.held,
    async (one) => {
      const source = sourceOfPod(one.pod.spec);
      const loaded = await readOwnPipeline(api, namespace, source, signal);
      const isOwn = [loaded?.definition, own?.definition].some(
        (definition) => definition !== undefined && isSamePipeline(one, definition),
      );
      return isOwn ? [] : [one];
    },
    { concurrency: 16 },
  );
  return { ...read, held: posted.flat() };
}

/** The running version decides, not the one being deployed. */
export function forgetsPipelines(pod: Pod): boolean {
  const { tag } = splitImage(xervContainerOf(pod.spec)?.image ?? '');
  return !hasFeature('keptPipelines', { tag: tag || 'latest' });
}

/**
 * Posted pipelines as the review and JSON show them, without their definitions.
 * @returns undefined if no pipeline is at risk
 */
export function findAtRisk(
  { held, unreachable }: HeldPipelines,
  { target, wanted, pods }: AtRiskInput,
): AtRiskPipelines | undefined {
  if (pods && held.length === 0 && unreachable.length === 0) return undefined;
  return {
    pipelines: held.flatMap((one) =>
      one.definition === undefined ? [] : manualCommands(target, one, wanted),
    ),
    unsaved: held.flatMap((one) =>
      one.definition === undefined
        ? {
            pod: one.pod.metadata.name,
            pipeline: one.pipeline,
            why: one.why,
            ...(one.isWithheld && { isWithheld: true }),
          }
        : [],
    ),
    unasked: unreachable,
    isComplete: pods !== undefined && unreachable.length === 0,
  };
}

/** Finds a pipeline that was deployed after the review, which therefore did not name it. */
export async function findNewPipeline(
  access: XervAccess,
  { pods = [], ...input }: Omit<AtRiskInput, 'wanted'>,
  reviewed: AtRiskPipelines | undefined,
): Promise<Problem | undefined> {
  const { pipelines = [], unsaved = [], unasked = [] } = reviewed ?? {};
  const asked = pods.filter(({ metadata }) => !unasked.some(({ pod }) => pod === metadata.name));
  const { held } = await readPosted(access, { ...input, pods: asked });
  const added = held.find(({ pod, pipeline }) =>
    [...pipelines, ...unsaved].every(
      (one) => one.pod !== pod.metadata.name || one.pipeline !== pipeline,
    ),
  );
  return (
    added && {
      message: `Pipeline ${added.pipeline} was deployed to ${added.pod.metadata.name} in the meantime.`,
      why: 'It is lost when the pod stops.',
      next: 'Run this again: it shows the pipelines that XERV has now.',
    }
  );
}

/**
 * What the user should know before the pods stop.
 * @param saving what happens to the pipelines that can be saved
 */
export function describeAtRisk(
  { pipelines, unsaved, unasked, isComplete, advice }: AtRiskPipelines,
  disruption: readonly Disruption[] | 'all',
  saving = describeSaving(pipelines),
): string {
  const names = [...pipelines, ...unsaved].map(({ pod, pipeline }) => `${pipeline} in ${pod}`);
  const forgets =
    disruption === 'all' || disruption.some(({ restarts }) => restarts > 0)
      ? 'Stopping the pods clears'
      : 'If a pod must restart for its volume to grow, that clears';
  const which = unasked[0]
    ? ` (${unasked.map(({ pod }) => pod).join(', ')}: ${unasked[0].why})`
    : '';
  const text = [
    `${forgets} the deployed pipelines${names.length > 0 ? `: ${names.join(', ')}` : ''}.`,
    ...(pipelines.length > 0 ? [saving] : []),
    ...new Set(unsaved.map(({ pipeline, why }) => `${pipeline} cannot be saved: ${why}.`)),
    ...(isComplete
      ? []
      : [`Some pods could not be queried${which}. Their pipelines are not saved.`]),
  ].join(' ');
  return advice ? `${text}\n${advice}` : text;
}

function describeSaving(pipelines: AtRiskPipelines['pipelines']): string {
  const back = pipelines.filter(({ isLeftOut }) => !isLeftOut);
  const left = pipelines.filter(({ isLeftOut }) => isLeftOut);
  return [
    ...(back.length > 0
      ? [
          `This saves ${listIds(back)} for the new pods. A saved pipeline returns only after the whole rollout, unlike one from --pipeline.`,
        ]
      : []),
    ...(left.length > 0
      ? [`No pod will be free for ${listIds(left)}, so this saves it to a file instead.`]
      : []),
  ].join(' ');
}

/** Such as `hello@v1, orders@v1`. */
export const listIds = (pipelines: readonly { readonly pipeline: string }[]): string =>
  [...new Set(pipelines.map(({ pipeline }) => pipeline))].join(', ');
