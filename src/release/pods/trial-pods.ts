import { ownLabels } from '../../base/labels.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { secondsSince } from '../rollout/pod-state.ts';
import type { ReleaseName } from '../target.ts';
import { hasEnded } from './leftovers.ts';

/** Marks a trial pod. It lacks the release's own label, so that nothing of the release selects it. */
export const trialLabels = (release: string): Readonly<Record<string, string>> => ({
  [ownLabels.trialOf]: release,
});

/**
 * A pod that no node has taken never ends. At this age in seconds no command waits for it, even if
 * the clocks of this machine and the cluster differ by minutes.
 */
const abandonedAge = 900;

/** The release's trial pods. A command deletes its own, unless it is killed. Empty if they cannot be read. */
export async function listTrialPods(
  api: ReadApi,
  { namespace, release }: ReleaseName,
  signal?: AbortSignal,
): Promise<Pod[]> {
  const path = `${paths.pods(namespace)}${labelQuery(trialLabels(release))}`;
  const listed = await api.list(path, pod, signal);
  return listed.ok ? listed.value.filter(({ metadata }) => !metadata.deletionTimestamp) : [];
}

/** The trial pods that no command waits for. */
export async function listEndedTrialPods(
  api: ReadApi,
  target: ReleaseName,
  signal?: AbortSignal,
): Promise<Pod[]> {
  const isAbandoned = ({ spec, metadata }: Pod): boolean =>
    !spec.nodeName && secondsSince(metadata.creationTimestamp, Date.now()) > abandonedAge;
  const pods = await listTrialPods(api, target, signal);
  return pods.filter((one) => hasEnded(one) || isAbandoned(one));
}
