import * as z from 'zod/mini';
import { listOf } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { defineRead } from '../reads.ts';
import { names } from './common-schemas.ts';
import { servedVersion } from './served.ts';

/**
 * Metrics for autoscalers: custom ones as `pods/NAME` or `deployments.apps/NAME`, external ones by
 * name. Null if no adapter serves the API, or if we could not read it.
 */
const schema = z.strictObject({
  custom: z.nullable(names),
  external: z.nullable(names),
});

const resourceList = z.object({ resources: listOf(z.object({ name: z.string() })) });

export const servedMetrics = defineRead({
  name: 'servedMetrics',
  words: 'the metrics that are served',
  schema,
  async find({ api }) {
    const [custom, external] = await Promise.all([
      readNames(api, 'custom.metrics.k8s.io'),
      readNames(api, 'external.metrics.k8s.io'),
    ]);
    return { custom, external };
  },
});

async function readNames(api: ReadApi, group: string): Promise<string[] | null> {
  const version = await servedVersion(api, group);
  if (!version) return null;
  const answer = await api.get(`/apis/${group}/${version}`, resourceList);
  return answer.ok ? answer.value.resources.map(({ name }) => name) : null;
}
