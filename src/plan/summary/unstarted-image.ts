import * as z from 'zod/mini';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import type { Pod, Workload } from '../../cluster/objects/objects.ts';
import { podTemplate } from '../../cluster/objects/pods.ts';
import { xervContainer, xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { statusOf } from '../../release/pods/logs.ts';
import { hasEarlierRun } from '../../release/rollout/pod-state.ts';
import type { Change } from '../../release/types.ts';
import { imageIn } from '../../release/xerv-version.ts';
import { asWorkload } from '../compare/disruption.ts';
import type { WorkloadChange } from '../compare/stopping-pods.ts';

/**
 * Whether no container of XERV's current image has ever started, so that it has written no data.
 * A deleted pod leaves no trace. So this holds only while the image's first rollout fails to pull it.
 */
export async function hasUnstartedImage(
  api: ReadApi,
  { target, running }: Pick<Change, 'target' | 'running'>,
  workloads: readonly WorkloadChange[],
  signal: AbortSignal,
): Promise<boolean> {
  const image = imageIn(running);
  const hasImage = (spec: Pod['spec'] | undefined) => xervContainerOf(spec)?.image === image;
  const pods = workloads.flatMap(({ pods = [], leftovers, templateOf }) =>
    [...pods, ...leftovers].filter((pod) => hasImage(templateOf(pod))),
  );
  if (!pods.some(failsToPull) || pods.some(hasStarted)) return false;

  const workload = workloads
    .map(({ before }) => asWorkload(before))
    .find((live) => hasImage(live?.spec.template?.spec));
  if (!workload || !isRollingOut(workload)) return false;

  // A workload without an earlier template may have got its volumes from a release with this image.
  const templates = await readTemplates(api, target.namespace, workload, signal);
  return templates.length > 1 && templates.filter(hasImage).length === 1;
}

const failsToPull = (pod: Pod): boolean =>
  /^(?:ErrImage|ImagePullBackOff|InvalidImageName)/.test(
    statusOf(pod, xervContainer)?.state.waiting?.reason ?? '',
  );

function hasStarted(pod: Pod): boolean {
  const status = statusOf(pod, xervContainer);
  if (!status) return pod.status.phase !== 'Pending';
  return !status.state.waiting || hasEarlierRun(status);
}

/** Both controllers remember a finished rollout, even if its pods fail later. */
function isRollingOut({ kind, status }: Workload): boolean {
  if (kind === 'StatefulSet') return status?.currentRevision !== status?.updateRevision;
  return (status?.conditions ?? []).some(
    ({ type, reason }) => type === 'Progressing' && reason !== 'NewReplicaSetAvailable',
  );
}

const withTemplate = z.object({ spec: z.object({ template: podTemplate }) });
const revisionOrReplicaSet = z.union([z.object({ data: withTemplate }), withTemplate]);

/** Returns the pod specs of the workload's rollouts, or none if they cannot be read. */
async function readTemplates(
  api: ReadApi,
  namespace: string,
  { kind, spec }: Workload,
  signal: AbortSignal,
): Promise<Pod['spec'][]> {
  const pathIn = kind === 'StatefulSet' ? paths.controllerRevisions : paths.replicaSets;
  const query = labelQuery(spec.selector?.matchLabels ?? {});
  const read = await api.list(pathIn(namespace) + query, revisionOrReplicaSet, signal);
  return read.ok
    ? read.value.map((one) => ('data' in one ? one.data : one).spec.template.spec)
    : [];
}
