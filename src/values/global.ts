import { registryOf } from './image-name.ts';
import type { Values } from './schema/index.ts';
import { getNode } from './tree.ts';

// These functions must agree with the chart's _image.tpl.

/** The name under which the nodes pull an image. */
export function mirroredImage(image: string, { global }: Pick<Values, 'global'>): string {
  const given = typeof global.imageRegistry === 'string' ? global.imageRegistry : '';
  const mirror = given.replace(/^https?:\/\/|\/+$/g, '');
  if (mirror === '' || image.startsWith(`${mirror}/`)) return image;
  const registry = registryOf(image);
  return `${mirror}/${registry ? image.slice(registry.length + 1) : image}`;
}

/** Other charts accept both `NAME` and `name: NAME`. */
export function pullSecretName(entry: unknown): string | undefined {
  const name = getNode(entry, ['name']) ?? entry;
  return typeof name === 'string' && name !== '' ? name : undefined;
}

/** The pull secrets of every pod. */
export function pullSecretsOf({ global, imagePullSecrets }: Values): readonly string[] {
  const entries = [imagePullSecrets, global.imagePullSecrets].flat();
  return [...new Set(entries.flatMap((entry) => pullSecretName(entry) ?? []))];
}
