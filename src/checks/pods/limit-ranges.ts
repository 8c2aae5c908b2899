import { isDeepStrictEqual } from 'node:util';
import { localObjects } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { authContainer } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { limitRanges } from '../../facts/reads/limit-ranges.ts';
import { awaitAll, type ClusterReader, type ValueOf } from '../../facts/reads.ts';
import { type Amounts, amountsOf, sumOf } from '../../facts/scheduling/pods.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { getNode } from '../../values/tree.ts';
import { fail, fixText, orElse, pass, warn } from '../results.ts';
import { amountText, bytesText, roundAmount } from '../shared/amounts.ts';
import {
  hasPods,
  isMeshProxy,
  ownContainer,
  proxyChanges,
  type Resources,
  resourceChanges,
  withDefaults,
  withResources,
  workloadsWithDefaults,
} from '../shared/workloads.ts';
import { storageClassPath } from '../storage/claims.ts';
import { isWithin, possibleSizes } from '../storage/possible-volumes.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';
import { unlessAdmitted } from './admitted-pods.ts';
import { testContainer, testContainerOf, testResources } from './test-pod.ts';

export type LimitRanges = ValueOf<typeof limitRanges>;

const areWithin = 'The pods are within them.';

/** LimitRanges: bounds for pods and PVCs. */
export const limitRangeChecks: readonly Check[] = [
  {
    id: 'XV-803',
    category: 'pods',
    title: 'The pods fit the namespace’s limit ranges',
    why: 'A LimitRange bounds what a container, a pod or a PVC may request. The API server accepts the workload, then refuses its pods. If it refuses only the pod of `helm test`, that is a warning.',
    fix: 'Keep --cpu, --memory and the volumes’ size within the LimitRange, or ask the namespace’s owner to change it.',
    reads:
      'the namespace’s limit ranges; the rendered pods and PVCs, with mesh sidecars; the resources of `helm test`',
    mayRefuseKey: true,
    applies: ({ objects }) => hasPods(objects),
    run: async (input, cluster) => {
      const [ranges, workloads] = await awaitAll([
        cluster.read(limitRanges),
        workloadsWithDefaults(input.objects, cluster),
      ]);
      if (ranges.length === 0) return pass('The namespace has no LimitRange.');
      const claims = await findForbiddenClaims(input, ranges, cluster);
      return checkLimitRanges(input, workloads, ranges, claims);
    },
    nextPod: { run: unlessAdmitted(checkOwnContainers, areWithin) },
  },
];

/** Leaves out a mesh's proxy, whose resources are an estimate, and with it the minimum for a whole pod. */
async function checkOwnContainers(
  { objects }: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const ranges = await cluster.read(limitRanges);
  const breaches = scheduledWorkloads(objects)
    .flatMap((workload) => breachesOf(withDefaults(workload, ranges), ranges))
    .filter(({ container, bound }) => container !== undefined || bound === 'max');
  if (breaches.length === 0) return pass(areWithin);
  return fail('A LimitRange in the namespace refuses the pods.', {
    evidence: [...new Set(breaches.map((one) => describe(one)))],
    remedies: [{ text: 'Ask the namespace’s owner to change the LimitRange.' }],
  });
}

function checkLimitRanges(
  input: CheckInput,
  workloads: readonly ScheduledWorkload[],
  ranges: LimitRanges,
  claims: readonly ForbiddenClaim[],
): CheckResult {
  const breaches = workloads.flatMap((one) => breachesOf(one, ranges));
  const test = judgeTestPod(input, workloads, ranges);
  if (breaches.length + claims.length === 0)
    return test.evidence.length > 0 ? warnOfTestPod(test) : pass(areWithin);

  // A canary has the resources of the main workload.
  const settable = workloads.filter(({ server }, index) => index === 0 || server);
  // The key's container goes first, so that XERV's makes up for it in the bounds of the whole pod.
  const containersOf = (one: ScheduledWorkload) => [
    ...(input.values.auth.enabled && !one.server ? [authContainer] : []),
    ownContainer(one),
  ];
  // podAnnotations do not reach the pod of a bundled server.
  const proxiesIn = (one: ScheduledWorkload) =>
    one.server ? [] : one.pod.containers.filter(isMeshProxy);
  const namesIn = (one: ScheduledWorkload) => [
    ...proxiesIn(one).map(({ name }) => name),
    ...containersOf(one),
  ];

  const changes = [
    ...settable.flatMap((one) => {
      const moved = namesIn(one).reduce((now, name) => moveWithin(now, name, ranges), one);
      const proxies = proxiesIn(moved).filter((proxy) => !one.pod.containers.includes(proxy));
      return [
        ...containersOf(one).flatMap((name) => resourceChanges(one, moved, name)),
        ...proxies.flatMap(proxyChanges),
      ];
    }),
    ...claims.flatMap(({ change }) => change),
    ...test.changes,
  ];

  const others = new Set(breaches.flatMap(({ container }) => container ?? []));
  for (const name of settable.flatMap(namesIn)) others.delete(name);
  const remedies: Remedy[] = [
    ...stayWithin(changes),
    ...(others.size > 0 ? [{ text: `Set the resources of ${[...others].join(', ')}.` }] : []),
  ];
  remedies.push(
    fixText(remedies.length > 0, 'ask the namespace’s owner to change the LimitRange.'),
  );

  // An upgrade that brings the LimitRange may leave the running pods alone.
  const isNewRange = ({ range }: Breach) =>
    hasRange(input.objects, range) && !hasRange(input.record?.manifest.objects ?? [], range);
  const mayWork = input.action === 'upgrade' && claims.length === 0 && breaches.every(isNewRange);
  return (mayWork ? warn : fail)(
    'A LimitRange in the namespace refuses the pods or their volumes.',
    {
      evidence: [
        ...new Set([
          ...breaches.map((one) => describe(one)),
          ...claims.map(({ text }) => text),
          ...test.evidence,
        ]),
      ],
      remedies,
    },
  );
}

function stayWithin(changes: readonly ValueChange[]): Remedy[] {
  const words = changes.map(({ path, value }) => `${path.join('.')} ${value}`).join(', ');
  return changes.length > 0 ? [{ text: `Stay within the LimitRange: ${words}.`, changes }] : [];
}

/** The bounds that the pod of `helm test` violates, and the values that make it fit. */
interface TestPodResult {
  readonly evidence: readonly string[];
  readonly changes: readonly ValueChange[];
}

function judgeTestPod(
  input: CheckInput,
  [main]: readonly ScheduledWorkload[],
  ranges: LimitRanges,
): TestPodResult {
  const container = testContainerOf(input);
  if (!container || !main) return { evidence: [], changes: [] };
  // The pod joins a mesh as XERV's pods do.
  const containers = [container, ...main.pod.containers.filter(isMeshProxy)];
  const test = withDefaults({ ...main, pod: { ...main.pod, containers } }, ranges);
  const moved = moveWithin(test, testContainer, ranges, testContainer);
  return {
    evidence: breachesOf(test, ranges)
      .filter(({ container = testContainer }) => container === testContainer)
      .map((breach) => describe(breach, 'the pod of helm test')),
    changes: resourceChanges(test, moved, testContainer, testResources),
  };
}

/** XERV runs without that pod, so this never fails. */
function warnOfTestPod({ evidence, changes }: TestPodResult): CheckResult {
  const fixes = stayWithin(changes);
  return warn('A LimitRange in the namespace refuses the pod of helm test.', {
    evidence,
    remedies: [
      ...(fixes.length > 0 ? fixes : [{ text: 'Set tests.resources within the LimitRange.' }]),
      { ...orElse('turn the test off.'), changes: [{ path: ['tests', 'enabled'], value: false }] },
    ],
  });
}

const hasRange = (objects: CheckInput['objects'], name: string): boolean =>
  objects.some(({ kind, metadata }) => kind === 'LimitRange' && metadata.name === name);

/** A violated bound, of one container or of the whole pod. */
interface Breach {
  readonly range: string;
  /** Undefined for the whole pod. */
  readonly container: string | undefined;
  readonly what: 'requests' | 'limits' | 'ratio';
  readonly resource: string;
  readonly bound: 'min' | 'max' | 'maxLimitRequestRatio';
  readonly limit: number;
  /** Undefined if the resource is not set. */
  readonly is: number | undefined;
}

/** Whether a fix would violate another bound, so that XV-803 would undo it. */
export const leavesRanges = (
  before: ScheduledWorkload,
  after: ScheduledWorkload,
  ranges: LimitRanges,
): boolean => {
  const known = breachesOf(before, ranges).map((one) => ({ ...one, is: undefined }));
  return breachesOf(after, ranges).some(
    (one) => !known.some((old) => isDeepStrictEqual(old, { ...one, is: undefined })),
  );
};

/** Source: https://kubernetes.io/docs/concepts/policy/limit-range/ */
function breachesOf({ pod }: ScheduledWorkload, ranges: LimitRanges): readonly Breach[] {
  const whole = (what: 'requests' | 'limits'): Amounts =>
    Object.fromEntries(
      pod.containers
        .flatMap((one) => Object.keys(one[what]))
        .map((resource) => [resource, sumOf(pod, what, resource)]),
    );
  return ranges.flatMap(({ name, limits }) =>
    limits.flatMap((range) => {
      if (range.type === 'Container')
        return pod.containers.flatMap((one) => breachesOfOne(name, range, one, one.name));
      return range.type === 'Pod'
        ? breachesOfOne(name, range, { requests: whole('requests'), limits: whole('limits') })
        : [];
    }),
  );
}

function breachesOfOne(
  range: string,
  { min, max, maxLimitRequestRatio }: LimitRanges[number]['limits'][number],
  { requests, limits }: Resources,
  container?: string,
): readonly Breach[] {
  const found: Breach[] = [];
  const add = (isOutside: boolean, breach: Omit<Breach, 'range' | 'container'>) => {
    if (isOutside) found.push({ range, container, ...breach });
  };

  for (const [resource, limit] of Object.entries(amountsOf(min))) {
    const request = requests[resource];
    const ownLimit = limits[resource];
    const bound = { resource, limit, bound: 'min' } as const;
    add((request ?? 0) < limit, { ...bound, what: 'requests', is: request });
    add((ownLimit ?? Infinity) < limit, { ...bound, what: 'limits', is: ownLimit });
  }

  for (const [resource, limit] of Object.entries(amountsOf(max))) {
    const request = requests[resource];
    const ownLimit = limits[resource];
    const bound = { resource, limit, bound: 'max' } as const;
    add((request ?? 0) > limit, { ...bound, what: 'requests', is: request });
    // Without a limit, a container could exceed the maximum.
    add((ownLimit ?? Infinity) > limit, { ...bound, what: 'limits', is: ownLimit });
  }

  for (const [resource, limit] of Object.entries(amountsOf(maxLimitRequestRatio))) {
    const ratio = (limits[resource] ?? Infinity) / (requests[resource] ?? 0);
    const is = Number.isFinite(ratio) ? ratio : undefined;
    // A division such as 2.1 / 0.7 ends just above the exact ratio.
    add(!(ratio <= limit + 1e-9), {
      resource,
      limit,
      bound: 'maxLimitRequestRatio',
      what: 'ratio',
      is,
    });
  }
  return found;
}

/**
 * Moves the resources of a container into the bounds, one violation at a time.
 * @param own the container that makes up for a violation by the whole pod
 */
function moveWithin(
  main: ScheduledWorkload,
  name: string,
  ranges: LimitRanges,
  own = ownContainer(main),
): ScheduledWorkload {
  let now = main;
  for (let round = 0; round < 10; round += 1) {
    const breach = breachesOf(now, ranges).find(({ container = own }) => container === name);
    if (!breach) return now;
    now = moveTo(now, { ...breach, container: name });
  }
  // The bounds contradict each other.
  return main;
}

const moveTo = (
  workload: ScheduledWorkload,
  { container, what, resource, bound, limit, is = 0 }: Breach,
): ScheduledWorkload =>
  withResources(
    workload,
    (now) => {
      const next = { requests: { ...now.requests }, limits: { ...now.limits } };
      if (what === 'ratio') {
        next.requests[resource] = roundAmount(resource, (next.limits[resource] ?? 0) / limit, 'up');
        return next;
      }
      // If the whole pod violates the bound, the container changes by the difference.
      const exact = Math.max(0, (next[what][resource] ?? 0) + limit - is);
      const moved = roundAmount(resource, exact, bound === 'min' ? 'up' : 'down');
      next[what][resource] = moved;
      // A request must not exceed its limit.
      if ((next.requests[resource] ?? 0) > (next.limits[resource] ?? Infinity))
        next[what === 'requests' ? 'limits' : 'requests'][resource] = moved;
      return next;
    },
    container,
  );

function describe(
  { range, container, what, resource, bound, limit, is }: Breach,
  subject = container ? `container ${container}` : 'the pod',
): string {
  const field =
    what === 'ratio' ? `limits.${resource} / requests.${resource}` : `${what}.${resource}`;
  const text = (amount: number) =>
    what === 'ratio' ? String(Math.round(amount * 100) / 100) : amountText(resource, amount);
  return `LimitRange ${range}: ${bound} ${resource} ${text(limit)}; ${subject} has ${field} ${is === undefined ? 'not set' : text(is)}`;
}

/** A PVC whose size a LimitRange forbids, and the size that helps, if the volumes can have one. */
interface ForbiddenClaim {
  readonly text: string;
  readonly change: readonly ValueChange[];
}

async function findForbiddenClaims(
  input: CheckInput,
  ranges: LimitRanges,
  cluster: ClusterReader,
): Promise<readonly ForbiddenClaim[]> {
  const { objects, values } = input;
  const path = storageClassPath(values)?.slice(0, -1);
  const claims = [
    ...localObjects(objects).filter(({ kind }) => kind === 'PersistentVolumeClaim'),
    ...localObjects(objects).flatMap((object) => listAt(object, 'spec', 'volumeClaimTemplates')),
  ];
  const bounds = ranges.flatMap(({ name, limits }) =>
    limits
      .filter(({ type }) => type === 'PersistentVolumeClaim')
      .flatMap(({ min, max }) => [
        { name, bound: 'min', size: min.storage ?? '0' },
        { name, bound: 'max', size: max.storage ?? '8Ei' },
      ]),
  );
  if (bounds.length === 0) return [];

  const sizes = await possibleSizes(input, cluster);
  const resize = (limit: string): readonly ValueChange[] => {
    if (!path || sizes.min > sizes.max) return [];
    const nearest = parseQuantity(limit) < sizes.min ? sizes.min : sizes.max;
    const value = isWithin(sizes, parseQuantity(limit)) ? limit : bytesText(nearest);
    return [{ path: [...path, 'size'], value }];
  };

  return claims.flatMap((claim) => {
    const size = String(getNode(claim, ['spec', 'resources', 'requests', 'storage']) ?? '');
    return bounds
      .filter(({ bound, size: limit }) =>
        bound === 'min'
          ? parseQuantity(size) < parseQuantity(limit)
          : parseQuantity(size) > parseQuantity(limit),
      )
      .map(({ name, bound, size: limit }) => ({
        text: `LimitRange ${name}: ${bound} storage ${limit}; PVC ${textAt(claim, 'metadata', 'name')} requests ${size}`,
        change: resize(limit),
      }));
  });
}
