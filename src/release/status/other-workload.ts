// Flagger and Argo Rollouts keep XERV's Deployment at zero, and serve from a copy of it.

import { labelQuery, paths } from '../../cluster/api/paths.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { coreId, findById } from '../../cluster/objects/identity.ts';
import { xervWorkloadsIn } from '../../cluster/objects/manifest.ts';
import { type Pod, pod } from '../../cluster/objects/objects.ts';
import { textsAt } from '../../cluster/objects/rendered.ts';
import { selectsPodsOf } from '../../cluster/objects/xerv-objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { isPodReady, type Snapshot, xervWorkloads } from '../rollout/snapshot.ts';
import type { Fault } from './fault.ts';

/** A workload that gets the requests of the main Service in XERV's place. */
export interface OtherWorkload {
  /** Says that it does. */
  readonly message: string;
  /** The fields that its tool has taken over, in the form of a fault's `field`. */
  readonly fields: readonly string[];
}

/** Finds the workload that serves in XERV's place. Returns undefined if none does, or if that cannot be read. */
export async function findOtherWorkload(
  api: ReadApi,
  namespace: string,
  { running, unlisted }: CurrentObjects,
  snapshot: Snapshot,
  signal?: AbortSignal,
): Promise<OtherWorkload | undefined> {
  const [main] = xervWorkloads(snapshot);
  if (!main?.live || unlisted?.includes('Service')) return undefined;
  const { kind, name, replicas } = main;
  const service = findById(running, coreId('Service', name, namespace), namespace);
  const selector = textsAt(service, 'spec', 'selector');
  if (!service || Object.keys(selector).length === 0) return undefined;
  if (replicas > 0 && selectsPodsOf(service, xervWorkloadsIn(running)[0])) return undefined;

  const selected = await api.list(`${paths.pods(namespace)}${labelQuery(selector)}`, pod, signal);
  if (!selected.ok) return undefined;
  // A worker in `extraObjects` may have the labels of XERV, but it is not a copy.
  const podsOfRelease = snapshot.workloads.flatMap(({ pods }) =>
    pods.map(({ metadata }) => metadata.name),
  );
  const other = selected.value.find(
    (one) => isPodReady(one) && hasWorkload(one) && !podsOfRelease.includes(one.metadata.name),
  );
  if (!other) return undefined;

  const state = replicas === 0 ? 'is scaled to zero' : 'gets no requests';
  return {
    message: `${kind} ${name} ${state}. Service ${name} leads to ready pods of another workload, such as ${other.metadata.name}.`,
    fields: [
      `Service/${name} spec.selector`,
      ...(replicas === 0 ? [`${kind}/${name} spec.replicas`] : []),
    ],
  };
}

/** A pod for debugging, or that of a Job, may have XERV's labels, too. */
const hasWorkload = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences.some(({ kind }) => kind !== 'Job');

/** Replaces the faults that the other workload explains with one warning. Their repairs would take its requests away. */
export function excuseFaults(
  all: readonly Fault[],
  other: OtherWorkload | undefined,
): readonly Fault[] {
  if (!other) return all;
  const left = all.filter(({ field = '' }) => !other.fields.includes(field));
  const warning = { problem: { message: other.message }, onlyWarns: true };
  return left.length < all.length ? [...left, warning] : all;
}
