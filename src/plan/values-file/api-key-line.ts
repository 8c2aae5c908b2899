import { stringify } from 'yaml';
import type { CommandContext } from '../../command-context.ts';
import type { PlannedFile } from '../../release/types.ts';
import { apiKeyPath } from '../../values/api-key.ts';
import { filePathsOf, isFileLayer, userValues } from '../../values/layers.ts';
import { getNode } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { Note } from '../summary/notice.ts';
import { isSilentOnApiKey } from '../values/default-api-key.ts';
import { includesFile } from './given-files.ts';
import { isWrittenName } from './values-path.ts';

/**
 * Gives the line for the user's own files if they are silent on the API key. Without it, helm
 * would turn the key off, and an install elsewhere would turn it on.
 * @param written the file that this change writes, which gets the line anyway
 */
export async function describeApiKeyLine(
  context: CommandContext,
  { layers, values, chartDefaults, overrides }: Draft,
  written: PlannedFile | undefined,
): Promise<Note[]> {
  const files = layers.filter(isFileLayer);
  const paths = filePathsOf(files);
  const enabled = getNode(values, apiKeyPath('enabled'));
  if (typeof enabled !== 'boolean' || paths.every(isWrittenName)) return [];
  if (!isSilentOnApiKey(userValues(files), chartDefaults)) return [];
  if (written && (await includesFile(context, paths, written.path))) return [];

  const file = paths.length === 1 && paths[0] !== '-' ? paths[0] : 'your values';
  const auth = stringify(overrides.values.auth ?? { enabled }, {
    collectionStyle: 'flow',
    lineWidth: 0,
  });
  // Advice to write `false` could end up in a shared file, and turn another release's key off.
  const text = enabled
    ? `Add “auth: ${auth.trim()}” to ${file}, so that helm and render keep it, too.`
    : `This release has none, but a new install from ${file} would. To require it here, set auth.enabled to true.`;
  return [{ label: 'API key', text }];
}
