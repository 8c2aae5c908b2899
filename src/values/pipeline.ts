import type { SecretMaterial } from './secret-material.ts';
import type { Path } from './tree.ts';

/** A pipeline that becomes part of the release. Its definition may hold passwords. */
export interface Pipeline {
  readonly name: string;
  /** The path as the user typed it. `-` is standard input. */
  readonly file: string;
  readonly definition: SecretMaterial;
}

export const pipelineKey = 'pipeline.yaml';
export const pipelineSecretPath: Path = ['pipeline', 'existingSecret'];

/** Whether a name that `newSecretName` made belongs to a pipeline's Secret. */
export const isPipelineSecret = (name: string): boolean => /-pipeline-[0-9a-f]{8}$/.test(name);

/** Whether a Secret of the release is named after this pipeline. */
export function isSecretFor(secret: string, release: string, pipeline: Pipeline): boolean {
  return secret.replace(/-[0-9a-f]{8}$/, '') === `${release}-${pipelineSecretStem(pipeline)}`;
}

/** Returns the file of the pipeline that a Secret is named after, unless several fit that name. */
export function onlyFileFor(
  secret: string,
  release: string,
  pipelines: readonly Pipeline[],
): string | undefined {
  const fitting = pipelines.filter((pipeline) => isSecretFor(secret, release, pipeline));
  return fitting.length === 1 ? fitting[0]?.file : undefined;
}

/**
 * Returns the middle of the name of a pipeline's Secret, so that reviews and kubectl show which
 * pipeline the Secret holds.
 */
export function pipelineSecretStem({ name }: Pipeline): string {
  const words =
    name
      .slice(0, 30)
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? [];
  return [...words, 'pipeline'].join('-');
}
