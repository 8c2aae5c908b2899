import * as z from 'zod/mini';
import { section, value } from './documented.ts';
import { accessMode, optionalName, quantity, storageClassName, stringMap } from './formats.ts';

const retention = z.enum(['Retain', 'Delete']);

/** Volumes of the raft backend: one for each replica, from the StatefulSet's claim template. */
export const storage = {
  storage: section(
    'One volume for each raft replica (PVCs data-<name>-0, …). Class, size and access mode of a running release cannot be changed by helm: resize the PVCs, delete the StatefulSet with --cascade=orphan, then upgrade.',
    {
      class: value(
        storageClassName,
        '',
        'Storage class. Empty: the default class of the cluster. "-": no class (volumes provisioned by hand).',
      ),
      size: value(quantity, '10Gi', 'Storage size.'),
      accessMode: value(accessMode, 'ReadWriteOnce', 'Access mode.'),
      retentionPolicy: section('What Kubernetes does with the PVCs (1.27 and newer).', {
        whenDeleted: value(
          retention,
          'Retain',
          'When the release is removed. Retain keeps the data for the next install.',
        ),
        whenScaled: value(
          retention,
          'Retain',
          'When replicaCount shrinks. Delete prevents a member from coming back with an old log.',
        ),
      }),
    },
  ),
};

/** Volume of the other backends: one PVC, created by the chart. */
export const persistence = {
  persistence: section(
    'One volume for a release without raft, used while there is one replica; several replicas never write to the same directory.',
    {
      enabled: value(
        z.boolean(),
        false,
        'Keep /data on a PVC. The PVC <name>-data stays when the release is removed.',
      ),
      existingClaim: value(optionalName, '', 'Use this PVC instead of creating one.'),
      storageClass: value(
        storageClassName,
        '',
        'Storage class. Empty: the default class of the cluster. "-": no class.',
      ),
      size: value(quantity, '10Gi', 'Storage size.'),
      accessMode: value(
        accessMode,
        'ReadWriteOnce',
        'Access mode, also of an existing PVC. Several replicas keep no data: with ReadWriteMany, each new pod starts in an empty folder, and otherwise they use scratch space.',
      ),
      annotations: value(stringMap, {}, 'Annotations for the PVC.'),
    },
  ),
};
