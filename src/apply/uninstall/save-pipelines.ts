import { readFile } from 'node:fs/promises';
import type { Problem } from '../../base/errors.ts';
import { isSameText } from '../../base/line-ends.ts';
import type { ReleaseEvent } from '../../release/events.ts';
import { notice } from '../../release/outcome.ts';
import { fileOf } from '../../release/pipelines/manual-commands.ts';
import type { ReleaseWriter } from '../../release/types.ts';
import { fetchPipelines, writeDefinition, writeFiles } from '../pipelines/save.ts';
import type { UninstallPlan } from './uninstall-plan.ts';

export interface SavedFiles {
  /** The release's own pipeline comes first. */
  readonly files: readonly string[];
  /** The files of the release's own pipelines, by the names of their Secrets. */
  readonly bySecret?: ReadonlyMap<string, string>;
  /** The file of the first pipeline that was posted to a pod, unless it is one of the release's own. */
  readonly posted?: string | undefined;
  /** Why the uninstall must stop. */
  readonly problem?: Problem | undefined;
}

/**
 * Writes every pipeline to a file, before the uninstall removes the pods and Secrets that hold them.
 * The release's own pipeline came from a file, so a failure to save it is only a warning.
 * @param usersFile the user's pipeline file. No copy is written if it holds the same text.
 */
export async function* savePipelines(
  deps: ReleaseWriter,
  { target, atRisk, stashed, ownPipelines }: UninstallPlan,
  usersFile?: string,
): AsyncGenerator<ReleaseEvent, SavedFiles> {
  const read = await fetchPipelines(deps, target.namespace, atRisk?.pipelines ?? []);
  if (read.problem) return { files: [], problem: read.problem };
  const posted = await writeFiles(deps.cleanup, [...stashed, ...read.fetched]);
  if (posted.problem) return { files: [], problem: posted.problem };

  const bySecret = new Map<string, string>();
  for (const { secret, name, definition } of ownPipelines) {
    if (usersFile && (await hasDefinition(usersFile, definition))) {
      bySecret.set(secret, usersFile);
      yield { type: 'kept', object: `pipeline ${name}`, why: `already saved to ${usersFile}` };
      continue;
    }

    const defaultFile = fileOf({ pod: target.release, pipeline: `${name}-pipeline` });
    const written =
      definition === undefined
        ? { file: undefined, why: 'Its Secret cannot be read.' }
        : await writeDefinition(deps.cleanup, defaultFile, definition);
    if (written.file === undefined) yield notice(`Not saved: ${name}. ${written.why}`, 'warning');
    else {
      bySecret.set(secret, written.file);
      yield { type: 'kept', object: `pipeline ${name}`, why: `saved to ${written.file}` };
    }
  }

  const ownFiles = [...bySecret.values()];
  const postedFiles: string[] = [];
  for (const [{ pipeline, pod }, file] of posted.files) {
    if (ownFiles.includes(file) || postedFiles.includes(file)) continue;
    postedFiles.push(file);
    yield { type: 'kept', object: `pipeline ${pipeline} of ${pod}`, why: `saved to ${file}` };
  }
  return { files: [...ownFiles, ...postedFiles], bySecret, posted: postedFiles[0] };
}

async function hasDefinition(file: string, definition: string | undefined): Promise<boolean> {
  const text = await readFile(file, 'utf8').catch(() => undefined);
  return text !== undefined && definition !== undefined && isSameText(text, definition);
}
