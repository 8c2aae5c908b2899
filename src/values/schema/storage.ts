import * as z from 'zod/mini';
import { section, value } from './documented.ts';
import { accessMode, optionalName, quantity, storageClassName, stringMap } from './formats.ts';

const retention = z.enum(['Retain', 'Delete']);

/** Volumes of the raft backend: one for each replica, from the StatefulSet's claim template. */
export const storage = {
  storage: section(
    'One volume for each replica, if the backend is raft. The PVCs are data-<name>-0, and so on. Class, size and access mode of a running release cannot be changed by helm: resize the PVCs, delete the StatefulSet with --cascade=orphan, then upgrade.',
    {
      class: value(
        storageClassName,
        '',
        'The StorageClass that provisions the volumes. Empty: the default class of the cluster. "-": no class (volumes provisioned by hand).',
      ),
      size: value(
        quantity,
        '10Gi',
        'Size of each volume, which many classes can grow but none can shrink.',
      ),
      accessMode: value(
        accessMode,
        'ReadWriteOnce',
        'How many nodes or pods may mount a volume at once.',
      ),
      retentionPolicy: section('What Kubernetes does with the PVCs (1.27 and newer).', {
        whenDeleted: value(
          retention,
          'Retain',
          'When the release is removed. Retain keeps the data for the next install. With create-xerv-deploy, Delete also needs uninstall --delete-data.',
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
    'A volume for a single replica, if the backend is not raft. Several replicas never write to the same directory.',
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
        'The StorageClass that provisions the volume. Empty: the default class of the cluster. "-": no class.',
      ),
      size: value(
        quantity,
        '10Gi',
        'Size of the volume, which many classes can grow but none can shrink.',
      ),
      accessMode: value(
        accessMode,
        'ReadWriteOnce',
        'Access mode, also of an existing PVC. Several replicas keep no data: with ReadWriteMany, each new pod starts in an empty folder, and otherwise they use scratch space.',
      ),
      annotations: value(stringMap, {}, 'Annotations for the PVC.'),
    },
  ),
};
