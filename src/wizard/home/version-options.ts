import { bundledChartVersion, bundledServerVersion } from '../../base/bundled-chart.ts';
import { isNewer } from '../../base/versions.ts';
import type { StoredRelease } from '../../cluster/types.ts';
import type { RevisionState } from '../../release/record/working-revisions.ts';
import type { ReleaseStatus } from '../../release/status/release-status.ts';
import { typedValues } from '../../values/chart-values.ts';
import { imageVersion, isTag, joinImage, splitImage } from '../../values/image-name.ts';
import { coalesce } from '../../values/merge.ts';
import type { Values } from '../../values/schema/index.ts';
import type { Option } from '../ui.ts';

type Stored = Pick<StoredRelease, 'values' | 'chartValues' | 'appVersion'>;

/** The image that the values name, without a mirror, and with the chart's version if they name none. */
export function imageOf({ image }: Values, appVersion = bundledServerVersion): string {
  return joinImage(image.tag === '' && !image.digest ? { ...image, tag: appVersion } : image);
}

const imageIn = ({ values, chartValues, appVersion }: Stored): string =>
  imageOf(typedValues(coalesce(chartValues, values)), appVersion);

/** A much longer list would need a filter. `history` shows all revisions. */
const maxOptions = 8;

const stateHints = {
  ran: 'ran in',
  undone: 'was undone in',
  failed: 'failed in',
  unknown: 'was in',
};

export interface VersionOption extends Option {
  /** Whether the version already runs, and keeping it has nothing to finish or upgrade. */
  readonly isIdle?: boolean;
}

/**
 * Returns the versions on offer, each with its image as the value. The current version comes first.
 * @param chosen the image of the user's choices so far, whose repository stays
 * @param revisions the release's revisions, oldest first
 */
export function versionOptions(
  chosen: string,
  { version, health, release }: Pick<ReleaseStatus, 'version' | 'health' | 'release'>,
  revisions: readonly { revision: number; state: RevisionState; record: Stored | undefined }[],
): readonly VersionOption[] {
  const { repository } = splitImage(chosen);
  const past = revisions
    .toReversed()
    .flatMap(({ revision, state, record }) =>
      record
        ? { state, value: imageIn(record), hint: `${stateHints[state]} revision ${revision}` }
        : [],
    );

  const running = past.filter(({ value }) => imageVersion(value) === version);
  const [newest] = past;
  // The pods may run an image that someone set with kubectl.
  const current =
    (health === 'failing' ? running.find(({ state }) => state === 'ran') : undefined)?.value ??
    running[0]?.value ??
    (version && isTag(version) ? `${repository}:${version}` : chosen);

  const tasks = [
    current === newest?.value && health !== 'healthy' && 'finish the last change',
    release &&
      isNewer(bundledChartVersion, release.chartVersion) &&
      `upgrade the chart to ${bundledChartVersion}`,
  ];
  const currentHint = ['keep it', ...tasks.filter(Boolean)].join(', ');

  const options = [
    { value: current, hint: currentHint, note: 'current', isIdle: !tasks.some(Boolean) },
    { value: `${repository}:${bundledServerVersion}`, hint: 'comes with this program' },
    ...(past.some(({ value }) => value === chosen) ? [] : [{ value: chosen, hint: 'your choice' }]),
    ...past.map(({ value, hint }) => ({ value, hint })),
  ];
  return options
    .filter(({ value }, index) => options.findIndex((option) => option.value === value) === index)
    .slice(0, maxOptions)
    .map((option) => ({ ...option, label: labelOf(option.value, repository) }));
}

function labelOf(image: string, usualRepository: string): string {
  const { repository, tag, digest } = splitImage(image);
  const version = `${imageVersion(image)}${tag && digest ? ' by digest' : ''}`;
  return repository === usualRepository ? version : `${version} from ${repository}`;
}
