import { isDeepStrictEqual } from 'node:util';
import { catalogue } from '../../../../src/checks/catalogue.ts';
import { runChecks } from '../../../../src/checks/run.ts';
import { amountForPods } from '../../../../src/checks/shared/quotas.ts';
import { newClaims } from '../../../../src/checks/storage/claims.ts';
import type { CheckId, Finding } from '../../../../src/checks/types.ts';
import { collectionOf, paths } from '../../../../src/cluster/api/paths.ts';
import {
  allWorkloadsOf,
  type ManifestObject,
  parseManifest,
} from '../../../../src/cluster/objects/manifest.ts';
import { known, savedClusterReader } from '../../../../src/facts/reads.ts';
import { sumOf } from '../../../../src/facts/scheduling/pods.ts';
import { scheduledWorkloads } from '../../../../src/facts/scheduling/workloads.ts';
import { getNode, type Tree } from '../../../../src/values/tree.ts';
import { checkInput, clusterOf } from '../../../support/check-input.ts';
import { liveChecks } from '../../../support/live-checks.ts';
import type { FactValue } from '../../../support/reads.ts';
import { readRecording, renderFor } from '../../../support/recordings.ts';
import { completeFacts } from '../complete-facts.ts';
import type { Change } from './changes.ts';

/** A recorded cluster with further facts, and the values of the release that runs in it. */
export interface World extends Omit<Change, 'what' | 'values'> {
  readonly live?: Tree | undefined;
}

/** Of the checks that ask the API server, these need only the objects that a world has. */
const answered: readonly CheckId[] = ['XV-201', 'XV-301', 'XV-717', 'XV-903'];
const checks = catalogue.filter(({ id }) => !liveChecks.includes(id) || answered.includes(id));

const parsed = new Map<string, Running>();

function objectsOf(manifest: string): Running {
  const objects = parsed.get(manifest) ?? parseManifest(manifest);
  parsed.set(manifest, objects);
  return objects;
}

/** Runs the checks for these values. @throws if the chart refuses them */
export async function judge(world: World, values: Tree): Promise<readonly Finding[]> {
  const { on = 'bare', live, target } = world;
  const recording = await readRecording(on);
  const { namespace } = recording;
  const [objects = [], running = []] = await Promise.all(
    [values, live].map(async (one) => one && objectsOf((await renderFor(recording, one)).text)),
  );
  const recorded = Object.entries(completeFacts(recording.facts)).flatMap(([name, fact]) =>
    fact.state === 'known' && name !== 'dryRun' ? [[name, fact.value]] : [],
  );
  const given: NonNullable<World['facts']> = { ...Object.fromEntries(recorded), ...world.facts };
  // The PVCs of a removed release become ours as soon as the pods mount them.
  const left = (given.leftData ?? []) as readonly { readonly claim: string }[];
  const claims = [
    ...claimsOf(running, given.storageClasses),
    ...(live ? [] : claimsOf(objects, given.storageClasses)).filter(({ name }) =>
      left.some(({ claim }) => claim === name),
    ),
  ];
  const facts = {
    ...given,
    claims,
    workload: workloadOf(running),
    rollouts: rolloutsOf(running, objects),
    quotas: given.quotas?.map((quota) => withUsage(quota, running)),
    nodes: given.nodes && withPods(given.nodes, running),
  };
  const answers = {
    ...Object.fromEntries([
      ...allWorkloadsOf(running).map(({ kind, name, object }) => [
        `${collectionOf(kind, namespace)}/${name}`,
        object,
      ]),
      ...claims.map((claim) => [`${paths.claims(namespace)}/${claim.name}`, toObject(claim)]),
    ]),
    [paths.storageClasses]: { metadata: {}, items: (given.storageClasses ?? []).map(toClass) },
    ...world.answers,
  };
  const situation = { values, objects, target: { namespace, ...target }, ...(live && { live }) };
  const saved = savedClusterReader(
    Object.fromEntries(Object.entries(facts).map(([name, fact]) => [name, known(fact)])),
  );
  const { ask } = clusterOf({ ...situation, answers });
  return runChecks(checks, checkInput(situation), { ...saved, ask });
}

type Running = readonly ManifestObject[];

function claimsOf(running: Running, classes: FactValue<'storageClasses'> = []) {
  const set = workloadOf(running)?.claimTemplates[0];
  const usual = classes.findLast(({ isDefault }) => isDefault)?.name ?? '';
  return newClaims(running, []).map(({ name, storageClass, size }) => {
    const own = running.find(
      (one) => one.kind === 'PersistentVolumeClaim' && one.metadata.name === name,
    );
    return {
      name,
      phase: 'Bound',
      storageClass: storageClass || usual,
      size: `${size / 2 ** 30}Gi`,
      accessModes: (getNode(own, ['spec', 'accessModes']) ?? set?.accessModes) as string[],
      zones: [],
      hosts: [],
    };
  });
}

const toObject = ({
  name,
  phase,
  storageClass,
  size,
  accessModes,
}: FactValue<'claims'>[number]) => ({
  metadata: { name },
  spec: {
    accessModes,
    storageClassName: storageClass,
    volumeName: name,
    resources: { requests: { storage: size } },
  },
  status: { phase },
});

const toClass = ({ name, isDefault, ...rest }: FactValue<'storageClasses'>[number]) => ({
  metadata: {
    name,
    annotations: { 'storageclass.kubernetes.io/is-default-class': String(isDefault) },
  },
  ...rest,
});

function workloadOf(running: Running): FactValue<'workload'> {
  const [main] = allWorkloadsOf(running);
  if (!main) return null;
  const { replicas = 1, podManagementPolicy, volumeClaimTemplates } = main.object.spec;
  return {
    kind: main.kind,
    name: main.name,
    replicas: replicas ?? 1,
    readyReplicas: replicas ?? 1,
    podManagementPolicy: podManagementPolicy ?? '',
    claimTemplates: (volumeClaimTemplates ?? []).map(({ metadata, spec }) => ({
      name: metadata.name,
      storageClass: spec.storageClassName ?? '',
      size: String(spec.resources.requests.storage),
      accessModes: spec.accessModes,
    })),
  };
}

function rolloutsOf(running: Running, wanted: Running): FactValue<'rollouts'> {
  return Object.fromEntries(
    allWorkloadsOf(running).map(({ kind, name, object: { spec } }) => {
      const next = allWorkloadsOf(wanted).find((one) => one.kind === kind && one.name === name);
      const restarts = !isDeepStrictEqual(spec.template, next?.object.spec.template);
      return [`${kind}/${name}`, { replicas: spec.replicas ?? 1, restarts }];
    }),
  );
}

/** Counts the running release, unless the quota says what is used. */
function withUsage(quota: FactValue<'quotas'>[number], running: Running) {
  const claims = newClaims(running, []);
  const usedOf = (resource: string) => {
    if (resource === 'persistentvolumeclaims') return claims.length;
    if (resource === 'requests.storage') return claims.reduce((sum, { size }) => sum + size, 0);
    return amountForPods(resource, quota, scheduledWorkloads(running)) ?? 0;
  };
  const used = Object.keys(quota.hard).map((resource) => [resource, String(usedOf(resource))]);
  return { ...quota, used: { ...Object.fromEntries(used), ...quota.used } };
}

/** Spreads the running pods over the nodes. They take none of the room that was recorded as free. */
function withPods(nodes: FactValue<'nodes'>, running: Running): FactValue<'nodes'> {
  const pods = scheduledWorkloads(running).flatMap(({ name, replicas, pod }) =>
    Array.from({ length: replicas }, (_, ordinal) => ({ name: `${name}-${ordinal}`, pod })),
  );
  const seen = nodes.seen.map((node, place) => {
    const own = pods.filter((_, index) => index % nodes.seen.length === place);
    const sum = (of: string) => own.reduce((all, { pod }) => all + sumOf(pod, 'requests', of), 0);
    const ownRoom = { cpu: sum('cpu'), memory: sum('memory'), pods: own.length };
    return { ...node, ownPods: own.map(({ name }) => name), ownRoom };
  });
  return { ...nodes, seen };
}
