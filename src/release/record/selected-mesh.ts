import type { StoredRelease } from '../../cluster/types.ts';
import { getNode } from '../../values/tree.ts';

type RecordedValues = Pick<StoredRelease, 'values' | 'chartValues'>;

const meshValue = ({ values, chartValues }: RecordedValues, ...keys: string[]) =>
  getNode(values, ['serviceMesh', ...keys]) ?? getNode(chartValues, ['serviceMesh', ...keys]);

/** The mesh that the values select: `istio`, `linkerd` or `none`. */
export function meshProviderOf(record: RecordedValues): string {
  const provider = meshValue(record, 'provider');
  return meshValue(record, 'enabled') && provider ? String(provider) : 'none';
}

/** Names the selected mesh for users, with Istio's ambient mode. */
export function meshOf(record: RecordedValues): string {
  const provider = meshProviderOf(record);
  const isAmbient = provider === 'istio' && meshValue(record, 'istio', 'ambient', 'enabled');
  return isAmbient ? 'istio (ambient)' : provider;
}
