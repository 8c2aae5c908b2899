import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import { brokenMembers } from '../../apply/steps/replace-broken-pods.ts';
import { paths } from '../../cluster/api/paths.ts';
import { idOf, type ObjectId, objectName, workloadId } from '../../cluster/objects/identity.ts';
import { allWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { podTemplate } from '../../cluster/objects/pods.ts';
import { autoscalersOf } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { ordinalOfPod, readWorkloadPods } from '../../release/pods/running-pods.ts';
import { claimsOfPod } from '../../release/rollout/pod-state.ts';
import { deleteNode, getNode, isTree, type Tree, type TreeNode } from '../../values/tree.ts';
import { type ObjectsInput, objectAfter } from './objects.ts';

/** What a change does to one workload and to the pods that it has now. */
export interface WorkloadChange {
  readonly id: ObjectId;
  /** The workload's `Kind/name`. */
  readonly object: string;
  /** Set if it is the user's own, such as a worker in `extraObjects`. */
  readonly isExtra?: boolean | undefined;
  readonly before: Tree | undefined;
  /** The workload as the server would store it; undefined if the change removes it. */
  readonly after: Tree | undefined;
  /** The autoscaler that sets its number of pods after the change. */
  readonly scaler?: ManifestObject | undefined;
  readonly scalerId?: ObjectId | undefined;
  /** The running pods; undefined if they cannot be read. */
  readonly pods: readonly Pod[] | undefined;
  /** Pods that have ended. They are not among `pods`. */
  readonly leftovers: readonly Pod[];
  /** Pods that are being deleted. They are not among `pods` either. */
  readonly deleted?: readonly Pod[];
  /** Those of them that were made from another template. */
  readonly deletedOutdated?: readonly Pod[];
  /** Pods that may stop for good. */
  readonly surplus: readonly Pod[];
  /** Pods that restart because they were made from another template. */
  readonly outdated: readonly Pod[];
  /** Pods that already have the wanted template. */
  readonly upToDate: readonly Pod[];
  /** Returns the spec that a pod was made from. The pod's own spec also has what webhooks added. */
  readonly templateOf: (pod: Pod) => Pod['spec'];
}

/** Compares each pod that runs with the workload that the change applies. */
export function readWorkloadChanges(
  api: ReadApi,
  namespace: string,
  input: ObjectsInput,
  signal?: AbortSignal,
): Promise<WorkloadChange[]> {
  const everyWorkload = [input.wanted, input.recorded].flatMap(allWorkloadsOf);
  const workloads = new Map(
    everyWorkload.map((workload) => [workloadId(workload, namespace), workload]),
  );

  return Promise.all(
    [...workloads].map(async ([id, workload]): Promise<WorkloadChange> => {
      const live = input.live.get(id);
      const before = live?.state === 'present' ? live.object : undefined;
      const stored = objectAfter(id, input);
      const [scaler] = autoscalersOf(input.wanted, workload);
      const after = stored && withinMaximum(stored, scaler);

      const read = await readWorkloadPods(api, namespace, workload, signal);
      const pods = read?.running ?? (live?.state === 'absent' ? [] : undefined);
      const withTemplate = async (pod: Pod) =>
        [pod, await readTemplate(api, namespace, pod, before, signal)] as const;
      const { leftovers = [], deleted = [] } = read ?? {};
      const templates = new Map(await Promise.all([...(pods ?? []), ...deleted].map(withTemplate)));
      const templateOf = (pod: Pod) =>
        z.safeParse(podTemplate, templates.get(pod)).data?.spec ?? pod.spec;

      const { isExtra } = workload;
      const { object } = objectName(id, namespace);
      const scalerId = scaler && idOf(scaler, namespace);
      const change = {
        id,
        object,
        isExtra,
        before,
        after,
        scaler,
        scalerId,
        pods,
        templateOf,
        leftovers,
        deleted,
      };
      if (!after || !pods) return { ...change, surplus: pods ?? [], outdated: [], upToDate: [] };
      const wanted = comparable(getNode(after, templatePath));
      const isUpToDate = (pod: Pod) => isDeepStrictEqual(comparable(templates.get(pod)), wanted);
      const upToDate = pods.filter(isUpToDate);
      return {
        ...change,
        surplus: pods.filter((pod) => isSurplus(pod, before, after)),
        outdated: pods.filter((pod) => isRolled(pod, after) && !upToDate.includes(pod)),
        upToDate,
        deletedOutdated: deleted.filter((pod) => !isUpToDate(pod)),
      };
    }),
  );
}

/** The pods that a change may stop, grouped by the reason. */
export type StoppingPods = Readonly<Record<'surplus' | 'outdated' | 'growing', readonly Pod[]>>;

/** @param smallClaims the PVCs that grow, for which some drivers need the pods to restart */
export function podsToStop(
  workloads: readonly WorkloadChange[],
  smallClaims: readonly { readonly name: string }[],
  runsHelm: boolean,
): StoppingPods {
  const changed = runsHelm ? workloads : [];
  return {
    surplus: changed.flatMap(({ surplus }) => surplus),
    // Without helm, a blocked rollout continues once its broken pods are replaced.
    outdated: workloads.flatMap(({ outdated }) =>
      runsHelm || brokenMembers(outdated).length > 0 ? outdated : [],
    ),
    growing: workloads
      .flatMap(({ pods = [] }) => pods)
      .filter((pod) => smallClaims.some(({ name }) => claimsOfPod(pod).includes(name))),
  };
}

const templatePath = ['spec', 'template'];

const replicasOf = (workload: Tree | undefined) =>
  Number(getNode(workload, ['spec', 'replicas']) ?? 1);

/** An autoscaler stops the pods beyond its maximum at once. */
function withinMaximum(workload: Tree, scaler: ManifestObject | undefined): Tree {
  const max =
    getNode(scaler, ['spec', 'maxReplicas']) ?? getNode(scaler, ['spec', 'maxReplicaCount']);
  if (typeof max !== 'number' || max >= replicasOf(workload)) return workload;
  return { ...workload, spec: { ...(workload.spec as Tree), replicas: max } };
}

/** A StatefulSet stops its highest pods. A Deployment may stop any pod. */
function isSurplus(pod: Pod, before: Tree | undefined, after: Tree): boolean {
  return after.kind === 'StatefulSet'
    ? ordinalOfPod(pod) >= replicasOf(after)
    : replicasOf(after) < replicasOf(before);
}

/** Whether the controller replaces this pod when its template is not the newest. */
function isRolled(pod: Pod, after: Tree): boolean {
  if (after.kind !== 'StatefulSet') return true;
  if (ordinalOfPod(pod) >= replicasOf(after)) return false;
  const strategy = getNode(after, ['spec', 'updateStrategy']);
  const partition = Number(getNode(strategy, ['rollingUpdate', 'partition']) ?? 0);
  return getNode(strategy, ['type']) !== 'OnDelete' && ordinalOfPod(pod) >= partition;
}

/** Reads the template that a pod was made from. The workload's template is the fallback. */
async function readTemplate(
  api: ReadApi,
  namespace: string,
  { metadata: { labels, ownerReferences } }: Pod,
  workload: Tree | undefined,
  signal: AbortSignal | undefined,
): Promise<TreeNode | undefined> {
  const newest = getNode(workload, templatePath);
  const revision = labels['controller-revision-hash'];
  if (revision && revision === getNode(workload, ['status', 'updateRevision'])) return newest;
  const path = revision
    ? `${paths.controllerRevisions(namespace)}/${revision}`
    : `${paths.replicaSets(namespace)}/${ownerReferences[0]?.name}`;
  const read = await api.get(path, z.unknown(), signal);
  if (!read.ok) return newest;
  return getNode(read.value, revision ? ['data', ...templatePath] : templatePath);
}

/** Removes the fields that controllers add to their copy of a template. */
function comparable(template: TreeNode | undefined): TreeNode | undefined {
  if (!isTree(template)) return undefined;
  const added = [
    ['$patch'],
    ['metadata', 'creationTimestamp'],
    ['metadata', 'labels', 'pod-template-hash'],
  ];
  return added.reduce<Tree>(deleteNode, template);
}
