import { pod as podSchema } from '../../cluster/objects.ts';
import { paths } from '../../cluster/paths.ts';
import { DeployError, type Problem } from '../../errors.ts';
import { writeFileAtomically } from '../../files/write-file.ts';
import { readPipeline } from '../forgotten-pipelines.ts';
import type { ForgottenPipelines } from '../preview.ts';
import type { ReleaseDependencies } from '../types.ts';

/**
 * Saves the pipelines that XERV will forget to files in the working directory.
 * @returns why one could not be saved
 */
export async function savePipelines(
  { cleanup, ...access }: Pick<ReleaseDependencies, 'api' | 'runInPod' | 'cleanup'>,
  namespace: string,
  pipelines: ForgottenPipelines['pipelines'],
): Promise<Problem | undefined> {
  for (const { pod, pipeline, file } of pipelines) {
    const live = await access.api.get(`${paths.pods(namespace)}/${pod}`, podSchema);
    const definition = live.ok
      ? await readPipeline(access, namespace, live.value, pipeline)
      : { ok: live.ok, status: live.failure.status, why: live.failure.message };
    if (!definition.ok && definition.status === 404)
      return {
        message: `Pipeline ${pipeline} of ${pod} has changed since you reviewed this.`,
        why: 'It was deleted or replaced, or the pod has restarted. A new pipeline would not be saved.',
        next: 'Run this again: it shows the pipelines that XERV has now.',
      };
    if (!definition.ok)
      return {
        message: `Pipeline ${pipeline} of ${pod} could not be saved: ${definition.why}`,
        why: 'XERV forgets it when the pod stops.',
        next: 'Run this again: it names what cannot be saved, and lets you accept the loss.',
      };
    try {
      await writeFileAtomically(file, definition.body, { mode: 0o600, backup: true, cleanup });
    } catch (error) {
      if (!(error instanceof DeployError)) throw error;
      const [problem] = error.problems;
      return {
        message: `Pipeline ${pipeline} of ${pod} could not be saved. ${problem?.message ?? ''}`,
        why: 'XERV forgets it when the pod stops.',
        next: 'Run the command in a directory in which you may write.',
      };
    }
  }
  return undefined;
}
