import { advise, ownCommand } from '../cli/own-command.ts';
import type { ReleaseHistory } from '../cluster/types.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { imageVersion, isRetagged, splitImage } from '../values/image-name.ts';
import type { ReleaseReader } from './types.ts';
import { imageIn } from './xerv-version.ts';

/** Warns of a new tag on the old digest, with the fix. */
export function describeRetagging(before: string, after: string, target: CommandTarget): string {
  const { tag } = splitImage(after);
  return advise(
    `The tag says ${tag}, but the digest still selects the image of ${imageVersion(before)}. To run ${tag}, set image.digest to its digest, or drop the digest`,
    ownCommand(target, 'upgrade', '--xerv-version', tag),
  );
}

/** Finds the version that really runs, if the release first had its digest with another tag. */
export async function findRetagging(
  { releases }: Pick<ReleaseReader, 'releases'>,
  { newest, revisions }: ReleaseHistory,
  target: CommandTarget,
  signal: AbortSignal | undefined,
): Promise<{ readonly version: string; readonly notice: string } | undefined> {
  const { namespace, name, manifest } = newest;
  const image = imageIn(manifest.objects) ?? '';
  const { digest } = splitImage(image);
  if (digest === '') return undefined;
  let first = image;
  for (const { revision } of revisions.slice(1)) {
    const read = await releases.revision({ namespace, name, revision }, signal);
    const earlier = (read.ok && read.value && imageIn(read.value.manifest.objects)) || '';
    if (splitImage(earlier).digest !== digest) break;
    if (splitImage(earlier).tag !== '') first = earlier;
  }
  if (!isRetagged(first, image)) return undefined;
  return { version: imageVersion(first), notice: describeRetagging(first, image, target) };
}
