// A PVC cannot shrink. A rollback keeps the size of XERV's own, and is refused for any other.

import { paths } from '../../cluster/api/paths.ts';
import { idOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { persistentVolumeClaim } from '../../cluster/objects/objects.ts';
import { xervClaim } from '../../cluster/objects/xerv-objects.ts';
import type { Release } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { readRevision } from '../../release/record/working-revisions.ts';
import { isSmaller } from '../../values/quantity.ts';
import { getNode, type Path, setNode, type Tree } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import { parseEditable } from '../values-file/saved-file.ts';

export const sizePath: Path = ['persistence', 'size'];

const sizeOf = (claim: unknown): string =>
  String(getNode(claim, ['spec', 'resources', 'requests', 'storage']) ?? 0);

/** Keeping a size needs the revision's whole chart. helm hands out none from SQL storage, and no subcharts. */
const adjustableClaim = ({ session }: Draft, destination: Release): ManifestObject | undefined =>
  session.releases.isOutside || destination.hasSubcharts
    ? undefined
    : xervClaim(destination.manifest.objects);

/**
 * Returns the value that keeps the size of XERV's PVC, if that is larger than in the rollback's destination.
 * The live PVC decides, because helm also records a size that the cluster has refused.
 */
export async function readKeptSize(
  draft: Draft,
  destination: Release,
  signal: AbortSignal,
): Promise<Tree | undefined> {
  const claim = adjustableClaim(draft, destination);
  if (!claim) return undefined;
  const path = `${paths.claims(draft.session.target.namespace)}/${claim.metadata.name}`;
  const liveClaim = await draft.api.get(path, persistentVolumeClaim, signal);
  // XV-903 reports a PVC that cannot be read.
  if (!liveClaim.ok) return undefined;
  const size = sizeOf(liveClaim.value);
  return isSmaller(sizeOf(claim), size) ? { persistence: { size } } : undefined;
}

/** Puts a kept size into the text of a values file. With its smaller size, the next upgrade would be refused. */
export function withKeptSize(
  context: CommandContext,
  text: string,
  kept: Tree | undefined,
): string {
  const size = getNode(kept, sizePath);
  if (size === undefined) return text;
  const document = parseEditable(context, text);
  if (!document) return text;
  const values = document.toTree();
  return isSmaller(String(getNode(values, sizePath) ?? 0), String(size))
    ? document.with(setNode(values, sizePath, size)).toString()
    : text;
}

/** Names a PVC whose size will block a rollback to `revision` once `wanted` is applied. */
export async function findBlockingClaim(
  draft: Draft,
  wanted: readonly ManifestObject[],
  revision: number | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (!wanted.some(({ kind }) => kind === 'PersistentVolumeClaim')) return undefined;
  const { session, live } = draft;
  const { namespace } = session.target;
  const destination = await readRevision(session, live, revision, signal);
  if (!destination) return undefined;
  const adjustable = adjustableClaim(draft, destination);
  return destination.manifest.objects
    .filter((old) => old.kind === 'PersistentVolumeClaim' && old !== adjustable)
    .find((old) =>
      wanted.some(
        (one) =>
          idOf(one, namespace) === idOf(old, namespace) && isSmaller(sizeOf(old), sizeOf(one)),
      ),
    )?.metadata.name;
}
