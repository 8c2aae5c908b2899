import type { Pod } from '../../cluster/objects/objects.ts';
import { allContainersOf } from '../rollout/pod-state.ts';

/** What a container reads once, when it starts. */
export interface StartInput {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  /** Undefined for all keys. */
  readonly key: string | undefined;
  readonly isOptional: boolean;
}

/** A running container with one of its inputs. */
export interface InputUse extends StartInput {
  readonly pod: Pod;
  /** Identifies this run of the container. */
  readonly run: string;
  /** Milliseconds since the epoch, in whole seconds. */
  readonly startedAt: number;
}

interface Reference {
  readonly name?: string | null | undefined;
  readonly key?: string | undefined;
  readonly optional?: boolean | null | undefined;
}

export function inputUses(pod: Pod): InputUse[] {
  const { metadata, spec, status } = pod;
  if (metadata.deletionTimestamp) return [];
  const statuses = [...status.containerStatuses, ...status.initContainerStatuses];
  return allContainersOf(spec).flatMap((container) => {
    const found = statuses.find(({ name }) => name === container.name);
    const started = found?.state.running?.startedAt;
    if (!started) return [];
    // The node's clock may lag behind the API server's.
    const startedAt = Math.max(
      Date.parse(started),
      Date.parse(metadata.creationTimestamp ?? started),
    );
    const run = `${metadata.uid}/${container.name}/${found.restartCount}`;
    return inputsOf(container, spec).map((input) => ({ ...input, pod, run, startedAt }));
  });
}

function inputsOf(
  { env, envFrom, volumeMounts }: Pod['spec']['containers'][number],
  { volumes }: Pod['spec'],
): StartInput[] {
  return [
    ...env.flatMap(({ valueFrom }) =>
      toInputs(valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef),
    ),
    ...envFrom.flatMap(({ secretRef, configMapRef }) => toInputs(secretRef, configMapRef)),
    // The kubelet updates mounted files, except those with a subPath.
    ...volumeMounts.flatMap(({ name, subPath, subPathExpr }) => {
      const volume = volumes.find((one) => one.name === name);
      return volume && (subPath || subPathExpr) ? mountedInputs(volume, subPath || undefined) : [];
    }),
  ];
}

/** @param file undefined if it could be any file of the volume */
function mountedInputs(
  { secret, configMap, projected }: Pod['spec']['volumes'][number],
  file: string | undefined,
): StartInput[] {
  const sources = projected?.sources ?? [
    { secret: secret && { ...secret, name: secret.secretName }, configMap },
  ];
  return sources.flatMap((source) => {
    const items = (source.secret ?? source.configMap)?.items ?? [];
    const mounted = items.filter(({ path }) => !file || `${path}/`.startsWith(`${file}/`));
    const keys = items.length > 0 ? mounted.map(({ key }) => key) : [file];
    return toInputs(source.secret, source.configMap).flatMap((input) =>
      // The file may come from another source of a projected volume.
      keys.map((key) => ({ ...input, key, isOptional: input.isOptional || sources.length > 1 })),
    );
  });
}

function toInputs(secret: Reference | undefined, configMap: Reference | undefined): StartInput[] {
  const { name, key, optional } = secret ?? configMap ?? {};
  return name
    ? [{ kind: secret ? 'Secret' : 'ConfigMap', name, key, isOptional: optional === true }]
    : [];
}
