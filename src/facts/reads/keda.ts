import * as z from 'zod/mini';
import { byLabels } from '../../cluster/api/paths.ts';
import { defineRead } from '../reads.ts';
import { controller } from './common-schemas.ts';
import { readControllers } from './controllers.ts';
import { servedVersion } from './served.ts';

const schema = z.strictObject({ served: z.boolean(), controllers: z.array(controller) });

/** Names of the Deployments in the manifests and in the chart. */
const names = [
  'keda-operator',
  'keda-metrics-apiserver',
  'keda-operator-metrics-apiserver',
  'keda-admission-webhooks',
];

export const keda = defineRead({
  name: 'keda',
  words: 'KEDA',
  schema,
  async find({ api }) {
    if (!(await servedVersion(api, 'keda.sh'))) return { served: false, controllers: [] };
    const query = byLabels(`app.kubernetes.io/name in (${names.join(',')})`);
    return { served: true, controllers: await readControllers(api, [query]) };
  },
});
