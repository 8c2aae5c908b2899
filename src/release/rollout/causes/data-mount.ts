// The user's mounts and volumes can replace the chart's. So the fix for a data directory that XERV
// cannot write to depends on what is mounted there.

import { posix } from 'node:path';
import { advise } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { valueBehind } from '../../../cluster/objects/value-behind.ts';
import { xervContainer } from '../../../cluster/objects/xerv-workloads.ts';
import { getNode, type Path } from '../../../values/tree.ts';
import type { Diagnosis } from '../../events.ts';
import { adviseOnValue } from '../name-values.ts';
import { upgradeWithValues, withFix } from './container-values.ts';
import type { AdviceContext } from './possible-cause.ts';

/** What a pod has at XERV's data directory. */
export interface DataMount {
  readonly pod: Pod;
  readonly path: string;
  readonly volume: Pod['spec']['volumes'][number];
  readonly isReadOnly: boolean;
  /** The item of `extraVolumeMounts` that makes the mount, if one does. */
  readonly usersMount: Path | undefined;
  /** The item of `extraVolumes` that makes the volume, if one does. */
  readonly usersVolume: Path | undefined;
}

type Advice = Pick<Diagnosis, 'next' | 'values' | 'readyFix'>;

/** Kubernetes mounts these read-only, whatever the mount says. */
const readOnlySources = ['configMap', 'secret', 'projected', 'downwardAPI', 'image'];

export function findDataMount(pod: Pod, { failing }: AdviceContext): DataMount | undefined {
  const { containers, volumes } = pod.spec;
  const xerv = containers.find(({ name }) => name === xervContainer);
  const path = xerv?.env.find(({ name }) => name === 'XERV_DATA_DIR')?.value;
  if (!xerv || !path) return undefined;

  // A mount at `/data/` stands after the chart's at `/data`, and hides it.
  const mount = xerv.volumeMounts.findLast(
    ({ mountPath }) => posix.resolve('/', mountPath) === posix.resolve('/', path),
  );
  const volume = volumes.find(({ name }) => name === mount?.name);
  if (!mount || !volume) return undefined;

  const itemBehind = (...field: Path): Path | undefined => {
    const value = valueBehind({ ...pod, kind: 'Pod' }, ['spec', ...field], failing?.values);
    return typeof value?.[1] === 'number' ? value : undefined;
  };
  const mounts = ['containers', containers.indexOf(xerv), 'volumeMounts'];
  return {
    pod,
    path,
    volume,
    isReadOnly:
      readOnlySources.some((source) => volume[source]) ||
      [mount, ...Object.values(volume)].some((part) => getNode(part, ['readOnly']) === true),
    usersMount: itemBehind(...mounts, xerv.volumeMounts.indexOf(mount)),
    usersVolume: itemBehind('volumes', volumes.indexOf(volume)),
  };
}

/** Names the value that has replaced the data directory, if one has, and gives the fix. */
export function adviseWritableData(data: DataMount | undefined, context: AdviceContext): Advice {
  const fix =
    !data || canChartOwn(data, context)
      ? withFix(context, 'Make XERV the owner of its volume', [
          [['volumePermissions', 'enabled'], true],
        ])
      : { next: `${describeNeed(data)} ${adviseMoving(data, context)}`.trim() };
  const value = data?.usersMount ?? data?.usersVolume;
  return value ? { ...fix, ...adviseOnValue(value, fix.next, context) } : fix;
}

/** `volumePermissions` changes only the volume named `data`, and only with persistence. */
function canChartOwn(data: DataMount, { failing }: AdviceContext): boolean {
  if (data.isReadOnly || data.volume.name !== 'data') return false;
  return !data.usersVolume || getNode(failing?.values, ['persistence', 'enabled']) === true;
}

const describeNeed = ({ isReadOnly, path, volume }: DataMount): string =>
  isReadOnly
    ? `XERV writes its data to ${path}, but volume ${volume.name} is read-only.`
    : `Let XERV’s user write to volume ${volume.name} if it is meant for XERV’s data.`;

function adviseMoving(data: DataMount, context: AdviceContext): string {
  const { usersMount, usersVolume, isReadOnly } = data;
  const give = isReadOnly ? 'Give' : 'Otherwise, give';
  if (!usersMount) return usersVolume ? `${give} the volume another name.` : '';
  const command = upgradeWithValues(context, [[[...usersMount, 'mountPath'], 'PATH']]);
  return advise(`${give} it another mountPath`, command);
}
