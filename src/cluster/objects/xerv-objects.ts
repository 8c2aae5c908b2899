// A Service, autoscaler or route is XERV's if it targets XERV, even if it comes from `extraObjects`.

import { bundledServerOf } from '../../values/bundled-server.ts';
import { isBuiltIn, isWorkload, type ManifestObject, xervWorkloadsIn } from './manifest.ts';
import { listAt, textAt, textsAt } from './rendered.ts';
import { isOfXervChart } from './xerv-workloads.ts';

type Objects = readonly ManifestObject[];

const horizontalKinds = ['HorizontalPodAutoscaler', 'ScaledObject'] as const;
export const autoscalerKinds = [...horizontalKinds, 'VerticalPodAutoscaler'] as const;
type AutoscalerKind = (typeof autoscalerKinds)[number];

/** The `Kind/name` of the workload that an autoscaler targets; empty if it names none. */
export function scaleTargetOf(autoscaler: unknown): string {
  const read = (field: string) =>
    textAt(autoscaler, 'spec', 'scaleTargetRef', field) ||
    textAt(autoscaler, 'spec', 'targetRef', field);
  // KEDA's default kind is Deployment.
  return read('name') && `${read('kind') || 'Deployment'}/${read('name')}`;
}

/** The autoscalers of a workload in XERV's namespace, by default those that set its number of pods. */
export function autoscalersOf(
  objects: Objects,
  { kind, name }: { readonly kind: string; readonly name: string },
  kinds: readonly AutoscalerKind[] = horizontalKinds,
): ManifestObject[] {
  const key = `${kind}/${name}`;
  const [main] = xervWorkloadsIn(objects);
  const found = objects
    .filter((one) => kinds.some((wanted) => wanted === one.kind) && scaleTargetOf(one) === key)
    .filter(({ metadata }) => isNamespaceOf(main, metadata.namespace));
  return namesakeFirst(found, name);
}

/** The autoscalers of XERV's main workload, the chart's own first. */
export function xervAutoscalers(
  objects: Objects,
  kinds?: readonly AutoscalerKind[],
): ManifestObject[] {
  const [main] = xervWorkloadsIn(objects);
  return main ? autoscalersOf(objects, { kind: main.kind, name: main.metadata.name }, kinds) : [];
}

export const xervScaledObject = (objects: Objects): ManifestObject | undefined =>
  xervAutoscalers(objects, ['ScaledObject'])[0];

/** The PVC whose size `persistence.size` sets. */
export function xervClaim(objects: Objects): ManifestObject | undefined {
  const [main] = xervWorkloadsIn(objects);
  if (!main) return undefined;
  return objects.find(
    ({ kind, metadata }) =>
      kind === 'PersistentVolumeClaim' &&
      metadata.name === `${main.metadata.name}-data` &&
      isNamespaceOf(main, metadata.namespace) &&
      isOfXervChart(metadata),
  );
}

/** Whether a Service selects a workload's pods. An empty selector selects nothing. */
export function selectsPodsOf(service: ManifestObject, workload: unknown): boolean {
  const selector = Object.entries(textsAt(service, 'spec', 'selector'));
  const labels = textsAt(workload, 'spec', 'template', 'metadata', 'labels');
  return selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
}

/** XERV's Services, the main one first. Without XERV's workload, none can be ruled out. */
export function xervServices(objects: Objects): ManifestObject[] {
  const workloads = xervWorkloadsIn(objects);
  const [main] = workloads;
  const services = objects.filter((one) => one.kind === 'Service' && isBuiltIn(one));
  if (!main) return services;

  // The chart's Service stays XERV's, even if someone has broken its selector.
  const isOwn = (service: ManifestObject) =>
    service.metadata.name === main.metadata.name ||
    workloads.some((workload) => selectsPodsOf(service, workload));
  const found = services.filter((one) => isNamespaceOf(main, one.metadata.namespace) && isOwn(one));
  return namesakeFirst(found, main.metadata.name);
}

/**
 * The Ingresses, HTTPRoutes and VirtualServices that lead to a Service of XERV, the chart's own first.
 * Without XERV's workload, none can be ruled out.
 */
export function xervRoutes(objects: Objects): ManifestObject[] {
  const [main] = xervWorkloadsIn(objects);
  const routes = objects.filter(({ kind }) => kind in backendReaders);
  if (!main) return routes;

  // The main Service has the workload's name, and a list of live objects may lack it.
  const names = [main, ...xervServices(objects)].map(({ metadata }) => metadata.name);
  const leadsToXerv = (route: ManifestObject) =>
    backendReaders[route.kind]?.(route.spec).some(
      ([name = '', namespace]) =>
        names.includes(name) && isNamespaceOf(main, namespace || route.metadata.namespace),
    );
  // The chart's route stays XERV's, even if someone has changed its backend.
  const isOfChart = ({ metadata }: ManifestObject) =>
    metadata.name === main.metadata.name &&
    isNamespaceOf(main, metadata.namespace) &&
    isOfXervChart(metadata);
  const found = routes.filter((route) => isOfChart(route) || leadsToXerv(route));
  return namesakeFirst(found, main.metadata.name);
}

/** The workloads, Services and routes that belong neither to XERV nor to a bundled server. */
export function otherObjects(objects: Objects): ManifestObject[] {
  const own = [...xervWorkloadsIn(objects), ...xervServices(objects), ...xervRoutes(objects)];
  return objects
    .filter((one) => isWorkload(one) || one.kind === 'Service' || one.kind in backendReaders)
    .filter((one) => !own.includes(one) && !bundledServerOf(one));
}

/** Each reader lists the Services behind a route: the name, and then the namespace if the route gives one. */
const backendReaders: Readonly<Record<string, (spec: unknown) => string[][]>> = {
  Ingress: (spec) => [
    [textAt(spec, 'defaultBackend', 'service', 'name')],
    ...listAt(spec, 'rules')
      .flatMap((rule) => listAt(rule, 'http', 'paths'))
      .map((path) => [textAt(path, 'backend', 'service', 'name')]),
  ],
  HTTPRoute: (spec) =>
    listAt(spec, 'rules')
      .flatMap((rule) => listAt(rule, 'backendRefs'))
      .map((backend) => [textAt(backend, 'name'), textAt(backend, 'namespace')]),
  VirtualService: (spec) =>
    ['http', 'tls', 'tcp']
      .flatMap((protocol) => listAt(spec, protocol))
      .flatMap((rule) => listAt(rule, 'route'))
      .map((route) => textAt(route, 'destination', 'host').split('.')),
};

/** An object that names no namespace is in the release's. */
const isNamespaceOf = (workload: ManifestObject | undefined, namespace?: string): boolean =>
  !namespace || namespace === (workload?.metadata.namespace ?? namespace);

/** The chart names its objects after the workload, but helm may render `extraObjects` before them. */
const namesakeFirst = (objects: Objects, name: string): ManifestObject[] =>
  objects.toSorted((a, b) => Number(b.metadata.name === name) - Number(a.metadata.name === name));
