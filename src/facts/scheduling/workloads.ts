import * as z from 'zod/mini';
import type { ServerName } from '../../base/backends.ts';
import {
  allWorkloadsOf,
  type ManifestObject,
  type ManifestWorkload,
  type WorkloadKind,
} from '../../cluster/objects/manifest.ts';
import { optionalNumber } from '../../cluster/objects/parts.ts';
import { readFields } from '../../cluster/objects/read-fields.ts';
import { deploymentLimits } from '../../cluster/objects/rolling-update.ts';
import { claimName } from '../../cluster/objects/stateful-set-claims.ts';
import { autoscalersOf } from '../../cluster/objects/xerv-objects.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { type Labels, type PodSpec, schedulingSpec } from './pods.ts';

/** A Deployment or StatefulSet, as far as it decides where pods run. All its pods are alike. */
export interface ScheduledWorkload {
  readonly kind: WorkloadKind;
  readonly name: string;
  /** Set if it runs a bundled Redis or NATS instead of XERV. */
  readonly server?: ServerName | undefined;
  /** Set if it is the user's own, such as a worker in `extraObjects`. */
  readonly isExtra?: boolean | undefined;
  /**
   * With an autoscaler its minimum, but at least 1: a workload scaled to zero must be able to
   * start.
   */
  readonly replicas: number;
  /** The autoscaler's maximum, or `replicas` without an autoscaler. */
  readonly maxReplicas: number;
  /** Whether an update of this many pods starts a new one before it stops an old one. */
  readonly startsFirst: (replicas: number) => boolean;
  /** How many pods an update of this many may run in addition. */
  readonly surge: (replicas: number) => number;
  readonly selector: Labels;
  /** Labels of the pods. */
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly pod: PodSpec;
  /** Names of the PVCs that the pod with this ordinal mounts. */
  readonly pvcNames: (ordinal: number) => readonly string[];
}

const scaler = z.object({
  spec: z.object({
    minReplicas: optionalNumber,
    maxReplicas: optionalNumber,
    minReplicaCount: optionalNumber,
    maxReplicaCount: optionalNumber,
  }),
});

/** The rendered workloads, the main one first. */
export function scheduledWorkloads(
  objects: readonly ManifestObject[],
): readonly ScheduledWorkload[] {
  return allWorkloadsOf(objects).flatMap((one) => {
    const { template } = one.object.spec;
    const [scaled] = autoscalersOf(objects, one).map((object) => readFields(scaler, object).spec);
    return template ? [toScheduled(one, readFields(schedulingSpec, template.spec), scaled)] : [];
  });
}

function toScheduled(
  { kind, name, isExtra, object: { metadata, spec } }: ManifestWorkload,
  pod: PodSpec,
  scaled: z.infer<typeof scaler>['spec'] | undefined,
): ScheduledWorkload {
  const { template, volumeClaimTemplates } = spec;
  const replicas =
    spec.replicas ?? Math.max(1, scaled?.minReplicas ?? scaled?.minReplicaCount ?? 1);
  const mounted = (template?.spec.volumes ?? []).flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName || [],
  );
  return {
    kind,
    name,
    server: bundledServerOf({ metadata }),
    isExtra,
    replicas,
    maxReplicas: Math.max(replicas, scaled?.maxReplicas ?? scaled?.maxReplicaCount ?? 0),
    startsFirst: (count) =>
      kind === 'Deployment' && count > 0 && deploymentLimits(spec, count).unavailable === 0,
    surge: (count) => (kind === 'Deployment' ? deploymentLimits(spec, count).surge : 0),
    selector: spec.selector?.matchLabels ?? {},
    labels: template?.metadata.labels ?? {},
    annotations: template?.metadata.annotations ?? {},
    pod,
    pvcNames: (ordinal) => [
      ...mounted,
      ...(volumeClaimTemplates ?? []).map((one) => claimName(one.metadata.name, name, ordinal)),
    ],
  };
}
