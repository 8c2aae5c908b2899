import { joinWithAnd } from '../../base/text.ts';
import { backendOf } from '../../cluster/objects/manifest.ts';
import { claims } from '../../facts/reads/claims.ts';
import { dataSizes } from '../../release/volumes/claim-sizes.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { isFlagOrigin, originOf } from '../../values/layers.ts';
import { parseQuantity } from '../../values/quantity.ts';
import type { Values } from '../../values/schema/index.ts';
import { getNode } from '../../values/tree.ts';
import { isOfParentChart } from '../values/values-in-effect.ts';
import { describeDefaultClass, describeUnguardedMembers, findDefaultClass } from './install.ts';
import type { Planned } from './planned.ts';
import type { Remark } from './remark.ts';
import { settingsOf } from './settings.ts';

/** Says what the members get when a release begins to use Raft. Their class cannot be changed later. */
export async function describeNewRaft(
  planned: Planned,
): Promise<{ readonly raftClass?: string; readonly remarks: readonly Remark[] }> {
  const { chart, effective, live } = planned.draft;
  const {
    target,
    manifest: { objects },
  } = planned.withoutSteps;
  const { cluster } = planned.report;
  const isNew = backendOf(objects) === 'raft' && backendOf(live?.manifest.objects ?? []) !== 'raft';
  if (!isNew || isOfParentChart(effective)) return { remarks: [] };

  const { values } = settingsOf(chart, { effective, objects });
  // A first install says this in its row for the replicas.
  const text = live && (await describeUnguardedMembers(values, objects, target.release, cluster));
  const drain = text ? [{ label: 'Members', text, fullText: `Raft’s members: ${text}.` }] : [];

  // The volumes of an earlier Raft keep their class, whatever the values say.
  const wanted = dataSizes(objects);
  const kept = (await cluster.hint(claims))?.find(({ name }) => wanted.has(name));
  if (kept)
    return {
      raftClass: kept.storageClass ? `class ${kept.storageClass}` : 'no class',
      remarks: drain,
    };

  const className = values.storage.class || (await findDefaultClass(cluster));
  return {
    ...(!values.storage.class && { raftClass: describeDefaultClass(className) }),
    remarks: [...drain, ...(chart.bundled ? warnOfPersistence(planned, values, className) : [])],
  };
}

/** Warns of a class or size under `persistence` that the members do not get. */
function warnOfPersistence(
  { draft, request }: Planned,
  { persistence, storage }: Values,
  className: string | undefined,
): string[] {
  const isChosen = (key: string): boolean => {
    const path = ['persistence', key];
    const value = getNode(draft.values, path);
    // A flag gets the warning "No effect" instead.
    const isTyped = isFlagOrigin(originOf(request.layers ?? [], path));
    const isCopiedDefault = !persistence.enabled && value === getNode(chartDefaults, path);
    return Boolean(value) && !isTyped && !isCopiedDefault;
  };
  const { storageClass, size } = persistence;
  const isSameSize = parseQuantity(String(size)) === parseQuantity(String(storage.size));
  const unused = [
    {
      key: 'storageClass',
      fix: `storage.class to ${storageClass}`,
      isSame: storageClass === className,
    },
    { key: 'size', fix: `storage.size to ${size}`, isSame: isSameSize },
  ].filter(({ key, isSame }) => !isSame && isChosen(key));
  if (unused.length === 0) return [];

  const names = unused.map(({ key }) => `persistence.${key}`).join(' or ');
  const fixes = joinWithAnd(unused.map(({ fix }) => fix));
  return [
    `Raft does not use ${names}. To give its members such volumes, set ${fixes} now. Later, a volume can neither change its class nor shrink.`,
  ];
}
