import type { Problem } from '../../base/errors.ts';
import { collect } from '../../base/refuse.ts';
import { xervFeatures } from '../../base/xerv-features.ts';
import type { CommandContext } from '../../command-context.ts';
import { readTextFile } from '../../files/read-text.ts';
import { describeOrigin, type Layers, originOf, pipelineLayer } from '../../values/layers.ts';
import { parsePipeline, pipelineLimit } from '../../values/parse-pipeline.ts';
import { type Pipeline, pipelineSecretPath } from '../../values/pipeline.ts';
import { getNode, type Tree } from '../../values/tree.ts';

const where = '--pipeline';

/**
 * Reads `--pipeline` and `--no-pipeline`.
 * @param problems receives all problems
 */
export async function readPipelineFlags(
  context: CommandContext,
  problems: Problem[],
): Promise<Layers> {
  const file = context.flags.text('pipeline');
  if (file === undefined) return context.flags.isOn('no-pipeline') ? [pipelineLayer()] : [];
  const misuse = findMisuse(context, file);
  if (misuse) {
    problems.push({ ...misuse, where });
    return [];
  }
  const pipeline = await collect(() => readPipelineFile(context, file), problems);
  return pipeline ? [pipelineLayer(pipeline)] : [];
}

function findMisuse({ flags }: CommandContext, file: string): Problem | undefined {
  if (new Set(flags.list('pipeline')).size > 1)
    return {
      message: 'A release can have only one pipeline.',
      why: xervFeatures.severalPipelines.missing,
      next: 'Install a release for each pipeline, with --release NAME.',
    };
  if (file === '')
    return {
      message: '--pipeline needs the name of a file.',
      next: 'Name the file. To remove the pipeline, use --no-pipeline.',
    };
  if (file === '-' && flags.list('values').includes('-'))
    return { message: 'Standard input can be read only once.', next: 'Name a file.' };
  return undefined;
}

/** @throws DeployError (2) if the file is unreadable or no pipeline */
export async function readPipelineFile({ stdin }: CommandContext, file: string): Promise<Pipeline> {
  return parsePipeline(await readTextFile(file, { stdin, ...pipelineLimit }), file);
}

/** Reports a `--pipeline` that no pod would load. */
export function findUnusedPipeline(layers: Layers, chartDefaults: Tree): Problem[] {
  const index = layers.findIndex(({ pipeline }) => pipeline);
  if (index === -1) return [];
  if (getNode(chartDefaults, pipelineSecretPath) === undefined)
    return [
      {
        message: 'This chart cannot load a pipeline: it has no value pipeline.existingSecret.',
        next: 'Leave out --chart or --pipeline.',
        where,
      },
    ];
  const laterOrigin = originOf(layers.slice(index + 1), pipelineSecretPath);
  if (!laterOrigin) return [];
  const message = `--pipeline and ${describeOrigin(laterOrigin)} both choose the pipeline.`;
  return [{ message, next: 'Leave one of them out.', where }];
}
