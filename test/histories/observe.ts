import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { lastDeployOf } from '../support/last-deploy.ts';
import { neighbour, type World } from './world.ts';

/** The kinds that a release has on this cluster. */
const kinds = {
  Deployment: ['apis/apps/v1', 'deployments'],
  StatefulSet: ['apis/apps/v1', 'statefulsets'],
  Pod: ['api/v1', 'pods'],
  PersistentVolumeClaim: ['api/v1', 'persistentvolumeclaims'],
  Secret: ['api/v1', 'secrets'],
  ConfigMap: ['api/v1', 'configmaps'],
  Service: ['api/v1', 'services'],
  ServiceAccount: ['api/v1', 'serviceaccounts'],
  Ingress: ['apis/networking.k8s.io/v1', 'ingresses'],
  NetworkPolicy: ['apis/networking.k8s.io/v1', 'networkpolicies'],
  PodDisruptionBudget: ['apis/policy/v1', 'poddisruptionbudgets'],
  HorizontalPodAutoscaler: ['apis/autoscaling/v2', 'horizontalpodautoscalers'],
  HTTPRoute: ['apis/gateway.networking.k8s.io/v1', 'httproutes'],
  ServiceProfile: ['apis/linkerd.io/v1alpha2', 'serviceprofiles'],
} as const;

type Kind = keyof typeof kinds;

// biome-ignore lint/suspicious/noExplicitAny: the test reads objects without the program's schemas.
type Fields = Readonly<Record<string, any>>;

export interface LiveObject extends Fields {
  readonly kind: Kind;
  readonly resource: string;
  readonly name: string;
  readonly uid: string;
}

/** What a workload or pod is for: `stable`, `canary`, or the name of a bundled server. */
export type Role = string;

/** One of helm's records. */
export interface Revision {
  readonly uid: string;
  readonly number: number;
  readonly status: string;
  readonly description: string;
  /** XERV's, in the stable pods. */
  readonly image: string;
  /** All images of each workload. */
  readonly images: ReadonlyMap<Role, readonly string[]>;
  /** Whether one of them keeps its pod from becoming ready. */
  readonly isFailing: boolean;
  /** Whether an upgrade has marked it, because it failed without touching XERV. */
  readonly isUntouched: boolean;
  /** Values, manifest and notes. */
  readonly text: string;
}

export interface State {
  /** Without helm's records, evicted pods, trial pods and the neighbour's objects. */
  readonly objects: readonly LiveObject[];
  /** Those that nobody has deleted. They do not come to rest: one may end at any time. */
  readonly trialPods: readonly LiveObject[];
  /** Newest first. */
  readonly revisions: readonly Revision[];
  /** Whether every wanted pod is up to date and ready. */
  readonly isRunning: boolean;
}

export const isFailingImage = (text: string): boolean =>
  /unpullable|never-ready|crash-loop/.test(text);

export const ofKind = (objects: readonly LiveObject[], ...wanted: Kind[]): LiveObject[] =>
  objects.filter(({ kind }) => wanted.includes(kind));

export const workloadsOf = (objects: readonly LiveObject[]): LiveObject[] =>
  ofKind(objects, 'Deployment', 'StatefulSet');

export function generatedKeyIn(objects: readonly LiveObject[]): string | undefined {
  const found = ofKind(objects, 'Secret').find(({ name }) => name === 'xerv-api-key');
  return found && atob(found.data['api-key']);
}

/** Redis or NATS, if the object belongs to a bundled server. */
const bundledServerOf = ({ metadata }: LiveObject): string | undefined =>
  metadata.labels?.['xerv.io/bundled'];

export const isXerv = (object: LiveObject): boolean => !bundledServerOf(object);

const isCanary = ({ metadata }: LiveObject): boolean =>
  metadata.labels?.['xerv.io/track'] === 'canary';

/** Whether it runs the release's image, with the release's number of replicas. */
export const isStable = (object: LiveObject): boolean => isXerv(object) && !isCanary(object);

export const roleOf = (object: LiveObject): Role =>
  bundledServerOf(object) ?? (isCanary(object) ? 'canary' : 'stable');

export const hasCondition = ({ status }: LiveObject, type: string): boolean =>
  (status.conditions ?? []).some((one: Fields) => one.type === type && one.status === 'True');

export const imageOf = ({ spec }: LiveObject): string =>
  (spec.template?.spec ?? spec).containers[0].image;

/** Those of all containers and init containers. */
export function imagesOf({ spec }: LiveObject): string {
  const { containers, initContainers = [] } = spec.template?.spec ?? spec;
  return [...containers, ...initContainers].map(({ image }) => image).join(' ');
}

export async function list(world: World, ...wanted: Kind[]): Promise<LiveObject[]> {
  const { cluster, namespace } = world;
  const lists = wanted.map(async (kind): Promise<LiveObject[]> => {
    const [api, resource] = kinds[kind];
    const { items } = await cluster.request('GET', `/${api}/namespaces/${namespace}/${resource}`);
    return items.map((item: Fields) => ({
      ...item,
      kind,
      resource,
      name: item.metadata.name,
      uid: item.metadata.uid,
    }));
  });
  const objects = (await Promise.all(lists))
    .flat()
    .filter((one) => !one.name.includes(neighbour) && !isLeftover(one));
  return Promise.all(
    objects.map(async (one) => ({ ...one, lacksSecret: await lacksSecret(world, one) })),
  );
}

/** Whether a pod waits for the Secret with its pipeline. Its status does not say so. */
async function lacksSecret({ cluster, namespace }: World, { kind, spec, status }: LiveObject) {
  if (kind !== 'Pod' || status.phase !== 'Pending') return false;
  const volume = spec.volumes?.find(({ name }: Fields) => name === 'pipeline');
  if (!volume) return false;
  const selector = `fieldSelector=metadata.name=${volume.secret.secretName}`;
  const found = await cluster.request('GET', `/api/v1/namespaces/${namespace}/secrets?${selector}`);
  return found.items.length === 0;
}

const isTrialPod = ({ metadata }: LiveObject): boolean =>
  metadata.labels?.['create-xerv-deploy/trial-of'] === 'xerv';

/** Kubernetes keeps a Deployment's evicted pods. */
const isLeftover = (pod: LiveObject): boolean =>
  ownerKind(pod) === 'Deployment' && pod.status.phase === 'Failed';

/** In the status of a pod that a move has turned unready. */
export const turnedUnready = 'turned unready';

export const isTurnedUnready = ({ status }: LiveObject): boolean =>
  status?.conditions?.some(({ message }: Fields) => message === turnedUnready) ?? false;

/** Whether an unready pod is all that a rollout still waits for. */
export async function waitsForUnreadyPod(world: World): Promise<boolean> {
  const objects = await list(world, 'Deployment', 'StatefulSet', 'Pod');
  return objects.some(isTurnedUnready) && isAtRest(objects);
}

/** Reads the state once Kubernetes has done what it can, so that each effect has its command. */
export async function observe(world: World, end = Date.now() + 300_000): Promise<State> {
  while (
    !isAtRest(await list(world, 'Deployment', 'StatefulSet', 'Pod', 'HorizontalPodAutoscaler'))
  ) {
    if (Date.now() > end) throw new Error('The pods did not come to rest in five minutes.');
    await sleep(300);
  }
  const all = await list(world, ...(Object.keys(kinds) as Kind[]));
  if (!isAtRest(all)) return observe(world, end);
  const key = generatedKeyIn(all);
  if (key && !world.apiKeys.includes(key)) world.apiKeys.push(key);
  const isRecord = ({ type }: LiveObject) => type === 'helm.sh/release.v1';
  const objects = all.filter(
    (one) => !isRecord(one) && one.name !== lastDeployOf() && !isTrialPod(one),
  );
  const workloads = workloadsOf(all);
  return {
    objects,
    trialPods: all.filter((one) => isTrialPod(one) && !one.metadata.deletionTimestamp),
    revisions: all
      .filter(isRecord)
      .map(decode)
      .sort((a, b) => b.number - a.number),
    isRunning:
      workloads.some(isXerv) &&
      workloads.every(isRolledOut) &&
      !ofKind(objects, 'Pod').some(isStuck),
  };
}

function isAtRest(objects: readonly LiveObject[]): boolean {
  const pods = ofKind(objects, 'Pod').filter((pod) => !isTrialPod(pod));
  const workloads = workloadsOf(objects);
  const [scaler] = ofKind(objects, 'HorizontalPodAutoscaler');
  const podsOf = (workload: LiveObject) =>
    pods.filter((pod) => ownerKind(pod) === workload.kind && roleOf(pod) === roleOf(workload));
  // A stuck pod blocks a StatefulSet even after its template is repaired.
  const isBlocked = (workload: LiveObject) =>
    podsOf(workload).some((pod) =>
      isTurnedUnready(pod)
        ? waitsFor(workload, pod, podsOf(workload))
        : isStuck(pod) && (workload.kind === 'StatefulSet' || imagesOf(pod) === imagesOf(workload)),
    );
  // The status lags behind a pod that has just been evicted.
  const isComplete = (one: LiveObject) =>
    isRolledOut(one) && podsOf(one).length === one.spec.replicas;
  const willScale = ({ kind, name, spec }: LiveObject) =>
    scaler?.spec.scaleTargetRef.name === name &&
    scaler.spec.scaleTargetRef.kind === kind &&
    (spec.replicas < scaler.spec.minReplicas || spec.replicas > scaler.spec.maxReplicas);
  const willGo = (pod: LiveObject) =>
    ownerKind(pod) && !workloads.some((one) => podsOf(one).includes(pod));
  return (
    [...pods, ...workloads].every(({ metadata }) => !metadata.deletionTimestamp) &&
    pods.every((pod) => !willGo(pod) && (hasCondition(pod, 'Ready') || isStuck(pod))) &&
    workloads.every(
      (one) => isObserved(one) && !willScale(one) && (isComplete(one) || isBlocked(one)),
    )
  );
}

/** Whether a controller has done all that it can do while this pod is not ready. */
function waitsFor(
  { kind, spec, status }: LiveObject,
  pod: LiveObject,
  pods: readonly LiveObject[],
) {
  if (pods.length !== spec.replicas) return false;
  if (kind === 'Deployment') return status.updatedReplicas === spec.replicas;
  return pods
    .filter(({ name }) => name >= pod.name)
    .every(({ metadata }) => metadata.labels['controller-revision-hash'] === status.updateRevision);
}

function ownerKind({ metadata }: LiveObject): string | undefined {
  return metadata.ownerReferences?.[0]?.kind.replace('ReplicaSet', 'Deployment');
}

function isStuck(pod: LiveObject): boolean {
  return (
    isFailingImage(imagesOf(pod)) ||
    isTurnedUnready(pod) ||
    pod.lacksSecret ||
    /ConfigError/.test(JSON.stringify(pod.status))
  );
}

function isObserved({ metadata, status }: LiveObject): boolean {
  return status.observedGeneration === metadata.generation;
}

function isRolledOut(workload: LiveObject): boolean {
  const { spec, status } = workload;
  const counts = [status.replicas, status.updatedReplicas, status.readyReplicas];
  return isObserved(workload) && counts.every((count = 0) => count === spec.replicas);
}

function decode({ uid, data, metadata }: LiveObject): Revision {
  const { version, info, config, manifest } = JSON.parse(
    gunzipSync(Buffer.from(atob(data.release), 'base64')).toString(),
  );
  const images = imagesIn(manifest);
  return {
    uid,
    number: version,
    status: info.status,
    description: info.description,
    image: images.get('stable')?.find((one) => !one.startsWith('docker.io/library')) ?? '',
    images,
    isFailing: [...images.values()].flat().some(isFailingImage),
    isUntouched: metadata.labels['create-xerv-deploy/untouched-revision'] === String(version),
    text: JSON.stringify([config, manifest, info]),
  };
}

/** Reads the text, because parsing every record after every command would take too long. */
function imagesIn(manifest: string): Map<Role, string[]> {
  const workloads = manifest
    .split(/^---/m)
    .filter((text) => /^kind: "?(Deployment|StatefulSet)/m.test(text));
  return new Map(
    workloads.map((text) => [
      /xerv\.io\/bundled"?: "?(\w+)/.exec(text)?.[1] ??
        (/xerv\.io\/track"?: "?canary/.test(text) ? 'canary' : 'stable'),
      text.match(/(?<=^[ -]+image: "?)[^"\s]+/gm) ?? [],
    ]),
  );
}

export const servingPods = ({ objects }: State): LiveObject[] =>
  ofKind(objects, 'Pod').filter((pod) => hasCondition(pod, 'Ready') && isXerv(pod));
