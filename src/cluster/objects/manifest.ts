import * as z from 'zod/mini';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { noteCutList } from '../../values/cut-short.ts';
import { notePasswords } from '../../values/redact.ts';
import { isList, isTree, type Tree } from '../../values/tree.ts';
import { readYaml } from '../../values/yaml.ts';
import {
  type PersistentVolumeClaim,
  persistentVolumeClaim,
  type Workload,
  workload,
} from './objects.ts';
import { mapOf, text } from './parts.ts';
import { hasXervApi, pickXerv } from './pick-xerv.ts';
import { readFields } from './read-fields.ts';
import { isCanary, isOfXervChart } from './xerv-workloads.ts';

/** The fields that every object has. */
export const objectHeader = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({
    name: text,
    namespace: z.optional(z.string()),
    labels: mapOf(z.string()),
    annotations: mapOf(z.string()),
  }),
});

/** An object of a manifest: helm's output, or its record. */
export type ManifestObject = z.infer<typeof objectHeader>;

/** `Kind/name`, for screens and JSON. Two objects may share it, so compare them with `idOf`. */
export const keyOf = ({ kind, metadata }: Pick<ManifestObject, 'kind' | 'metadata'>): string =>
  `${kind}/${metadata.name}`;

/** helm's output or its record: the text, and its objects, parsed when they are first asked for. */
export class Manifest {
  readonly text: string;
  #objects: readonly ManifestObject[] | undefined;

  constructor(text: string) {
    this.text = text;
  }

  get objects(): readonly ManifestObject[] {
    this.#objects ??= parseManifest(this.text);
    return this.#objects;
  }
}

/**
 * Parses the output of `helm template` or a stored manifest. Skips documents that are not objects,
 * such as comments, and unpacks a `List`.
 */
export function parseManifest(text: string): ManifestObject[] {
  const objects = readYaml(text).flatMap(toObjects);
  // A template in `extraObjects` shows a Secret's data only once helm has filled it in.
  for (const object of objects) if (object.kind === 'Secret') notePasswords(object);
  return objects;
}

/** The objects of `extraObjects`. They may copy the chart's labels, but helm names each object's template. */
export function extraObjectsOf({ text }: Manifest): ManifestObject[] {
  return text
    .split(/^---\n(?=# Source: )/m)
    .filter((document) => /^# Source: \S+\/extra-objects\.yaml\n/.test(document))
    .flatMap(parseManifest);
}

/** Returns the object, the items of a `List`, or nothing for an empty document. */
export function toObjects(data: unknown): ManifestObject[] {
  if (!isTree(data)) return [];
  const { apiVersion, kind, metadata, items } = data;
  if (String(kind).endsWith('List') && (isList(items) || items === null)) {
    noteCutList(data, items?.at(-1));
    return (items ?? []).flatMap(toObjects);
  }

  const object = { ...data, ...readFields(objectHeader, { apiVersion, kind, metadata }) };
  // helm treats an empty namespace as a missing one, so no reader needs to know both.
  if (object.metadata.namespace === '') delete object.metadata.namespace;
  documents.set(object, data);
  return [object];
}

const documents = new WeakMap<ManifestObject, Tree>();

/** Returns an object as helm sends it. Only there does its metadata keep nulls and wrong types. */
export const asWritten = (object: ManifestObject): Tree =>
  documents.get(object) ?? (object as Tree);

/** Tells Kubernetes' own workloads, Services and PVCs from custom kinds of that name, such as Knative's Service. */
export const isBuiltIn = ({ apiVersion }: ManifestObject): boolean => !/\./.test(apiVersion);

export type WorkloadKind = 'StatefulSet' | 'Deployment';

export const isWorkload = (object: ManifestObject): boolean =>
  (object.kind === 'Deployment' || object.kind === 'StatefulSet') && isBuiltIn(object);

/** A workload in a manifest. */
export interface ManifestWorkload {
  readonly kind: WorkloadKind;
  readonly name: string;
  readonly object: Workload;
  /** Set if it is neither XERV nor a bundled server, such as a worker in `extraObjects`. */
  readonly isExtra?: boolean | undefined;
}

/**
 * Leaves out the objects in another namespace than XERV's workload, which the chart puts into the
 * release's. Only among the rest does a name identify a workload, or something that its pods use.
 * @param objects with XERV's workload, or else none can be ruled out
 */
export function localObjects(objects: readonly ManifestObject[]): readonly ManifestObject[] {
  // A workload elsewhere may have every mark of XERV, but lacks the rest of the chart.
  const countChartObjects = (namespace: string | undefined): number =>
    objects.filter(({ metadata }) => metadata.namespace === namespace && isOfXervChart(metadata))
      .length;
  const [home] = pickXerv(objects.filter(isWorkload))
    .map(({ metadata }) => metadata.namespace)
    .sort((one, other) => countChartObjects(other) - countChartObjects(one));
  return home ? objects.filter(({ metadata }) => (metadata.namespace ?? home) === home) : objects;
}

/** The workloads in other namespaces. Only helm handles them: the functions below leave them out. */
export function workloadsElsewhere(objects: readonly ManifestObject[]): ManifestObject[] {
  const local = localObjects(objects);
  return objects.filter((object) => isWorkload(object) && !local.includes(object));
}

/**
 * XERV's workloads, the main one first and a canary last.
 * @param objects with all workloads of the release, because the choice compares them
 */
export function xervWorkloadsIn(objects: readonly ManifestObject[]): ManifestObject[] {
  const local = localObjects(objects);
  const hasService = ({ metadata: { name } }: ManifestObject) =>
    local.some(({ kind, metadata }) => kind === 'Service' && metadata.name === name);
  return pickXerv(local.filter(isWorkload)).sort(
    (one, other) =>
      Number(isCanary(one)) - Number(isCanary(other)) ||
      Number(hasService(other)) - Number(hasService(one)) ||
      one.metadata.name.length - other.metadata.name.length,
  );
}

/** Parses the workloads that {@link xervWorkloadsIn} finds. */
export function workloadsOf(objects: readonly ManifestObject[]): ManifestWorkload[] {
  return parseWorkloads(xervWorkloadsIn(objects));
}

/** XERV's workloads, then the user's. */
export function unbundledWorkloadsOf(objects: readonly ManifestObject[]): ManifestWorkload[] {
  const own = xervWorkloadsIn(objects);
  const extra = parseWorkloads(
    localObjects(objects).filter((one) => !own.includes(one) && !bundledServerOf(one)),
  );
  return [...parseWorkloads(own), ...extra.map((one) => ({ ...one, isExtra: true }))];
}

/** XERV's workloads, then the user's, and last that of a bundled Redis or NATS. */
export function allWorkloadsOf(objects: readonly ManifestObject[]): ManifestWorkload[] {
  const servers = localObjects(objects).filter(bundledServerOf);
  return [...unbundledWorkloadsOf(objects), ...parseWorkloads(servers)];
}

/** XERV's workloads, then any of the user's that serves the API, too. It needs protection, and holds pipelines. */
export function apiWorkloadsOf(objects: readonly ManifestObject[]): ManifestWorkload[] {
  return unbundledWorkloadsOf(objects).filter(
    ({ isExtra, object }) => !isExtra || hasXervApi(object.spec.template),
  );
}

function parseWorkloads(objects: readonly ManifestObject[]): ManifestWorkload[] {
  return objects.flatMap((object): ManifestWorkload[] => {
    if (!isWorkload(object)) return [];
    const kind = object.kind as WorkloadKind;
    return [{ kind, name: object.metadata.name, object: readFields(workload, object) }];
  });
}

/** The PVCs in the release's namespace. */
export function claimsOf(objects: readonly ManifestObject[]): PersistentVolumeClaim[] {
  return localObjects(objects)
    .filter(({ kind }) => kind === 'PersistentVolumeClaim')
    .map((object) => readFields(persistentVolumeClaim, object));
}

/** PVCs that the pods mount by name but the manifest does not create: they belong to the user. */
export function foreignClaimNames(objects: readonly ManifestObject[]): string[] {
  const own = new Set(claimsOf(objects).map((claim) => claim.metadata.name));
  const mounted = allWorkloadsOf(objects).flatMap(({ object }) =>
    (object.spec.template?.spec.volumes ?? []).flatMap(
      (volume) => volume.persistentVolumeClaim?.claimName ?? [],
    ),
  );
  return [...new Set(mounted)].filter((name) => !own.has(name));
}

/**
 * Whether `helm uninstall` keeps an object. helm reads the annotation in the stored manifest, not
 * in the live object (pkg/action/resource_policy.go in helm 3 and 4).
 */
export function isKeptByHelm(annotations: Readonly<Record<string, string>> | null | undefined) {
  return annotations?.[resourcePolicyAnnotation]?.trim().toLowerCase() === 'keep';
}

export const resourcePolicyAnnotation = 'helm.sh/resource-policy';

/**
 * Labels that identify a release's pods and PVCs: the selector of its workload, or by default the
 * chart's name and the release.
 */
export function identityLabels(
  release: string,
  manifest: readonly ManifestObject[] | undefined,
): Readonly<Record<string, string>> {
  const selector = workloadsOf(manifest ?? [])[0]?.object.spec.selector?.matchLabels;
  return selector && Object.keys(selector).length > 0
    ? selector
    : { 'app.kubernetes.io/name': 'xerv', 'app.kubernetes.io/instance': release };
}

/** Whether helm should leave the object: the chart keeps it, or it is a PVC. */
export function isKeptOnUninstall({ metadata, ...object }: ManifestObject): boolean {
  // We handle all PVCs ourselves, also those that the chart does not protect.
  return isKeptByHelm(metadata.annotations) || object.kind === 'PersistentVolumeClaim';
}

/** The helm hooks that an object is for; empty for normal objects. */
export function hooksOf({ metadata }: ManifestObject): readonly string[] {
  const hooks = metadata.annotations['helm.sh/hook'] ?? '';
  return hooks
    .split(',')
    .map((hook) => hook.trim())
    .filter((hook) => hook !== '');
}

/** Whether the object is part of the release (`helm get manifest`), and no hook. */
export function isPartOfRelease(object: ManifestObject): boolean {
  return hooksOf(object).length === 0;
}

/** The dispatch backend in the pods' environment variables. */
export function backendOf(objects: readonly ManifestObject[]): string | undefined {
  return (
    workloadsOf(objects)
      .flatMap(({ object }) => object.spec.template?.spec.containers ?? [])
      .flatMap(({ env }) => env)
      .find(({ name }) => name === 'XERV_DISPATCH_BACKEND')?.value ?? undefined
  );
}
