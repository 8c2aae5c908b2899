import { isScalar, LineCounter, parseAllDocuments } from 'yaml';
import { DeployError, type Problem } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import { xervFeatures } from '../base/xerv-features.ts';
import { aliasesTooLarge, expandsTooFar } from './aliases.ts';
import type { Pipeline } from './pipeline.ts';
import { SecretMaterial } from './secret-material.ts';

/** Kubernetes' limit for the content of a Secret. */
export const pipelineLimit = {
  maximumBytes: 1024 * 1024,
  whyLimited: 'The pipeline is stored in a Secret, which cannot hold more.',
} as const;

/**
 * Makes sure that a text is one YAML document with a name. XERV validates the content.
 * @throws DeployError (2), which never quotes the text
 */
export function parsePipeline(text: string, file: string): Pipeline {
  const shown = file === '-' ? 'standard input' : file;
  const refusal = (problem: Problem) =>
    new DeployError(exitCodes.usage, { ...problem, where: '--pipeline' });

  // A UTF-16 file can grow when it becomes UTF-8.
  if (Buffer.byteLength(text) > pipelineLimit.maximumBytes)
    throw refusal({
      message: `The pipeline in ${shown} is larger than ${pipelineLimit.maximumBytes / 1024} KiB.`,
      why: pipelineLimit.whyLimited,
      next: 'Make it smaller.',
    });

  const lineCounter = new LineCounter();
  // The search for repeated keys takes quadratic time.
  const documents = parseAllDocuments(text, {
    lineCounter,
    prettyErrors: false,
    uniqueKeys: false,
  });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    throw refusal({
      message: `The pipeline in ${shown} is not valid YAML at line ${line}, column ${col}.`,
      next: 'Check the indentation, quotes and brackets there.',
    });
  }
  if (documents.length > 1)
    throw refusal({
      message: `There are ${documents.length} YAML documents (---) in ${shown}.`,
      why: xervFeatures.severalPipelines.missing,
      next: 'Keep one, and install a release for each other pipeline.',
    });

  if (expandsTooFar(text, documents)) throw refusal(aliasesTooLarge);

  const node = documents[0]?.get('name', true);
  const name = isScalar(node) ? String(node.value ?? '').trim() : '';
  if (name === '')
    throw refusal({
      message: `The pipeline in ${shown} has no name.`,
      next: 'Add a line such as "name: orders", or check that you named the right file.',
    });
  return { name, file, definition: new SecretMaterial(text) };
}
