import * as z from 'zod/mini';
import { byLabels } from '../../cluster/api/paths.ts';
import type { Workload } from '../../cluster/objects/objects.ts';
import { awaitAll, defineRead } from '../reads.ts';
import { names } from './common-schemas.ts';
import { readWorkloads } from './controllers.ts';

/** Grafana's sidecars that load dashboards from ConfigMaps. */
const schema = z.array(
  z.strictObject({
    namespace: z.string(),
    name: z.string(),
    label: z.string(),
    labelValue: z.string(),
    /** ALL, or the namespaces that it searches; empty for its own. */
    searchNamespaces: names,
    folderAnnotation: z.string(),
  }),
);

type Sidecar = z.infer<typeof schema>[number];

export const grafana = defineRead({
  name: 'grafana',
  words: 'the sidecars of Grafana',
  schema,
  async find({ api }) {
    const query = byLabels('app.kubernetes.io/name=grafana');
    const [deployments, statefulSets] = await awaitAll([
      readWorkloads(api, 'deployments', query),
      readWorkloads(api, 'statefulsets', query),
    ]);
    return [...deployments, ...statefulSets].flatMap(sidecarsOf);
  },
});

function sidecarsOf({ metadata, spec }: Workload): Sidecar[] {
  // A native sidecar is an init container.
  const { containers = [], initContainers = [] } = spec.template?.spec ?? {};
  return [...containers, ...initContainers].flatMap(({ name, env }) => {
    const read = (key: string) => env.find((one) => one.name === key)?.value ?? '';
    const label = read('LABEL');
    // The pod has similar sidecars for data sources, alerts and plug-ins.
    const isForDashboards = /dashboard/.test(`${name} ${read('FOLDER')} ${label}`);
    if (!label || !isForDashboards) return [];
    return [
      {
        namespace: metadata.namespace ?? '',
        name: metadata.name,
        label,
        labelValue: read('LABEL_VALUE'),
        searchNamespaces: read('NAMESPACE')
          .split(',')
          .map((one) => one.trim())
          .filter(Boolean),
        folderAnnotation: read('FOLDER_ANNOTATION'),
      },
    ];
  });
}
