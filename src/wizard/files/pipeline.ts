import { stat } from 'node:fs/promises';
import type { Problem } from '../../base/errors.ts';
import { collect } from '../../base/refuse.ts';
import type { CommandContext } from '../../command-context.ts';
import { readPipelineFile } from '../../plan/input/pipeline-input.ts';
import { type Layers, pipelineLayer } from '../../values/layers.ts';
import type { Choices } from '../choices/choices.ts';

/** Reads the pipeline that a saved session names. */
export async function readSavedPipeline(
  context: CommandContext,
  file: Choices['pipeline'],
): Promise<{ readonly layers: Layers; readonly problems: readonly Problem[] }> {
  const problems: Problem[] = [];
  if (file === undefined) return { layers: [], problems };
  if (file === false) return { layers: [pipelineLayer()], problems };
  const pipeline = await collect(() => readPipelineFile(context, file), problems);
  return { layers: pipeline ? [pipelineLayer(pipeline)] : [], problems };
}

/**
 * Reads the pipeline's file again, because the user may have corrected it. A pipe is not read
 * again, because it can be read only once.
 * @throws DeployError (2) if the file is no longer a pipeline
 */
export function withCurrentPipeline(context: CommandContext, layers: Layers): Promise<Layers> {
  return Promise.all(
    layers.map(async (layer) => {
      if (!layer.pipeline) return layer;
      const { file } = layer.pipeline;
      const found = await stat(file).catch(() => undefined);
      return found?.isFile() ? pipelineLayer(await readPipelineFile(context, file)) : layer;
    }),
  );
}
