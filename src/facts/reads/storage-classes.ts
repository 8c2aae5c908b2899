import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { type StorageClass, storageClass } from '../../cluster/objects/objects.ts';
import { defineRead, unwrap } from '../reads.ts';
import { names } from './common-schemas.ts';
import { hostKey, valuesOfTerms, zoneKey } from './topology-terms.ts';

const schema = z.array(
  z.strictObject({
    name: z.string(),
    provisioner: z.string(),
    isDefault: z.boolean(),
    allowVolumeExpansion: z.boolean(),
    /** Immediate or WaitForFirstConsumer. */
    volumeBindingMode: z.string(),
    reclaimPolicy: z.string(),
    /** Zones where it creates volumes; empty for any zone. */
    zones: names,
    /** Nodes where it creates volumes, by the label kubernetes.io/hostname; absent for any node. */
    hosts: z.optional(names),
  }),
);

/** Kubernetes still honours the deprecated beta annotation. */
const defaultAnnotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const;

export const isDefaultClass = ({ metadata }: StorageClass): boolean =>
  defaultAnnotations.some((key) => metadata.annotations[key] === 'true');

/** Turns an entry of a facts file back into an object. */
export function toStorageClass({ name, isDefault, ...fields }: z.infer<typeof schema>[number]) {
  const annotations = { [defaultAnnotations[0]]: String(isDefault) };
  return z.parse(storageClass, { ...fields, metadata: { name, annotations } });
}

export const storageClasses = defineRead({
  name: 'storageClasses',
  words: 'the StorageClasses',
  schema,
  async find({ api }) {
    const classes = unwrap(await api.list(paths.storageClasses, storageClass));
    return classes.map((item) => {
      const terms = item.allowedTopologies.map((one) => one.matchLabelExpressions);
      const hosts = valuesOfTerms(terms, hostKey);
      return {
        name: item.metadata.name,
        provisioner: item.provisioner,
        isDefault: isDefaultClass(item),
        allowVolumeExpansion: item.allowVolumeExpansion ?? false,
        volumeBindingMode: item.volumeBindingMode ?? 'Immediate',
        reclaimPolicy: item.reclaimPolicy ?? 'Delete',
        zones: valuesOfTerms(terms, zoneKey),
        ...(hosts.length > 0 ? { hosts } : {}),
      };
    });
  },
});
