import { describeObject } from '../objects/identity.ts';
import type { Hook } from './hooks.ts';

/** Such as `Job/migrate (pre-upgrade)`. A star stands for the end of a name that the cluster generates. */
export function describeHook({ object, events }: Hook, releaseNamespace: string): string {
  const { metadata } = object;
  const name = metadata.name || `${metadata.generateName ?? ''}*`;
  return `${describeObject({ ...object, metadata: { ...metadata, name } }, releaseNamespace)} (${events.join(', ')})`;
}
