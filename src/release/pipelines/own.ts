// The release's own pipeline: the one that `--pipeline` stores in a Secret, and that every pod loads.

import { stat } from 'node:fs/promises';
import { isAbsolute, relative, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { ownAnnotations } from '../../base/labels.ts';
import { isSameText } from '../../base/line-ends.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { ReadApi } from '../../cluster/types.ts';
import { readTextFile } from '../../files/read-text.ts';
import { portablePath } from '../../files/stored-path.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { pipelineLimit } from '../../values/parse-pipeline.ts';
import { pipelineKey } from '../../values/pipeline.ts';
import type { PlannedSecret } from '../../values/secrets.ts';
import { getNode } from '../../values/tree.ts';
import { changedKeys, nameOf } from './definition.ts';

/** Where pods find their pipeline. */
export interface PipelineSource {
  readonly secret: string;
  readonly key: string;
}

export interface OwnPipeline {
  readonly secret: string;
  /** Its name, or the name of its Secret if that cannot be read. */
  readonly name: string;
  /** May hold passwords. Undefined if the Secret cannot be read. */
  readonly definition?: string | undefined;
  /** The file that it came from, relative to the folder in which that command ran. */
  readonly file?: string | undefined;
}

export function sourceOfPod(spec: Pod['spec'] | undefined): PipelineSource | undefined {
  const volume = spec?.volumes.find(({ name }) => name === 'pipeline')?.secret;
  const key = getNode(volume, ['items', 0, 'key']) ?? pipelineKey;
  return volume && { secret: String(volume.secretName), key: String(key) };
}

export const pipelineSourceOf = (objects: readonly ManifestObject[]): PipelineSource | undefined =>
  sourceOfPod(workloadsOf(objects)[0]?.object.spec.template?.spec);

/** @param planned Secrets that may not exist yet */
export async function readOwnPipeline(
  api: ReadApi,
  namespace: string,
  source: PipelineSource | undefined,
  signal?: AbortSignal,
  planned: readonly PlannedSecret[] = [],
): Promise<OwnPipeline | undefined> {
  if (!source) return undefined;
  const describe = (definition: string | undefined, file?: string) => ({
    secret: source.secret,
    name: (definition && nameOf(definition)) || `the pipeline in Secret ${source.secret}`,
    definition,
    file,
  });
  const given = planned.find(({ name }) => name === source.secret);
  if (given) return describe(given.pending.material.reveal());
  const read = await readSecret(api, namespace, source.secret, signal);
  if (!read.ok) return describe(undefined);
  const encoded = read.value.data[source.key];
  return describe(
    encoded && secretText(encoded),
    read.value.metadata.annotations[ownAnnotations.pipelineFile],
  );
}

/** The review's row: what a change does to the release's pipeline. */
export function describePipelineChange(
  before: OwnPipeline | undefined,
  after: OwnPipeline | undefined,
  isInstalled: boolean,
): string | undefined {
  if (!after) return before && `${before.name} is removed`;
  if (!before) return `every pod loads ${after.name}${isInstalled ? ' (new)' : ''}`;
  if (before.secret === after.secret) return `every pod loads ${after.name}`;
  if (before.name !== after.name) return `${before.name} is replaced by ${after.name}`;
  const keys = changedKeys(before.definition ?? '', after.definition ?? '');
  return `${after.name} changes: ${keys.join(', ') || 'only its comments or layout'}`;
}

/** Annotations that lead a later command to the file. A pipe has no path to come back to. */
export async function fileAnnotations(file: string): Promise<Record<string, string>> {
  const path = relative('', resolve(file));
  if (file === '-' || file.startsWith('/dev/') || isAbsolute(path) || !(await isFile(file)))
    return {};
  return { [ownAnnotations.pipelineFile]: portablePath(path) };
}

/**
 * Says so if the file of the release's pipeline holds another version of it. In another folder, the
 * same path may lead to an unrelated file, so the pipeline's name must match.
 */
export async function describeEditedFile(
  target: CommandTarget,
  own: OwnPipeline | undefined,
): Promise<string[]> {
  const { file, definition } = own ?? {};
  if (file === undefined || definition === undefined) return [];
  const path = file.startsWith('-') ? `./${file}` : file;
  if (!(await isFile(path))) return [];
  const options = { stdin: Readable.from([]), ...pipelineLimit };
  const text = await readTextFile(path, options).catch(() => definition);
  if (isSameText(text, definition) || nameOf(text) !== nameOf(definition)) return [];
  return [
    advise(
      `${file} differs from the pipeline that the pods run.\nTo deploy the file`,
      ownCommand(target, 'upgrade', '--pipeline', path),
    ),
  ];
}

async function isFile(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isFile() === true;
}
