import * as z from 'zod/mini';
import { albDefaults } from '../../cluster/objects/ingress-class.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import { findExposures } from '../../facts/access/exposures.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { servedVersion } from '../../facts/reads/served.ts';
import { type ClusterReader, unwrapOptional } from '../../facts/reads.ts';
import { getNode } from '../../values/tree.ts';
import { findPodMesh, fitToMesh, type PodMesh } from '../mesh/pod-mesh.ts';
import { isInjected } from '../mesh/selected-mesh.ts';
import { pass, warn } from '../results.ts';
import type { CheckResult } from '../types.ts';

const targetType = 'alb.ingress.kubernetes.io/target-type';
const probePath = 'alb.ingress.kubernetes.io/healthcheck-path';
const successCodes = 'alb.ingress.kubernetes.io/success-codes';

/** @param codes a list such as `200,404` or `200-499` */
const includesCode = (codes: unknown, code: number): boolean =>
  String(codes)
    .split(',')
    .map((range) => range.split('-').map(Number))
    .some(([first = 0, last = first]) => first <= code && code <= last);

/** Source: https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/ingress/annotations/ */
export function judgeAlb(
  controller: string,
  { auth, ingress, service }: CheckInput['values'],
): CheckResult | undefined {
  const byDefault = albDefaults.get(controller);
  if (!byDefault) return undefined;

  // The annotations of the Service win.
  const given = { ...ingress.annotations, ...service.annotations };
  const lacksPorts = (given[targetType] ?? byDefault) !== 'ip' && service.type === 'ClusterIP';
  // XERV answers / with 404, and the API key's proxy answers it with 401.
  const acceptsRoot = includesCode(given[successCodes] ?? '200', auth.enabled ? 401 : 404);
  const lacksProbe = (given[probePath] ?? '/') === '/' && !acceptsRoot;
  const needed = Object.entries({
    ...(lacksPorts && { [targetType]: 'ip' }),
    ...(lacksProbe && { [probePath]: '/api/v1/health' }),
  });
  if (needed.length === 0) return undefined;

  // No `closes`: IngressClassParams or a flag of the controller may set the target type.
  return warn(
    lacksPorts
      ? 'By default an AWS load balancer sends requests to node ports, and XERV’s Service has none.'
      : 'The AWS load balancer probes /, which XERV does not serve, so it finds no healthy pod.',
    {
      evidence: needed.map(([key]) => `${key}: ${given[key] ?? 'not set'}`),
      remedies: [
        {
          text: lacksPorts
            ? 'Send requests straight to healthy pods.'
            : 'Probe XERV’s health endpoint.',
          changes: needed.map(([key, value]) => ({
            path: [key in service.annotations ? 'service' : 'ingress', 'annotations', key],
            value,
          })),
        },
      ],
    },
  );
}

const negAnnotation = 'cloud.google.com/neg';

/**
 * GKE copies only an HTTP readiness probe on the serving port, and otherwise asks for /.
 * It refuses a ClusterIP Service without `negAnnotation`, which it adds by itself in most clusters.
 * Source: kubernetes/ingress-gce, pkg/controller/translator/translator.go
 */
export async function judgeGkeIngress(
  values: CheckInput['values'],
  cluster: ClusterReader,
): Promise<CheckResult> {
  const { type, annotations } = values.service;
  const needsAnnotation = type === 'ClusterIP' && !(negAnnotation in annotations);
  const caveat = needsAnnotation
    ? ` In a Shared VPC, or with GKE’s network policy, add ${negAnnotation}: '{"ingress": true}' to service.annotations.`
    : '';
  const hasConfig = Object.keys(annotations).some((key) =>
    /^(beta\.)?cloud\.google\.com\/backend-config$/.test(key),
  );
  const mesh = values.readinessProbe.enabled ? await findPodMesh(values, cluster) : undefined;
  const cause = whyNoHttpProbe(values, mesh);
  if (hasConfig || !cause) return pass(`GKE serves it.${caveat}`);

  const warning = warn(
    'GKE’s load balancer probes /, which XERV does not serve, so it finds no healthy pod.',
    {
      evidence: [cause, 'service.annotations: no cloud.google.com/backend-config'],
      remedies: [
        {
          text: `Create a BackendConfig with healthCheck.requestPath /api/v1/health, and name it in the Service’s annotation cloud.google.com/backend-config.${caveat}`,
        },
      ],
    },
  );
  return fitToMesh(warning, mesh);
}

function whyNoHttpProbe(
  values: CheckInput['values'],
  mesh: PodMesh | undefined,
): string | undefined {
  if (!values.readinessProbe.enabled) return 'readinessProbe.enabled: false';
  // The chart changes the probe only for a proxy that the values ask for.
  if (isInjected(values) && !values.auth.enabled)
    return 'readiness probe: only connects, because of the mesh’s sidecar';
  const keepsProbes =
    String(values.podAnnotations['sidecar.istio.io/rewriteAppHTTPProbers']) === 'false';
  if (mesh?.mode === 'sidecar' && !keepsProbes)
    return 'readiness probe: Istio moves it to its own port';
  return undefined;
}

/** The route and the Service have the same name. */
const routeNames = (objects: CheckInput['objects']): string[] =>
  findExposures(objects).flatMap(({ kind, name }) => (kind === 'HTTPRoute' ? [name] : []));

export const awsGatewayController = 'gateway.k8s.aws/alb';

/**
 * AWS's Gateway has the same two defaults as its Ingress.
 * Source: kubernetes-sigs/aws-load-balancer-controller, docs/guide/gateway/targetgroupconfig.md
 */
export async function judgeAwsGateway(
  { values, objects, target }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult | undefined> {
  const isForXerv = (one: unknown) =>
    routeNames(objects).includes(textAt(one, 'spec', 'targetReference', 'name'));
  if (objects.some((one) => one.kind === 'TargetGroupConfiguration' && isForXerv(one)))
    return undefined;

  const existing = await cluster
    .ask('the TargetGroupConfigurations', async (api) => {
      const version = (await servedVersion(api, 'gateway.k8s.aws')) || 'v1beta1';
      const path = `/apis/gateway.k8s.aws/${version}/namespaces/${target.namespace}/targetgroupconfigurations`;
      return unwrapOptional(await api.list(path, z.looseObject({}))) ?? [];
    })
    .catch(() => undefined);
  if (existing?.some(isForXerv)) return undefined;

  // The warning blocks no path, because the Gateway or its class may have other defaults.
  return warn(
    values.service.type === 'ClusterIP'
      ? 'By default an AWS Gateway sends requests to node ports, and XERV’s Service has none.'
      : 'By default an AWS Gateway probes /, which XERV does not serve, so it finds no healthy pod.',
    {
      evidence: [
        `TargetGroupConfiguration for XERV’s Service: ${existing ? 'none' : 'none in the release'}`,
      ],
      remedies: [
        {
          text: 'Create a TargetGroupConfiguration for the Service, with targetType ip and the health check path /api/v1/health.',
        },
      ],
    },
  );
}

export const gkeGatewayController = 'networking.gke.io/gateway';

const policy = z.object({ spec: z.object({ targetRef: z.object({ name: z.string() }) }) });
const ownPolicy = ['httpRoute', 'gkeHealthCheck'];

/**
 * A GKE Gateway ignores readiness probes.
 * Source: https://cloud.google.com/kubernetes-engine/docs/how-to/configure-gateway-resources
 */
export async function judgeGkeGateway(
  { values, objects, target, live }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult | undefined> {
  if (values.httpRoute.gkeHealthCheck) return undefined;
  const names = routeNames(objects);
  const isForXerv = (one: unknown) =>
    names.includes(policy.safeParse(one).data?.spec.targetRef.name ?? '');
  if (objects.some((one) => one.kind === 'HealthCheckPolicy' && isForXerv(one))) return undefined;

  const path = `/apis/networking.gke.io/v1/namespaces/${target.namespace}/healthcheckpolicies`;
  const existing = await cluster
    .ask(
      'the HealthCheckPolicies',
      async (api) => unwrapOptional(await api.list(path, policy)) ?? [],
    )
    .catch(() => undefined);
  // This change would delete the release's own policy.
  if (existing?.some(isForXerv) && !getNode(live, ownPolicy)) return undefined;

  return warn(
    'Without a HealthCheckPolicy, a GKE Gateway probes /, which XERV does not serve. It then sends no requests.',
    {
      evidence: [
        `HealthCheckPolicy for XERV’s Service: ${existing ? 'none' : 'none in the release'}`,
      ],
      ...(existing && { closes: 'HTTPRoute' }),
      remedies: [
        { text: 'Create the HealthCheckPolicy.', changes: [{ path: ownPolicy, value: true }] },
      ],
    },
  );
}
