import * as z from 'zod/mini';
import { objectMetadata, text } from '../../cluster/objects/parts.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { ownOfKind, replacing } from '../own-objects.ts';
import { defineRead, unwrap } from '../reads.ts';

const schema = z.array(
  z.strictObject({ name: z.string(), controller: z.string(), isDefault: z.boolean() }),
);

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
