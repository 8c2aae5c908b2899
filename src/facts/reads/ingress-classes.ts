import * as z from 'zod/mini';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { objectMetadata, text } from '../../cluster/objects/parts.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { ownOfKind, replacing } from '../own-objects.ts';
import { defineRead, unwrap } from '../reads.ts';

const schema = z.array(
  z.strictObject({ name: z.string(), controller: z.string(), isDefault: z.boolean() }),
);

export type IngressClasses = z.infer<typeof schema>;

const ingressClass = z.object({
  metadata: objectMetadata,
  spec: z._default(z.object({ controller: text }), { controller: '' }),
});
const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';

const toClass = ({ metadata, spec }: z.infer<typeof ingressClass>) => ({
  name: metadata.name,
  controller: spec.controller,
  isDefault: metadata.annotations[defaultAnnotation] === 'true',
});

export async function listIngressClasses(api: Pick<ReadApi, 'list'>, signal?: AbortSignal) {
  const read = await api.list('/apis/networking.k8s.io/v1/ingressclasses', ingressClass, signal);
  return read.ok ? { ...read, value: read.value.map(toClass) } : read;
}

export const ingressClasses = defineRead({
  name: 'ingressClasses',
  words: 'the IngressClasses',
  schema,
  find: async ({ api }) => unwrap(await listIngressClasses(api)),
  withRelease: (live, input) =>
    replacing(live, ownOfKind(input, 'IngressClass', ingressClass).map(toClass)),
});

/** The default target type by controller: the AWS Load Balancer Controller, and EKS Auto Mode. */
export const albDefaults: ReadonlyMap<string, string> = new Map([
  ['ingress.k8s.aws/alb', 'instance'],
  ['eks.amazonaws.com/alb', 'ip'],
]);

/**
 * Serves an Ingress without a class, although its own class is no default.
 * Source: openshift/route-controller-manager, pkg/route/ingress
 */
const openShiftRouter = 'openshift.io/ingress-to-route';

/** The class that the Ingress names, also in the old annotation; empty if none. */
export const ingressClassOf = (ingress: ManifestObject): string =>
  textAt(ingress, 'spec', 'ingressClassName') ||
  (ingress.metadata.annotations['kubernetes.io/ingress.class'] ?? '');

/** The class that serves an Ingress with this class name. */
export function findClass(classes: IngressClasses, wanted: string) {
  return wanted
    ? classes.find(({ name }) => name === wanted)
    : (classes.find(({ isDefault }) => isDefault) ??
        classes.find(({ controller }) => controller === openShiftRouter));
}
