import { describeMissing, hasFeature } from '../../base/xerv-features.ts';

/** Features that XERV needs for schemes that not every version supports. */
const features = {
  rediss: 'encryptedRedis',
  ws: 'natsWebSockets',
  wss: 'natsWebSockets',
} as const;

/**
 * Why XERV cannot connect to a server's URL, because of its scheme.
 * @param url the first one counts, if there are several
 * @returns undefined if it can
 */
export function unsupportedScheme(
  url: string,
  image: { readonly tag: string | number },
): string | undefined {
  const [scheme = ''] = url.trim().split('://');
  const feature = Object.hasOwn(features, scheme) && features[scheme as keyof typeof features];
  return feature && !hasFeature(feature, image) ? describeMissing(feature, image) : undefined;
}
