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
    /** The variables that a ConfigMap or Secret may set. Their fields above are empty. */
    hidden: z.optional(names),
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

const settings = ['LABEL', 'LABEL_VALUE', 'NAMESPACE', 'FOLDER_ANNOTATION'];

function sidecarsOf({ metadata, spec }: Workload): Sidecar[] {
  // A native sidecar is an init container.
  const { containers = [], initContainers = [] } = spec.template?.spec ?? {};
  return [...containers, ...initContainers].flatMap(({ name, env, envFrom }) => {
    // The kubelet takes the last of two variables with one name.
    const find = (key: string) => env.findLast((one) => one.name === key);
    const read = (key: string) => find(key)?.value ?? '';
    const label = read('LABEL');
    // The pod has similar sidecars for data sources, alerts and plug-ins.
    const isForDashboards = /dashboard/.test(`${name} ${read('FOLDER')} ${label}`);
    if (!(label || find('LABEL')?.valueFrom) || !isForDashboards) return [];

    const hidden = settings.filter((key) => {
      const variable = find(key);
      if (!variable) return envFrom.length > 0;
      return variable.valueFrom?.configMapKeyRef || variable.valueFrom?.secretKeyRef;
    });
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
        ...(hidden.length > 0 && { hidden }),
      },
    ];
  });
}
