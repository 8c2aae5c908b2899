import { secret } from '../objects/objects.ts';
import type { ReadApi } from '../types.ts';
import { paths } from './paths.ts';

export const readSecret = (api: ReadApi, namespace: string, name: string, signal?: AbortSignal) =>
  api.get(`${paths.secrets(namespace)}/${encodeURIComponent(name)}`, secret, signal);

/** Decodes a value of a Secret. A missing one is empty. */
export const secretText = (encoded = ''): string => Buffer.from(encoded, 'base64').toString();
