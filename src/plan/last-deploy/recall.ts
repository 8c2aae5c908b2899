// Finds out what the last deploy was given. Trouble with its record stops no command.

import { isDeepStrictEqual } from 'node:util';
import {
  type LastDeploy,
  readLastDeploy,
  type StoredRecord,
} from '../../cluster/helm/storage/last-deploy.ts';
import type { ApiResult, Release, ReleaseHistory, StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { restoredRevision } from '../../release/record/description.ts';
import { stateOf } from '../../release/record/working-revisions.ts';
import type { DeployRecords } from '../../release/types.ts';
import { checksumOf, checksumsByPath } from '../../values/file/drift.ts';
import type { Draft } from '../draft.ts';
import { filesOf } from '../values-file/given-files.ts';
import { repeatableNote } from '../values-file/others-files.ts';

export type StoredDeploy = ApiResult<StoredRecord | undefined>;

/** Reads the release's record. helm's SQL storage has none, and neither has a new release. */
export async function readStoredDeploy(
  { api, live, session: { releases } }: Draft,
  signal: AbortSignal,
): Promise<StoredDeploy> {
  const { kind } = releases;
  return live && kind
    ? readLastDeploy({ api, kind }, live, signal)
    : { ok: true, value: undefined };
}

export interface RecalledDeploy extends DeployRecords {
  /** Undefined if no revision has run. */
  readonly last: LastDeploy | undefined;
  /** Why the record could not be read. */
  readonly failure?: string;
}

/** @param working the revision that runs, or else the last one that ran */
export async function recallLastDeploy(
  context: CommandContext,
  draft: Draft,
  { history, working }: { history: ReleaseHistory | undefined; working: StoredRelease | undefined },
  read: StoredDeploy,
): Promise<RecalledDeploy> {
  const stored = read.ok ? read.value : undefined;
  if (!history || !working) return { last: undefined, stored };

  const { lacksLabel: _, ...record }: StoredRecord =
    stored && isCurrent(stored, history, working)
      ? stored
      : await inferLastDeploy(context, draft, working);
  const last = withRollback(record, working);
  if (!read.ok) return { last, stored, failure: read.failure.message };
  return { last, stored, ...(!isDeepStrictEqual(last, stored) && { toKeep: last }) };
}

/** An earlier install may have left the record, and a job that is cancelled cannot update it. */
function isCurrent(record: LastDeploy, history: ReleaseHistory, working: Release): boolean {
  const hasRun = (revision: number) =>
    revision === working.revision || stateOf(history, revision) === 'ran';
  return (
    record.installed === (working.installed ?? '') &&
    !history.deployRevisions?.some((revision) => revision > record.revision && hasRun(revision))
  );
}

/** Stands for the value of a file, if a note says only that a hotfix has replaced it. */
export const unknownChecksum = '*';

/**
 * Without a record, the running values count as those of the last deploy. The notes of 0.25.0 and older
 * say which of them are hotfixes.
 */
async function inferLastDeploy(
  context: CommandContext,
  { live, session }: Draft,
  working: Release,
): Promise<LastDeploy> {
  const { valuesNote, filesNote: noted } = live ?? working;
  const filesNote = await repeatableNote(context, session.target, noted);
  const running = checksumsByPath(working.values);
  const beforeHotfixes = valuesNote
    ? Object.entries(valuesNote.replaced ?? {}).map(([name, [first = '']]) => [name, first])
    : (filesNote?.changed ?? []).map((name) => [name, unknownChecksum]);
  const ofFiles = [...Object.entries(running), ...beforeHotfixes];
  // 0.25.0 merged the files of an upgrade into the saved file, unless they might hold a password.
  const areFilesMerged = valuesNote?.needsSavedFile && !valuesNote.withheld;

  return {
    files: areFilesMerged ? [] : filesOf(filesNote),
    presets: filesNote?.presets ?? [],
    needsSavedFile: valuesNote?.needsSavedFile ?? false,
    atTerminal: false,
    checksum: checksumOf(working.values),
    ofFiles: Object.fromEntries(ofFiles.map(([name, checksum]) => [name, { checksum }])),
    ofFlags: running,
    ofJob: {},
    revision: working.revision,
    installed: working.installed ?? '',
    isInferred: true,
  };
}

/** Notes that the running revision is a rollback which has undone the deploy, be it ours or helm's. */
function withRollback(record: LastDeploy, working: StoredRelease): LastDeploy {
  const destination = restoredRevision(working) ?? Infinity;
  const isUndone = destination < record.revision && record.revision < working.revision;
  return isUndone ? { ...record, restored: checksumsByPath(working.values) } : record;
}
