import { readFile, rm } from 'node:fs/promises';
import { DeployError, type Problem } from '../../base/errors.ts';
import { paths } from '../../cluster/api/paths.ts';
import { anyObject, pod as podSchema } from '../../cluster/objects/objects.ts';
import type { Api } from '../../cluster/types.ts';
import { writeFileAtomically } from '../../files/write-file.ts';
import { fileOf, readPipeline } from '../../release/pipelines/forgotten.ts';
import {
  processOf,
  readStash,
  type SavedPipeline,
  stashName,
  stashPath,
  stashType,
} from '../../release/pipelines/stash.ts';
import type { ForgottenPipelines } from '../../release/preview.ts';
import type { ReleaseName } from '../../release/target.ts';
import type { ReleaseWriter } from '../../release/types.ts';

const forgets = 'XERV forgets it when the pod stops.';

/**
 * Saves the pipelines that XERV will forget to files in the working directory.
 * @param earlier what an unfinished change has saved; it gets its files here, too
 * @returns all of them, or why one could not be saved
 */
export async function savePipelines(
  { cleanup, ...access }: Pick<ReleaseWriter, 'api' | 'runInPod' | 'cleanup'>,
  namespace: string,
  pipelines: ForgottenPipelines['pipelines'],
  earlier: readonly SavedPipeline[] = [],
): Promise<{ readonly saved: readonly SavedPipeline[]; readonly problem?: Problem }> {
  const byFile = new Map(earlier.map((one) => [fileOf(one), one]));
  for (const { pod, pipeline, file } of pipelines) {
    const failed = (why: string, status?: number) => ({
      saved: [],
      problem: unreadProblem(`Pipeline ${pipeline} of ${pod}`, why, status),
    });
    const live = await access.api.get(`${paths.pods(namespace)}/${pod}`, podSchema);
    if (!live.ok) return failed(live.failure.message, live.failure.status);
    const read = await readPipeline(access, namespace, live.value, pipeline);
    if (!read.ok) return failed(read.why, read.status);
    byFile.set(file, { pod, pipeline, process: processOf(live.value), definition: read.body });
  }
  for (const [file, { pod, pipeline, definition }] of byFile) {
    try {
      await writeFileAtomically(file, definition, { mode: 0o600, backup: true, cleanup });
    } catch (error) {
      if (!(error instanceof DeployError)) throw error;
      const message = `Pipeline ${pipeline} of ${pod} could not be saved. ${error.message}`;
      const next = 'Run the command in a directory in which you may write.';
      return { saved: [], problem: { message, why: forgets, next } };
    }
  }
  return { saved: [...byFile.values()] };
}

function unreadProblem(pipeline: string, why: string, status: number | undefined): Problem {
  return status === 404
    ? {
        message: `${pipeline} has changed since you reviewed this.`,
        why: 'It was deleted or replaced, or the pod has restarted. A new pipeline would not be saved.',
        next: 'Run this again: it shows the pipelines that XERV has now.',
      }
    : {
        message: `${pipeline} could not be saved: ${why}`,
        why: forgets,
        next: 'Run this again: it names what cannot be saved, and lets you accept the loss.',
      };
}

/** Removes the files of pipelines that XERV has, unless somebody has edited them. */
export async function removeFiles(pipelines: readonly SavedPipeline[]): Promise<void> {
  for (const one of pipelines) {
    const text = await readFile(fileOf(one), 'utf8').catch(() => undefined);
    if (text === one.definition) await rm(fileOf(one)).catch(() => {});
  }
}

/** @returns whether the Secret holds exactly these pipelines now; without any it is deleted */
export async function writeStash(
  api: Api,
  target: ReleaseName,
  pipelines: readonly SavedPipeline[],
): Promise<boolean> {
  const path = stashPath(target);
  if (pipelines.length === 0)
    return (await readStash(api, target)).length === 0 || (await api.delete(path)).ok;
  // A Secret's type is immutable, so the patch cannot change a namesake of the user.
  const content = { type: stashType, stringData: { pipelines: JSON.stringify(pipelines) } };
  const metadata = {
    name: stashName(target),
    labels: { 'app.kubernetes.io/instance': target.release },
  };
  const body = { apiVersion: 'v1', kind: 'Secret', metadata, ...content };
  const made = await api.post(paths.secrets(target.namespace), body, anyObject);
  return made.ok || (await api.patch(path, content, anyObject)).ok;
}
