// An install, an upgrade and a rollback put the data at risk in the same ways, whatever gave the values.

import { backupGuide } from '../../base/repository.ts';
import { isNewerXerv, newestXerv } from '../../base/versions.ts';
import { type DataPlace, dataPlacesOf } from '../../cluster/objects/data-place.ts';
import { backendOf, type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Release } from '../../cluster/types.ts';
import type { Change } from '../../release/types.ts';
import { versionIn, versionThatRan } from '../../release/xerv-version.ts';
import type { Comparison } from '../compare/compare.ts';
import { danger, type Warning } from './remark.ts';

type Objects = readonly ManifestObject[];

/**
 * Warns if XERV would no longer find its data, or may be too old to read it.
 * @param working the revision that runs, or that ran before a failed one
 * @param mayHaveStarted whether the live image may have started, even if no pod became ready
 */
export function warnOfData(
  { action, live, running, manifest }: Pick<Change, 'action' | 'live' | 'running' | 'manifest'>,
  working: Release | undefined,
  compared: Comparison,
  mayHaveStarted = false,
): Warning[] {
  // The live workload also shows what kubectl has changed, and it needs no record.
  const ran = working?.revision === live?.revision ? running : (working?.manifest.objects ?? []);
  const wanted = manifest.objects;
  const older = versionIn(wanted);
  const describe = (newer = '') => `XERV ${older} may not read the data that ${newer} has written.`;
  // Even if no revision is known to have run, a bound PVC may hold data.
  const mounted = compared.claims.find(({ name }) => name === dataPlacesOf(running)[0]?.claim);
  const mayHaveData = !working && mounted && mounted.volume.kind !== 'none';
  const warnings = warnOfLeftData(mayHaveData ? running : ran, wanted, action !== 'rollback');

  // An image from kubectl may never have started, so it counts only through its ready pods.
  const proven = live ? (working?.manifest.objects ?? []) : running;
  const used = versionOnVolume({ ran: proven, running, wanted }, compared);
  if (isNewerXerv(used, older)) {
    const text = `${describe(used)}\nBack up the volumes first. ${backupGuide}`;
    return [...warnings, danger('downgrade', text)];
  }

  // A pod that crashed may have written something, and Redis or NATS may hold work. Neither is certain.
  const storesData = dataPlacesOf(wanted)[0]?.claim || backendOf(wanted) !== 'memory';
  const mayHaveWritten = mayHaveStarted && storesData && isNewerXerv(versionIn(running), older);
  return mayHaveWritten ? [...warnings, { text: describe(versionIn(running)) }] : warnings;
}

function warnOfLeftData(ran: Objects, wanted: Objects, takesValues: boolean): Warning[] {
  const places = dataPlacesOf(wanted);
  const [moved] = dataPlacesOf(ran).flatMap((from, index) => {
    const to = places[index];
    const stays = from.claim === to?.claim && from.folder === to?.folder;
    return from.claim && to && !stays ? [{ from, to }] : [];
  });
  if (!moved) return [];

  const { from, to } = moved;
  const text = `XERV will no longer find its data ${describePlace(from)}. It will look ${describePlace(to)}.`;
  const hasSinglePvc = [ran, wanted].every((objects) => backendOf(objects) !== 'raft');
  const advice =
    takesValues && hasSinglePvc && to.claim && to.folder === from.folder
      ? `\nTo keep the data, set persistence.existingClaim to ${from.claim}.`
      : '';
  return [danger('data', text + advice)];
}

function describePlace({ path, claim, folder, isScratch }: DataPlace): string {
  if (claim) return folder === '/' ? `on PVC ${claim}` : `in folder ${folder} of PVC ${claim}`;
  return `in ${path}, which is ${isScratch ? 'scratch space' : 'on another volume'}`;
}

/** Returns the newest version that is known to have used the PVC which the new pods mount. */
function versionOnVolume(
  { ran, running, wanted }: Readonly<Record<'ran' | 'running' | 'wanted', Objects>>,
  { preview, workloads, claims }: Comparison,
): string | undefined {
  const [claim, formerClaim] = [wanted, ran].map((objects) => dataPlacesOf(objects)[0]?.claim);
  const isNew = preview.data.some((one) => one.claim === claim && one.fate === 'created');
  if (!claim || isNew) return undefined;

  const pods = workloads.flatMap(({ pods = [] }) => pods);
  const current = versionThatRan(workloadsOf(running)[0], pods, ran);
  // A note dates from an uninstall. It is outdated once XERV has run on that PVC again.
  const noted = claims.find(({ name }) => name === claim && name !== formerClaim)?.notedVersion;
  return newestXerv([current, noted]);
}
