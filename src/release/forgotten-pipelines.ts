import { type ManifestObject, workloadsOf } from '../cluster/manifest.ts';
import type { Pod } from '../cluster/objects.ts';
import type { ReadApi } from '../cluster/types.ts';
import { type CommandTarget, kubectlCommand } from '../command-text.ts';
import { hasFeature } from '../xerv-features.ts';
import { addressOf, askXerv, type XervAnswer, xervPath } from './ask-xerv.ts';
import type { Disruption, ForgottenPipelines } from './preview.ts';
import { readSnapshot, releaseShape } from './read-snapshot.ts';
import type { WorkloadSnapshot } from './snapshot.ts';

interface ForgottenInput {
  readonly target: CommandTarget;
  /** The objects of the live release. */
  readonly former: readonly ManifestObject[];
  readonly wanted: readonly ManifestObject[];
  /** The pods that stop or restart. */
  readonly disruption: readonly Disruption[] | 'all';
}

/**
 * Asks XERV in the pods that stop or restart for its pipelines: it keeps them in memory.
 * @returns undefined if nothing is forgotten
 */
export async function findForgotten(
  api: ReadApi,
  { target, former, wanted, disruption }: ForgottenInput,
  signal?: AbortSignal,
): Promise<ForgottenPipelines | undefined> {
  if (!stopsPods(disruption) || hasFeature('keptPipelines')) return undefined;
  const { namespace } = target;
  const read = await readSnapshot(api, namespace, releaseShape(former), signal);
  if (!read.ok) return { pipelines: [], isComplete: false };
  const stopping = read.value.workloads.flatMap((workload) =>
    podsToStop(workload, disruption).map((pod) => ({ pod, workload })),
  );
  const pods = stopping.map(({ pod }) => pod);
  const answers = await askXerv(api, namespace, pods, signal);
  const kubectl = (...args: string[]) => kubectlCommand({ ...target, namespace: '' }, ...args);
  const pipelines = stopping.flatMap(({ pod, workload }) => {
    const { name } = pod.metadata;
    const answer = answers.find((one) => one.pod === name);
    if (!answer?.answered) return [];
    const [before, after] = [addressOf(pod), addressAfter(pod, workload, wanted)];
    return answer.pipelines.map((pipeline) => {
      const file = `./${`${name}-${pipeline}.yaml`.replace(/[^\w@.-]/g, '-')}`;
      const url = encodeURI(`${xervPath(namespace, after)}/pipelines`);
      const path = encodeURI(`${xervPath(namespace, before)}/pipelines/${pipeline}`);
      return {
        pod: name,
        pipeline,
        path,
        file,
        // Pasted after the restart, a plain `>` would empty the only copy.
        save: `${kubectl('get', '--raw', path)} > ${file}.new && mv ${file}.new ${file}`,
        deploy: kubectl('create', '--raw', url, '-f', file),
      };
    });
  });
  const isComplete = answers.every(({ answered }) => answered);
  return isComplete && pipelines.length === 0 ? undefined : { pipelines, isComplete };
}

const stopsPods = (disruption: ForgottenInput['disruption']): boolean =>
  disruption === 'all' || disruption.some(({ restarts }) => restarts > 0);

/** A StatefulSet stops its highest pods; of a Deployment, it may be any. */
function podsToStop(
  { kind, name, replicas, pods }: WorkloadSnapshot,
  disruption: ForgottenInput['disruption'],
): readonly Pod[] {
  if (disruption === 'all') return pods;
  const own = disruption.filter(({ workload }) => workload === `${kind}/${name}`);
  const count = own.reduce((sum, { restarts }) => sum + restarts, 0);
  if (count === 0 || kind === 'Deployment') return count === 0 ? [] : pods;
  return pods.filter((pod) => ordinalOf(pod, name) >= replicas - count);
}

/** Where to deploy a pod's pipelines after the change: only a StatefulSet's pods keep their names. */
function addressAfter(
  pod: Pod,
  { kind, name }: WorkloadSnapshot,
  wanted: readonly ManifestObject[],
): string {
  const workloads = workloadsOf(wanted);
  const same = workloads.find((one) => one.kind === kind && one.name === name);
  const { replicas, template } = same?.object.spec ?? {};
  const stays = kind === 'StatefulSet' && ordinalOf(pod, name) < (replicas ?? Infinity);
  return stays && template
    ? addressOf({ ...pod, spec: template.spec })
    : `services/${same?.name ?? workloads[0]?.name ?? name}:http`;
}

const ordinalOf = ({ metadata }: Pod, set: string) => Number(metadata.name.slice(set.length + 1));

/**
 * What the user should know before the pods stop.
 * @param saving what happens to the pipelines that are known
 */
export function describeForgotten(
  { pipelines, isComplete }: ForgottenPipelines,
  disruption: ForgottenInput['disruption'],
  saving = 'They are saved to files first. The end says how to deploy them again.',
): string {
  const names = pipelines.map(({ pod, pipeline }) => `${pipeline} in ${pod}`).join(', ');
  const forgets = stopsPods(disruption)
    ? 'This makes XERV forget'
    : 'If a pod must restart for its volume to grow, XERV forgets';
  return [
    `${forgets} its pipelines, the workflows that you gave it${names && `: ${names}`}.`,
    ...(names ? [saving] : []),
    ...(isComplete ? [] : ['Not all pods could be asked for theirs: save those yourself.']),
  ].join(' ');
}

/** The commands that keep the pipelines if something else makes the change, or its end is never seen. */
export function keepByHand({ pipelines }: ForgottenPipelines): string[] {
  if (pipelines.length === 0) return [];
  return [
    'To save them yourself, before the change:',
    ...pipelines.map(({ save }) => `  ${save}`),
    'To deploy them again afterwards:',
    ...pipelines.map(({ deploy }) => `  ${deploy}`),
  ];
}

/**
 * The commands that deploy the saved pipelines once XERV runs again.
 * @param answers what XERV says now: a pod that did not restart still has its pipelines
 */
export function deployAgain(
  saved: ForgottenPipelines['pipelines'],
  answers: readonly XervAnswer[] = [],
): string[] {
  const lost = saved.filter(
    ({ pod, pipeline }) =>
      !answers.some((one) => one.pod === pod && one.answered && one.pipelines.includes(pipeline)),
  );
  const commands = [...new Set(lost.map(({ deploy }) => deploy))];
  if (commands.length === 0) return [];
  // Through a Service, nobody knows which pod will answer.
  const isByChance = commands.filter((one) => one.includes('/services/')).length > 1;
  return [
    'Deploy the saved pipelines again:',
    ...commands.map((one) => `  ${one}`),
    ...(isByChance
      ? ['Each pod takes only one. After an error 500, try again: another pod may answer.']
      : []),
  ];
}
