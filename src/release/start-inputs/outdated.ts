import { advise, ownCommand } from '../../cli/own-command.ts';
import { keyOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { InputDigests, ReadApi, Release } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { apiKeySecretName } from '../../values/api-key.ts';
import { passwordSecretName } from '../../values/bundled-server.ts';
import { splitImage } from '../../values/image-name.ts';
import { readSnapshot, releaseShape } from '../rollout/read-snapshot.ts';
import { isCurrentPod, isPodReady, lacksPods, type WorkloadSnapshot } from '../rollout/snapshot.ts';
import { type ComparedInput, compareInputs, digestsOf } from './compare.ts';

/** How the running pods differ from pods that would start now. */
export interface Outdated {
  /** Whether a Secret or ConfigMap is known or likely to differ. */
  readonly isOutdated: boolean;
  /** What differs or could not be compared, with what to do. */
  readonly notices: readonly string[];
  /** The lines of the notices about what an unfinished change has overwritten under the old pods. */
  readonly untilRestart: readonly string[];
  /** Images that may differ. Only the registry knows. */
  readonly movingTags: readonly string[];
  /** The workloads whose pods differ. */
  readonly affected: readonly WorkloadSnapshot[];
  /** The deleted objects that the notices name, as `Kind/name`. */
  readonly missing: readonly string[];
  readonly digests: InputDigests;
}

type Recorded = Pick<Release, 'manifest' | 'inputDigests'> & Partial<Pick<Release, 'status'>>;

/**
 * Finds Secrets, ConfigMaps and images that changed behind their names. Writes nothing.
 * @param known the live workloads, if the caller has read them
 */
export async function findOutdated(
  api: ReadApi,
  target: CommandTarget,
  { manifest, inputDigests, status = 'deployed' }: Recorded,
  signal?: AbortSignal,
  known?: readonly WorkloadSnapshot[],
): Promise<Outdated> {
  const read = known
    ? undefined
    : await readSnapshot(api, target.namespace, releaseShape(manifest.objects), signal);
  const workloads = known ?? (read?.ok ? read.value.workloads : []);

  const pods = workloads.flatMap((one) => one.pods);
  const inputs = await compareInputs(api, target.namespace, pods, inputDigests, signal);
  const stale = inputs.filter(({ state }) => state !== 'current' && state !== 'unreadable');
  const affected = workloads.filter((one) => stale.some(({ pod }) => one.pods.includes(pod)));
  const missing = stale.filter(({ state }) => state === 'missing');

  const isApiKey = (name: string) => name === apiKeySecretName(target.release);
  const isRegenerated = ({ name }: ComparedInput) =>
    isApiKey(name) ||
    workloads.some(({ server }) => server && name === passwordSecretName(target.release, server));
  const isWrittenByChange = (input: ComparedInput) =>
    isRegenerated(input) ||
    manifest.objects.some((object) => keyOf(object) === `${input.kind}/${input.name}`);

  // Only the old pods have content that is known to work. But if a pod that is not ready has old content,
  // too, then the write came after the change, and may well be its repair.
  const isUnfinished =
    (status !== 'deployed' && stale.some(isWrittenByChange)) || workloads.some(awaitsNewPod);
  const isRepair = stale.some(({ pod }) => workloads.some((one) => isUnreadyNewPod(one, pod)));
  const overwritten =
    isUnfinished && !isRepair ? stale.filter(({ state }) => state !== 'missing') : [];
  const untilRestart = [...new Set(overwritten.map(describeOverwritten))];
  const restartHarms = overwritten.length > 0;

  // After a restart, pods would wait for a missing object. Only generated Secrets are recreated.
  const restartHelps = stale.length > 0 && !restartHarms && missing.every(isRegenerated);

  const describe = (input: ComparedInput) =>
    input.state === 'missing' && restartHelps
      ? [
          `Secret ${input.name} was deleted after the pods started. A restart generates a new ${isApiKey(input.name) ? 'API key' : 'password'}.`,
        ]
      : describeInput(input);
  const lines = [
    ...untilRestart,
    ...new Set(inputs.filter((input) => !overwritten.includes(input)).flatMap(describe)),
    ...(restartHelps ? [restartAdvice(target)] : []),
  ];

  return {
    isOutdated: stale.length > 0,
    notices: lines.length > 0 ? [lines.join('\n')] : [],
    untilRestart,
    movingTags: restartHarms ? [] : workloads.flatMap((one) => describeMovingTags(one, target)),
    affected,
    missing: missingInputs(inputs),
    digests: digestsOf(inputs),
  };
}

const isUnreadyNewPod = (workload: WorkloadSnapshot, pod: Pod): boolean =>
  workload.pods.includes(pod) && isCurrentPod(workload, pod) && !isPodReady(pod);

/** Whether old pods still run in place of a new one that is missing or not ready. */
const awaitsNewPod = (workload: WorkloadSnapshot): boolean =>
  workload.pods.some((pod) => !isCurrentPod(workload, pod)) &&
  (lacksPods(workload) || workload.pods.some((pod) => isUnreadyNewPod(workload, pod)));

const describeOverwritten = ({ kind, name, state }: ComparedInput): string =>
  `${kind} ${name} ${state === 'touched' ? 'may have changed' : 'changed'} after the old pods started. They keep its old content only until they restart.`;

export const missingInputs = (inputs: readonly ComparedInput[]): string[] =>
  inputs.flatMap(({ kind, name, state }) => (state === 'missing' ? `${kind}/${name}` : []));

export function describeInput({ kind, name, key, state }: ComparedInput): string[] {
  const object = `${kind} ${name}`;
  switch (state) {
    case 'current':
      return [];
    case 'changed':
      return [`${object} changed after the pods started. They still use its old content.`];
    case 'touched':
      return [`${object} changed after the pods started. They may still use its old content.`];
    case 'missing':
      return [
        `${object}${key ? ` or its key ${key}` : ''} was deleted after the pods started. Create it again: new pods need it.`,
      ];
    case 'unreadable':
      return [`Could not read ${object} to check whether the pods have its current content.`];
  }
}

const restartAdvice = (target: CommandTarget) =>
  advise('Restart the pods', ownCommand(target, 'restart'));

/** A tag with a full version, a date or a commit is taken to stay. */
const fixedTag = /\d+\.\d+\.\d+|[\da-f]{7}/;

const hasStarted = ({ status }: Pod, container: string): boolean =>
  status.containerStatuses.some(
    ({ name, state, restartCount }) => name === container && (!state.waiting || restartCount > 0),
  );

function describeMovingTags(workload: WorkloadSnapshot, target: CommandTarget): string[] {
  return (workload.live?.spec.template?.spec.containers ?? []).flatMap(
    ({ name, image, imagePullPolicy }) => {
      const { tag, digest } = splitImage(image);
      // A webhook may have rewritten the image of a current pod.
      const pods = workload.pods.filter(
        (pod) =>
          isCurrentPod(workload, pod) || pod.spec.containers.some((one) => one.image === image),
      );
      if (digest || fixedTag.test(tag) || !pods.some((pod) => hasStarted(pod, name))) return [];
      const advice =
        imagePullPolicy === 'Always'
          ? restartAdvice(target)
          : 'Nodes keep the image that they have. To get a newer one, name its version or digest.';
      return [`The tag of ${image} may have moved since the pods started.\n${advice}`];
    },
  );
}
