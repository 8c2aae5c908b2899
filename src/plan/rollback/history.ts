import pMap from 'p-map';
import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { hasShortNames, shortenCommits } from '../../base/short-names.ts';
import type { ReadApi, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { changedChoices, type Settings } from '../../questions/describe.ts';
import {
  describePipelineChange,
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
} from '../../release/pipelines/own.ts';
import { notFoundError } from '../../release/pods/read-errors.ts';
import { adviceFor } from '../../release/record/advice-under-tool.ts';
import { locateRelease } from '../../release/record/context-namespace.ts';
import { restoredRevision, usersDescription } from '../../release/record/description.ts';
import type { HistoryEntry } from '../../release/record/history-entry.ts';
import { noRecordProblem } from '../../release/record/unrecorded.ts';
import {
  isHalfway,
  readRevision,
  readRevisions,
  stateOf,
} from '../../release/record/working-revisions.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { versionIn } from '../../release/xerv-version.ts';
import { typedValues, withoutOtherShapes } from '../../values/chart-values.ts';
import { describeValue } from '../../values/diff.ts';
import { namingText } from '../../values/free-text.ts';
import { coalesce } from '../../values/merge.ts';
import { redact } from '../../values/redact.ts';
import type { Session } from '../session.ts';
import { type Queue, readQueue, withQueue } from '../summary/queue.ts';
import { settingsOf } from '../summary/settings.ts';
import { otherValues } from '../values/other-values.ts';

/** How many records or Secrets to read at a time. helm keeps ten revisions by default. */
const parallelReads = 10;

type Reader = Pick<ReleaseReader, 'api' | 'releases' | 'now'>;

/** Returns every revision that helm keeps, oldest first, with its record if that can be read. */
export async function readRecords(deps: Reader, history: ReleaseHistory, signal: AbortSignal) {
  const kept = history.revisions.toReversed();
  const [revisions, records] = await Promise.all([
    readRevisions(deps, history, signal),
    pMap(kept, ({ revision }) => readRevision(deps, history.newest, revision, signal), {
      concurrency: parallelReads,
    }),
  ]);
  return kept.map(({ revision, status }, index) => ({
    revision,
    status,
    state: stateOf(revisions, revision),
    record: records[index],
  }));
}

/**
 * Describes every revision that helm keeps, oldest first.
 * @param showsText whether a person reads it at a terminal. A log only names free text.
 */
export async function readHistory(
  deps: Reader & Pick<Session, 'target'>,
  history: ReleaseHistory,
  signal: AbortSignal,
  showsText: boolean,
): Promise<readonly HistoryEntry[]> {
  const kept = await readRecords(deps, history, signal);
  const changes = await describeRevisions(
    deps.api,
    kept.map(({ record }) => record),
    signal,
    showsText,
  );

  const versions = kept.map(({ record }) => record && versionOf(record));
  const changeOf = (revision: number, index: number) => {
    const change = changes[index];
    if (!change || !hasShortNames(deps.target)) return change;
    const text = revision === 1 ? `XERV ${versions[index]}, ${change}` : change;
    return shortenCommits(text, [...versions, ...changes]);
  };
  return kept.map(({ revision, status, state, record }, index) => ({
    revision,
    updated: record?.updated ?? null,
    state,
    halfway: isHalfway(history, revision),
    status,
    chartVersion: record?.chartVersion ?? null,
    change: changeOf(revision, index) ?? null,
    description: redact(usersDescription(record?.description ?? '') ?? '') || null,
  }));
}

/**
 * Reads helm's records of the release, also in the namespace of the context.
 * @param isOfAnyChart whether a fork or a parent chart counts, too
 * @throws DeployError (3) if helm has no record of a XERV release
 */
export async function findHistory(
  { signal, showOnStderr }: CommandContext,
  session: Session,
  { isOfAnyChart = false } = {},
) {
  const found = await locateRelease(session, session.target, signal);
  const { target, state, notice } = found;
  if (notice) showOnStderr(`${notice}\n`);
  if (state.unrecorded && !state.history)
    throw new DeployError(exitCodes.notReady, noRecordProblem(state, target));
  throwIfProblems(exitCodes.notReady, state.problems);
  const { history } = state;
  if (!history || (history.newest.chartName !== 'xerv' && !isOfAnyChart))
    throw notFoundError(target, 'XERV revisions');
  return { target, history, fitAdvice: adviceFor(found) };
}

interface Revision extends StoredRelease {
  readonly pipeline: OwnPipeline | undefined;
  readonly queue: Queue | undefined;
}

/**
 * Describes what each revision changed.
 * @param records helm's records, oldest first. A record that cannot be read is undefined.
 */
export async function describeRevisions(
  api: ReadApi,
  records: readonly (StoredRelease | undefined)[],
  signal: AbortSignal,
  showsText = false,
): Promise<readonly (string | undefined)[]> {
  const revisions = await pMap(
    records,
    async (record) => {
      if (!record) return undefined;
      const source = pipelineSourceOf(record.manifest.objects);
      const { namespace, chartValues, values } = record;
      const typed = typedValues(withoutOtherShapes(coalesce(chartValues, values)));
      return {
        ...record,
        pipeline: await readOwnPipeline(api, namespace, source, signal),
        queue: await readQueue(typed, { api, namespace, signal }),
      };
    },
    { concurrency: parallelReads },
  );
  return revisions.map(
    (revision, index) => revision && describeRevision(revision, revisions[index - 1], showsText),
  );
}

const versionOf = ({ manifest, appVersion }: StoredRelease) =>
  versionIn(manifest.objects) ?? appVersion;

function describeRevision(
  record: Revision,
  before: Revision | undefined,
  showsText: boolean,
): string {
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
    ...otherValues(
      { chart, chartDefaults, effective, live: before, layers: [] },
      namingText(describeValue, showsText),
    ),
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
