import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { printPath } from '../../values/path.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { getNode, type Path } from '../../values/tree.ts';
import { fail, pass } from '../results.ts';
import { findUnitSlip, podResources } from '../shared/unit-slips.ts';
import type { Check, CheckResult } from '../types.ts';
import { isWithin, liveVolume, possibleSizes } from './possible-volumes.ts';
import { dataVolume } from './volume-size.ts';

/** Amounts without a unit, which Kubernetes accepts. */
export const unitChecks: readonly Check[] = [
  {
    id: 'XV-310',
    category: 'storage',
    title: 'CPU, memory and volume sizes have units',
    why: 'Kubernetes accepts amounts without a unit, and reads them as bytes or whole CPUs: a volume of 100 holds 100 bytes.',
    fix: 'Write the unit, such as 500m or 10Gi.',
    reads:
      'resources, storage.size, persistence.size; amounts that the live release already has are accepted',
    applies: () => true,
    run: async (input, cluster) => {
      const { path: size } = dataVolume(input) ?? {};
      const found = [
        ...podResources.flatMap((name) =>
          ['requests', 'limits'].flatMap((kind) => judgeAmount(input, ['resources', kind, name])),
        ),
        ...(size ? await judgeSize(input, size, cluster) : []),
      ];
      return found.length === 0 ? pass('Every amount has a unit.') : found;
    },
  },
];

/** With the unit, the size may be one that the volumes cannot have. */
async function judgeSize(
  input: CheckInput,
  path: Path,
  cluster: ClusterReader,
): Promise<CheckResult[]> {
  const [found] = judgeAmount(input, path);
  if (!found) return [];
  const live = await liveVolume(input, cluster);
  const meant = parseQuantity(String(found.remedies?.[0]?.changes?.[0]?.value));
  if (!live || isWithin(await possibleSizes(input, cluster), meant)) return [found];
  const keep = { text: `Leave it at ${live.size}.`, changes: [{ path, value: live.size }] };
  return [{ ...found, remedies: [keep] }];
}

function judgeAmount({ effective, live }: CheckInput, path: Path): CheckResult[] {
  const amount = String(getNode(effective, path) ?? '');
  const slip = findUnitSlip(path, amount);
  if (!slip || String(getNode(live, path)) === amount) return [];
  return [
    fail(`${printPath(path)} is ${slip.says}.`, {
      evidence: [`${printPath(path)}: ${amount}`],
      remedies: [slip.fix],
      subjects: [String(path.at(-1))],
    }),
  ];
}
