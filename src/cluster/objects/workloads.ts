import * as z from 'zod/mini';
import {
  managedMetadata,
  numberOrText,
  objectMetadata,
  optionalFlag,
  optionalNumber,
  optionalText,
} from './parts.ts';
import { podTemplate } from './pods.ts';
import { persistentVolumeClaim } from './storage.ts';

const rollingUpdate = z.optional(
  z.nullable(
    z.looseObject({
      partition: optionalNumber,
      maxSurge: numberOrText,
      maxUnavailable: numberOrText,
    }),
  ),
);

/**
 * A StatefulSet, Deployment, ReplicaSet or DaemonSet, live or from a manifest. One schema for all, so that the
 * same code can judge them.
 */
export const workload = z.looseObject({
  kind: optionalText,
  metadata: managedMetadata,
  spec: z.looseObject({
    replicas: optionalNumber,
    minReadySeconds: optionalNumber,
    paused: optionalFlag,
    selector: z.optional(
      z.looseObject({ matchLabels: z.optional(z.nullable(z.record(z.string(), z.string()))) }),
    ),
    serviceName: optionalText,
    podManagementPolicy: optionalText,
    updateStrategy: z.optional(z.nullable(z.looseObject({ type: optionalText, rollingUpdate }))),
    strategy: z.optional(z.nullable(z.looseObject({ type: optionalText, rollingUpdate }))),
    persistentVolumeClaimRetentionPolicy: z.optional(
      z.nullable(z.looseObject({ whenDeleted: optionalText, whenScaled: optionalText })),
    ),
    template: z.optional(podTemplate),
    volumeClaimTemplates: z.optional(z.nullable(z.array(persistentVolumeClaim))),
  }),
  status: z.optional(
    z.looseObject({
      observedGeneration: optionalNumber,
      replicas: optionalNumber,
      updatedReplicas: optionalNumber,
      readyReplicas: optionalNumber,
      availableReplicas: optionalNumber,
      /** Of a DaemonSet, which has no replicas. */
      desiredNumberScheduled: optionalNumber,
      numberReady: optionalNumber,
      currentRevision: optionalText,
      updateRevision: optionalText,
      conditions: z.optional(
        z.nullable(
          z.array(
            z.looseObject({
              type: z.string(),
              status: z.string(),
              reason: optionalText,
              message: optionalText,
            }),
          ),
        ),
      ),
    }),
  ),
});
export type Workload = z.infer<typeof workload>;

/** Any object, if only its metadata matters. */
export const anyObject = z.looseObject({ metadata: objectMetadata });
/** Any object, if only its metadata and the managers of its fields matter. */
export const managedObject = z.looseObject({ metadata: managedMetadata });
export type Metadata = z.infer<typeof objectMetadata>;
