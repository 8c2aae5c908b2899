import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { deletedClaimGuide } from '../../base/repository.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { paths } from '../api/paths.ts';
import type { ReadApi } from '../types.ts';
import { conditionOf, namespaceObject } from './objects.ts';

/** An object that finalizers keep from being deleted. */
interface HeldObject {
  /** As kubectl accepts it: `scaledobject` or `scaledobjects.keda.sh`. */
  readonly resource: string;
  readonly name: string;
  readonly namespace: string;
  readonly finalizers: readonly string[];
}

/** Which controller removes a finalizer, by a part of its name. */
const finalizerOwners: readonly (readonly [RegExp, string])[] = [
  [/keda\.sh/, 'KEDA'],
  [/argoproj\.io/, 'Argo CD'],
  [/fluxcd\.io/, 'Flux'],
  [/istio\.io/, 'Istio'],
  [/elbv2\.k8s\.aws|(?:ingress|service)\.k8s\.aws/, 'the AWS Load Balancer Controller'],
  [/networking\.gke\.io/, 'the ingress controller of GKE'],
  [/load-balancer-cleanup/, 'the load balancer controller of your cloud'],
  [/pvc-protection/, 'the pods that mount it'],
  [/^(?:foregroundDeletion|orphan)$/, 'Kubernetes, which deletes what belongs to it first'],
];

/** Never force these: Kubernetes removes their finalizers when that is safe for the data. */
const isStorage = /^persistentvolume/;
const isClaim = /^persistentvolumeclaim/;
/** Finalizers of Kubernetes itself, which need no add-on. */
const isBuiltIn = /^(?:foregroundDeletion|orphan|kubernetes(?:\.io\/.*)?)$/;

/** Says which controller an object's deletion waits for. */
export function describeFinalizers(finalizers: readonly string[]): string {
  if (finalizers.length === 0) return 'It waits for Kubernetes.';
  return `It waits for ${ownerOf(finalizers) ?? 'a controller'} (finalizer ${finalizers.join(', ')}).`;
}

const ownerOf = (finalizers: readonly string[]): string | undefined =>
  finalizerOwners.find(([pattern]) => finalizers.some((one) => pattern.test(one)))?.[1];

/** Explains which controller blocks the deletion of an object, and what to do. */
export function describeHeld(held: HeldObject, target: CommandTarget): Problem {
  const { resource, name, namespace, finalizers } = held;
  const message = `${resource} ${name} is being deleted, but is still there.`;
  // Without its finalizers, a Namespace would vanish and leave its objects behind.
  if (resource === 'namespace')
    return {
      message,
      why: 'Kubernetes deletes everything in it first.',
      next: `To see what it waits for: ${kubectlCommand({ ...target, namespace: '' }, 'describe', resource, name)}`,
    };

  const patch = 'metadata: {finalizers: null}';
  const command = kubectlCommand(
    { ...target, namespace },
    ...['patch', resource, name, '--type=merge', '-p', patch],
  );
  const mayForce = !isStorage.test(resource) && !finalizers.some((one) => isBuiltIn.test(one));
  const otherwise = isClaim.test(resource)
    ? `Once no pod mounts it, its data is lost, unless its volume has the reclaim policy Retain. ${deletedClaimGuide}`
    : 'Wait until it is gone.';
  return {
    message,
    why: describeFinalizers(finalizers),
    next: mayForce
      ? `If ${ownerOf(finalizers) ?? 'that controller'} no longer runs in this cluster, remove the finalizer. Anything that it would have cleaned up stays:\n${command}`
      : otherwise,
  };
}

const group = z.looseObject({ preferredVersion: z.looseObject({ groupVersion: z.string() }) });

/**
 * Finds the objects that block the deletion of a namespace. Its status names their kinds, such as
 * `scaledobjects.keda.sh has 1 resource instances`.
 */
export async function findHeldObjects(
  api: ReadApi,
  namespace: string,
  signal?: AbortSignal,
): Promise<HeldObject[]> {
  const found = await api.get(paths.namespace(namespace), namespaceObject, signal);
  const message = found.ok
    ? conditionOf(found.value.status, 'NamespaceContentRemaining')?.message
    : undefined;
  const kinds = [...(message ?? '').matchAll(/([a-z0-9-]+)\.([a-z0-9.-]*) has \d+ resource/g)];
  const held = await Promise.all(
    kinds.map(async ([, plural = '', groupName = '']): Promise<HeldObject[]> => {
      const served = groupName ? await api.get(`/apis/${groupName}`, group, signal) : undefined;
      if (served && !served.ok) return [];
      const root = served ? `/apis/${served.value.preferredVersion.groupVersion}` : '/api/v1';
      const listed = await api.listMetadata(`${root}/namespaces/${namespace}/${plural}`, signal);
      const resource = groupName ? `${plural}.${groupName}` : plural;
      return (listed.ok ? listed.value : []).flatMap(({ name, finalizers }) =>
        finalizers && finalizers.length > 0 ? [{ resource, name, namespace, finalizers }] : [],
      );
    }),
  );
  return held.flat();
}
