import { inParallel } from '../../base/in-parallel.ts';
import type { ReadApi, StoredRelease } from '../../cluster/types.ts';
import { changedChoices, type Settings } from '../../questions/describe.ts';
import {
  describePipelineChange,
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
} from '../../release/pipelines/own.ts';
import { restoredRevision } from '../../release/record/description.ts';
import { versionIn } from '../../release/xerv-version.ts';
import { typedValues, withoutOtherShapes } from '../../values/chart-values.ts';
import { coalesce } from '../../values/merge.ts';
import { type Queue, readQueue, withQueue } from '../summary/queue.ts';
import { settingsOf } from '../summary/settings.ts';
import { otherValues } from '../values/other-values.ts';

interface Revision extends StoredRelease {
  readonly pipeline: OwnPipeline | undefined;
  readonly queue: Queue | undefined;
}

/** How many Secrets to read at a time. */
const parallelReads = 5;

/**
 * Describes what each revision changed.
 * @param records helm's records, oldest first. A record that cannot be read is undefined.
 */
export async function describeRevisions(
  api: ReadApi,
  records: readonly (StoredRelease | undefined)[],
  signal: AbortSignal,
): Promise<readonly (string | undefined)[]> {
  const revisions = await inParallel(records, parallelReads, async (record) => {
    if (!record) return undefined;
    const source = pipelineSourceOf(record.manifest.objects);
    const { namespace, chartValues, values } = record;
    const typed = typedValues(withoutOtherShapes(coalesce(chartValues, values)));
    return {
      ...record,
      pipeline: await readOwnPipeline(api, namespace, source, signal),
      queue: await readQueue(typed, { api, namespace, signal }),
    };
  });
  return revisions.map(
    (revision, index) => revision && describeRevision(revision, revisions[index - 1]),
  );
}

const versionOf = ({ manifest, appVersion }: StoredRelease) =>
  versionIn(manifest.objects) ?? appVersion;

function describeRevision(record: Revision, before: Revision | undefined): string {
  const { chartVersion, revision } = record;
  const restored = restoredRevision(record);
  if (restored !== undefined) return `back to revision ${restored}`;
  if (revision === 1) return 'the first install';
  if (!before) return `unknown without the record of revision ${revision - 1}`;

  const chart = { reference: 'xerv', bundled: true };
  const chartDefaults = record.chartValues;
  const effective = coalesce(chartDefaults, record.values);
  const changesQueue = record.queue?.text !== before.queue?.text;
  const settingsIn = ({ values, manifest: { objects }, queue }: Revision) => {
    const settings = settingsOf(chart, {
      effective: coalesce(chartDefaults, values),
      objects,
    });
    return changesQueue ? withQueue(settings, queue) : settings;
  };
  const newSettings = settingsIn(record);
  const oldSettings = settingsIn(before);

  const isNewVersion = versionOf(record) !== versionOf(before);
  // A new version implies a new image, so the image is named only if its repository changes, too.
  const hidesImage =
    isNewVersion && newSettings.values.image.repository === oldSettings.values.image.repository;
  const shown = ({ values, texts }: Settings) => ({
    values,
    texts: { ...texts, ...(hidesImage && { image: undefined }) },
  });

  const changes = [
    ...(isNewVersion ? [`XERV ${versionOf(record)}`] : []),
    ...(chartVersion === before.chartVersion ? [] : [`chart ${chartVersion}`]),
    ...changedChoices(shown(newSettings), shown(oldSettings)),
    ...describePipeline(before.pipeline, record.pipeline),
    ...otherValues({ chart, chartDefaults, effective, live: before, layers: [] }),
  ];
  return changes.join(', ') || 'the same values';
}

function describePipeline(
  before: OwnPipeline | undefined,
  after: OwnPipeline | undefined,
): string[] {
  if (before?.secret === after?.secret) return [];
  const isUnread = [before, after].some(
    (pipeline) => pipeline && pipeline.definition === undefined,
  );
  if (isUnread) return [after ? 'a new pipeline' : 'the pipeline is removed'];
  return [
    `pipeline ${before ? describePipelineChange(before, after, true) : `${after?.name} is added`}`,
  ];
}
