import * as z from 'zod/mini';
import type { ReleaseHistory } from '../../cluster/types.ts';
import { defineRead } from '../reads.ts';

const schema = z.strictObject({
  installed: z.boolean(),
  revision: z.number(),
  status: z.string(),
  chartVersion: z.string(),
});

/** The live release, from helm's record, which the caller has read already. */
export const release = defineRead({ name: 'release', words: "helm's record", schema });

export function releaseFact(history: ReleaseHistory | undefined): z.infer<typeof schema> {
  const newest = history?.newest;
  return {
    // After `helm uninstall --keep-history`, the record still exists.
    installed: newest !== undefined && newest.status !== 'uninstalled',
    revision: newest?.revision ?? 0,
    status: newest?.status ?? '',
    chartVersion: newest?.chartVersion ?? '',
  };
}
