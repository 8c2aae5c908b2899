import * as z from 'zod/mini';
import {
  listOf,
  mapOf,
  nodeSelector,
  optionalText,
  quantities,
  text,
} from '../../cluster/objects/parts.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { type Expression, type LabelSelector, labelSelector } from '../reads/selectors.ts';

/** Amounts by resource: CPU in cores, others in bytes or as a count. */
export type Amounts = Readonly<Record<string, number>>;
export type Labels = Readonly<Record<string, string>>;

export interface Container {
  readonly name: string;
  /** `sidecar`: an init container with restartPolicy Always. */
  readonly role: 'main' | 'init' | 'sidecar';
  readonly requests: Amounts;
  readonly limits: Amounts;
  /** Set for a proxy that may get further resources from settings which cannot be read. */
  readonly mayHaveMore?: true;
}

export interface Toleration {
  readonly key?: string | null | undefined;
  readonly operator?: string | null | undefined;
  readonly value?: string | null | undefined;
  readonly effect?: string | null | undefined;
}

/** A nodeSelectorTerm of the node affinity. A node must match one of them. */
export interface NodeTerm {
  readonly matchExpressions: readonly Expression[];
  /** Kubernetes supports only the field metadata.name. */
  readonly matchFields: readonly Expression[];
}

/** A required pod anti-affinity term. */
export interface PodTerm {
  readonly topologyKey: string;
  readonly labelSelector: LabelSelector | null;
  readonly namespaces: readonly string[];
  readonly namespaceSelector: LabelSelector | null;
}

/** What decides where a pod can run. Leaves out preferences, which never prevent scheduling. */
export interface PodSpec {
  /** Empty until the pod is scheduled. */
  readonly nodeName: string;
  readonly containers: readonly Container[];
  /** Pod-level requests (Kubernetes 1.34+). They replace the sum of the containers. */
  readonly requests: Amounts;
  /** What the RuntimeClass adds. The API server sets it on pods. */
  readonly overhead: Amounts;
  readonly nodeSelector: Labels;
  /** Undefined without a required node affinity. */
  readonly nodeTerms: readonly NodeTerm[] | undefined;
  readonly tolerations: readonly Toleration[];
  readonly antiAffinity: readonly PodTerm[];
  readonly priorityClassName: string;
  /** The API server sets it on pods. It is 0 in a template. */
  readonly priority: number;
  readonly runtimeClassName: string;
  /** Required rules that `placePods` does not simulate. */
  readonly otherRules: readonly string[];
}

/** Resources that every node has. */
export const nodeResources = ['cpu', 'memory', 'ephemeral-storage'] as const;

/** Parses quantities. Drops invalid ones. */
export function amountsOf(quantitiesByResource: Readonly<Record<string, unknown>>): Amounts {
  return Object.fromEntries(
    Object.entries(quantitiesByResource)
      .map(([resource, quantity]) => [resource, parseQuantity(String(quantity))] as const)
      .filter(([, amount]) => Number.isFinite(amount)),
  );
}

const amounts = z.pipe(
  quantities,
  z.transform((written: Record<string, string | number>): Amounts => amountsOf(written)),
);
const resources = z._default(z.object({ requests: amounts, limits: amounts }), {
  requests: {},
  limits: {},
});
const container = z.object({ name: text, restartPolicy: optionalText, resources });
export const podTerm = z.object({
  topologyKey: text,
  labelSelector,
  namespaces: listOf(z.string()),
  namespaceSelector: labelSelector,
  matchLabelKeys: listOf(z.string()),
  mismatchLabelKeys: listOf(z.string()),
});
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const podTerms = z.optional(z.nullable(z.object({ [required]: listOf(podTerm) })));

/** A PodSpec of the Kubernetes API. */
const rawPodSpec = z.object({
  nodeName: text,
  containers: listOf(container),
  initContainers: listOf(container),
  resources,
  overhead: amounts,
  nodeSelector: mapOf(z.string()),
  tolerations: listOf(
    z.object({
      key: optionalText,
      operator: optionalText,
      value: optionalText,
      effect: optionalText,
    }),
  ),
  affinity: z.optional(
    z.nullable(
      z.object({
        nodeAffinity: z.optional(
          z.nullable(z.object({ [required]: z.optional(z.nullable(nodeSelector)) })),
        ),
        podAffinity: podTerms,
        podAntiAffinity: podTerms,
      }),
    ),
  ),
  topologySpreadConstraints: listOf(z.object({ topologyKey: text, whenUnsatisfiable: text })),
  priorityClassName: text,
  priority: z.nullish(z.number()),
  runtimeClassName: optionalText,
  schedulerName: text,
  volumes: listOf(z.object({ persistentVolumeClaim: z.optional(z.object({ claimName: text })) })),
});
type RawPodSpec = z.infer<typeof rawPodSpec>;

export const schedulingSpec = z.pipe(rawPodSpec, z.transform(readPodSpec));

function readPodSpec(spec: RawPodSpec): PodSpec {
  const { containers, initContainers, affinity } = spec;
  return {
    nodeName: spec.nodeName,
    containers: [
      ...initContainers.map((one) =>
        toContainer(one, one.restartPolicy === 'Always' ? 'sidecar' : 'init'),
      ),
      ...containers.map((one) => toContainer(one, 'main')),
    ],
    requests: spec.resources.requests,
    overhead: spec.overhead,
    nodeSelector: spec.nodeSelector,
    nodeTerms: affinity?.nodeAffinity?.[required]?.nodeSelectorTerms,
    tolerations: spec.tolerations,
    antiAffinity: affinity?.podAntiAffinity?.[required] ?? [],
    priorityClassName: spec.priorityClassName,
    priority: spec.priority ?? 0,
    runtimeClassName: spec.runtimeClassName ?? '',
    otherRules: otherRulesOf(spec),
  };
}

function toContainer(
  { name, resources: { requests, limits } }: z.infer<typeof container>,
  role: Container['role'],
): Container {
  // Without a request, Kubernetes uses the limit as the request.
  return { name, role, requests: { ...limits, ...requests }, limits };
}

function otherRulesOf({
  affinity,
  topologySpreadConstraints,
  runtimeClassName,
  schedulerName,
  containers,
}: RawPodSpec): readonly string[] {
  const requested = new Set(
    containers.flatMap(({ resources: { requests, limits } }) =>
      Object.keys({ ...limits, ...requests }),
    ),
  );

  return [
    ...(affinity?.podAffinity?.[required] ?? []).map(
      ({ topologyKey }) => `affinity.podAffinity by ${topologyKey}`,
    ),
    ...(affinity?.podAntiAffinity?.[required] ?? [])
      .filter(
        (term) =>
          term.matchLabelKeys.length + term.mismatchLabelKeys.length + term.namespaces.length > 0 ||
          term.namespaceSelector !== null,
      )
      .map(
        ({ topologyKey }) =>
          `affinity.podAntiAffinity by ${topologyKey} with label keys or namespaces`,
      ),
    ...topologySpreadConstraints
      .filter(({ whenUnsatisfiable }) => whenUnsatisfiable !== 'ScheduleAnyway')
      .map(({ topologyKey }) => `topologySpreadConstraints by ${topologyKey} (DoNotSchedule)`),
    ...(runtimeClassName ? [`runtimeClassName ${runtimeClassName}`] : []),
    ...(schedulerName && schedulerName !== 'default-scheduler'
      ? [`schedulerName ${schedulerName}`]
      : []),
    ...[...requested]
      .filter((resource) => !(nodeResources as readonly string[]).includes(resource))
      .map((resource) => `a request of ${resource}`),
  ];
}

/**
 * The effective request or limit of a pod: the sum of its containers and sidecars, or the largest
 * init step if that is higher.
 * Source: https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers
 */
export function sumOf(pod: PodSpec, what: 'requests' | 'limits', resource: string): number {
  const overhead = what === 'requests' ? (pod.overhead[resource] ?? 0) : 0;
  const whole = what === 'requests' ? pod.requests[resource] : undefined;
  if (whole !== undefined) return whole + overhead;
  let sidecars = 0;
  let running = 0;
  let largestStep = 0;
  for (const { role, [what]: amounts } of pod.containers) {
    const amount = amounts[resource] ?? 0;
    if (role === 'main') running += amount;
    if (role === 'init') largestStep = Math.max(largestStep, sidecars + amount);
    if (role === 'sidecar') sidecars += amount;
  }
  return Math.max(running + sidecars, largestStep) + overhead;
}
