import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { claimName } from '../../cluster/objects/stateful-set-claims.ts';
import { getNode, isList, isTree, type Tree, type TreeNode } from '../../values/tree.ts';

const podTemplates: Readonly<Record<string, readonly string[]>> = {
  StatefulSet: ['spec', 'template'],
  Deployment: ['spec', 'template'],
  DaemonSet: ['spec', 'template'],
  ReplicaSet: ['spec', 'template'],
  Job: ['spec', 'template'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template'],
};

/** A pod like those that a workload's controller creates. */
export interface TemplatePod {
  /** `Kind/name` of the workload. */
  readonly owner: string;
  readonly object: Tree;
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
  const path = podTemplates[kind];
  const template = path && getNode(object, path);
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
    owner: `${kind}/${name}`,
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
