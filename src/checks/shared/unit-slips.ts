import { findMissingUnit } from '../../values/quantity.ts';
import type { Path } from '../../values/tree.ts';
import type { Remedy } from '../types.ts';

/** The resources of a container whose units we know. */
export const podResources: readonly string[] = ['cpu', 'memory', 'ephemeral-storage'];

/** Says how Kubernetes reads a value whose unit is missing or wrong, and offers the likely one. */
export function findUnitSlip(
  path: Path,
  amount: string,
): { readonly says: string; readonly fix: Remedy } | undefined {
  const key = path.at(-1);
  const missing = findMissingUnit(key === 'cpu' || key === 'memory' ? key : 'storage', amount);
  if (!missing) return undefined;
  const fix = { text: 'Write the unit.', changes: [{ path, value: missing.meant }] };
  return { says: missing.says, fix };
}
