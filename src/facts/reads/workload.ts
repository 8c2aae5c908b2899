import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { type Workload, workload } from '../../cluster/objects/objects.ts';
import { defineRead, unwrapOptional } from '../reads.ts';
import { names } from './common-schemas.ts';

/** The live workload: the fields that a change must respect. */
const schema = z.nullable(
  z.strictObject({
    kind: z.string(),
    name: z.string(),
    replicas: z.number(),
    readyReplicas: z.number(),
    podManagementPolicy: z.string(),
    claimTemplates: z.array(
      z.strictObject({
        name: z.string(),
        storageClass: z.string(),
        size: z.string(),
        accessModes: names,
      }),
    ),
  }),
);

/** Reads the StatefulSet or Deployment with our name, even if another tool created it. */
export const currentWorkload = defineRead({
  name: 'workload',
  words: 'the live workload',
  schema,
  async find({ api, subject }) {
    const { namespace, fullname } = subject;
    const name = encodeURIComponent(fullname);
    const [set, deployment] = await Promise.all([
      api.get(`${paths.statefulSets(namespace)}/${name}`, workload),
      api.get(`${paths.deployments(namespace)}/${name}`, workload),
    ]);
    const statefulSet = unwrapOptional(set);
    if (statefulSet) return toWorkload('StatefulSet', statefulSet);
    const other = unwrapOptional(deployment);
    return other ? toWorkload('Deployment', other) : null;
  },
});

function toWorkload(
  kind: 'StatefulSet' | 'Deployment',
  { metadata, spec, status }: Workload,
): z.infer<typeof schema> {
  return {
    kind,
    name: metadata.name,
    replicas: spec.replicas ?? 1,
    readyReplicas: status?.readyReplicas ?? 0,
    podManagementPolicy: spec.podManagementPolicy ?? '',
    claimTemplates: (spec.volumeClaimTemplates ?? []).map((claim) => ({
      name: claim.metadata.name,
      storageClass: claim.spec.storageClassName ?? '',
      size: String(claim.spec.resources.requests.storage ?? ''),
      accessModes: claim.spec.accessModes,
    })),
  };
}
