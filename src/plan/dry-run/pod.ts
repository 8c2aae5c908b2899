import { isAboutPod } from '../../apply/trial/admit-trial.ts';
import { refusalOf } from '../../cluster/failures/refusal.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { claimName } from '../../cluster/objects/stateful-set-claims.ts';
import type { DryRunAnswer } from '../../cluster/types.ts';
import { getNode, isList, isTree, setNode, type Tree, type TreeNode } from '../../values/tree.ts';

interface PodSource {
  /** Where the workload keeps its pod template. */
  readonly path: readonly string[];
  /** The kind of object that owns its pods. */
  readonly controller: { readonly apiVersion: string; readonly kind: string };
}

const inSpec = ['spec', 'template'];
const apps = (kind: string) => ({ apiVersion: 'apps/v1', kind });
const job = { apiVersion: 'batch/v1', kind: 'Job' };

const podSources: Readonly<Record<string, PodSource>> = {
  StatefulSet: { path: inSpec, controller: apps('StatefulSet') },
  Deployment: { path: inSpec, controller: apps('ReplicaSet') },
  DaemonSet: { path: inSpec, controller: apps('DaemonSet') },
  ReplicaSet: { path: inSpec, controller: apps('ReplicaSet') },
  Job: { path: inSpec, controller: job },
  CronJob: { path: ['spec', 'jobTemplate', ...inSpec], controller: job },
};

/** The API server requires an owner's UID, but the owner may not exist yet. */
const placeholderUid = '00000000-0000-0000-0000-000000000000';

/** A pod like those that a workload's controller creates. */
export interface TemplatePod {
  readonly object: Tree;
  /** A made-up owner reference. It lacks `blockOwnerDeletion`, for which some clusters demand another permission. */
  readonly owner: Tree;
  /** Whether the pod uses the default ServiceAccount instead of its own. */
  readonly hasOtherAccount: boolean;
}

/**
 * Builds a pod from a workload's template, to test admission: the API server accepts any workload,
 * and later refuses its pods. Adds the volumes for claim templates, as the StatefulSet controller
 * does.
 * @param missing ServiceAccounts that do not exist yet; their pods use the default one
 * @returns undefined if the object creates no pods
 */
export function podOfTemplate(
  { kind, ...object }: ManifestObject,
  namespace: string,
  missing: readonly string[],
): TemplatePod | undefined {
  const source = podSources[kind];
  if (!source) return undefined;
  const template = getNode(object, source.path);
  if (!isTree(template) || !isTree(template.spec)) return undefined;

  const metadata = isTree(template.metadata) ? template.metadata : {};
  const { name } = object.metadata;
  const claims = getNode(object, ['spec', 'volumeClaimTemplates']);
  const volumes: TreeNode[] = [
    ...(isList(template.spec.volumes) ? template.spec.volumes : []),
    ...(isList(claims) ? claims : []).flatMap((claim): TreeNode[] => {
      const claimed = getNode(claim, ['metadata', 'name']);
      if (typeof claimed !== 'string') return [];
      return [{ name: claimed, persistentVolumeClaim: { claimName: claimName(claimed, name, 0) } }];
    }),
  ];

  const spec = withoutAccount(template.spec, missing);
  return {
    owner: { ...source.controller, name, uid: placeholderUid, controller: true },
    hasOtherAccount: spec !== template.spec,
    object: {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        ...(isTree(metadata.labels) ? { labels: metadata.labels } : {}),
        ...(isTree(metadata.annotations) ? { annotations: metadata.annotations } : {}),
        generateName: `${name}-`,
        namespace,
      },
      spec: {
        ...spec,
        ...(volumes.length > 0 ? { volumes } : {}),
      },
    },
  };
}

function withoutAccount(spec: Tree, missing: readonly string[]): Tree {
  const { serviceAccountName, serviceAccount, ...remainingSpec } = spec;
  return missing.includes(String(serviceAccountName ?? serviceAccount)) ? remainingSpec : spec;
}

/**
 * Sends the pod, and after a refusal once more with an owner, because some policies forbid pods without one.
 * The first try has none, because a webhook might look the made-up owner up.
 */
export async function admitPod(
  { object, owner }: TemplatePod,
  send: (pod: Tree) => Promise<DryRunAnswer>,
): Promise<DryRunAnswer> {
  const answer = await send(object);
  const { result } = answer;
  if (result.ok || !isAboutPod(result.failure)) return answer;
  // A silent webhook would only make the user wait twice.
  if (refusalOf(result.failure)?.reason === 'webhook-down') return answer;
  return send(setNode(object, ['metadata', 'ownerReferences'], [owner]));
}
