import { stringify } from 'yaml';
import type { Finding } from '../../checks/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { describeProtection, judgeProtection } from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { PlannedFile } from '../../release/types.ts';
import { apiKeyPath } from '../../values/api-key.ts';
import { documentOf } from '../../values/file/parse-document.ts';
import { filePathsOf, isFileLayer, type Layers, userValues } from '../../values/layers.ts';
import { getNode, type TreeNode } from '../../values/tree.ts';
import type { Draft } from '../draft.ts';
import type { Note } from '../summary/remark.ts';
import { isApiKeyByDefault, isSilentOnApiKey } from '../values/default-api-key.ts';
import { includesFile } from './given-files.ts';

/**
 * Gives the line for the user's files if they are silent on the API key. Without it, helm
 * would turn the key off, and an install elsewhere would turn it on.
 * @param written the file that this change writes, which may get the line
 */
export async function describeApiKeyLine(
  context: CommandContext,
  { layers, values, chartDefaults, overrides }: Draft,
  written: PlannedFile | undefined,
): Promise<Note[]> {
  const files = layers.filter(isFileLayer);
  const paths = filePathsOf(files);
  const enabled = getNode(values, apiKeyPath('enabled'));
  if (typeof enabled !== 'boolean' || paths.length === 0) return [];
  if (!isSilentOnApiKey(userValues(files), chartDefaults)) return [];
  const getsLine =
    written && !isSilentOnApiKey(documentOf(written.text)?.toTree() ?? {}, chartDefaults);
  if (getsLine && (await includesFile(context, paths, written.path))) return [];

  // Advice to write `false` could end up in a shared file, and turn another release's key off.
  const text = enabled
    ? `${adviseLine(overrides.values.auth, paths)}, so that helm and render keep it, too.`
    : `This release has none, but a new install from ${nameFiles(paths)} would. To require it here, set auth.enabled to true.`;
  return [{ label: 'API key', text }];
}

/**
 * Turns the pass of XV-701 into a warning if it rests on this program's default. Teams run `check` on
 * files that helm deploys, and helm adds no key.
 */
export function warnOfHelmWithoutKey(
  findings: readonly Finding[],
  layers: Layers,
  { objects, current }: Pick<CheckInput, 'objects' | 'current'>,
): readonly Finding[] {
  const paths = filePathsOf(layers.filter(isFileLayer));
  if (paths.length === 0 || !isApiKeyByDefault(layers)) return findings;
  const open = judgeProtection(objects, { current }).filter(({ level }) => level !== 'known');
  if (open.length === 0) return findings;

  const { auth } = userValues(layers.filter(({ origin }) => origin.kind === 'default'));
  const warning = {
    status: 'warn',
    message:
      'With these values, helm or a GitOps tool would publish the API without a key. Only this program adds one by default.',
    evidence: open.map(describeProtection),
    remedies: [{ text: `${adviseLine(auth, paths)}.` }],
  } as const;
  return findings.map((one) =>
    one.check === 'XV-701' && one.status === 'pass' ? { ...one, ...warning } : one,
  );
}

const nameFiles = ([first, ...others]: readonly string[]): string =>
  first && first !== '-' && others.length === 0 ? first : 'your values';

function adviseLine(auth: TreeNode | undefined, paths: readonly string[]): string {
  const text = stringify(auth ?? { enabled: true }, { collectionStyle: 'flow', lineWidth: 0 });
  return `Add “auth: ${text.trim()}” to ${nameFiles(paths)}`;
}
