import { hasFeature } from '../base/xerv-features.ts';
import { getNode, isTree, type Tree } from './tree.ts';
import { readYaml } from './yaml.ts';

/** A values file for a common deployment. Its leading comment describes it. */
export interface Preset {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  /** Requirements on the cluster. */
  readonly needs: readonly string[];
  /** Warnings to expect. */
  readonly warnings: readonly string[];
  readonly values: Tree;
  /** Whether it adds to another preset, instead of being a whole deployment. */
  readonly isAddition: boolean;
}

export type PresetFile = Preset & { readonly text: string };

/** Presets for a whole deployment, the most common first. */
const basePresets: readonly string[] = ['production-raft', 'redis', 'nats', 'evaluation'];

/**
 * Order for lists: whole deployments first, then additions. Presets that this version of XERV
 * supports fully come before the others.
 */
export function comparePresets(a: Preset, b: Preset): number {
  const rank = ({ name, values, isAddition }: Preset) => {
    if (isAddition) return 2 * basePresets.length;
    const backend = getNode(values, ['dispatch', 'backend']) ?? 'memory';
    const isSupported = backend === 'memory' || hasFeature('sharedQueue');
    return basePresets.indexOf(name) + (isSupported ? 0 : basePresets.length);
  };
  return rank(a) - rank(b) || a.name.localeCompare(b.name, 'en');
}

/**
 * Parses a preset file. Its leading comment has this form:
 *
 * ```
 * # title: Evaluation
 * # summary: One pod, for evaluating XERV.
 * # needs:
 * #   - room for one pod
 * # warnings:
 * #   - nothing is kept
 * ```
 *
 * @param name the file's name without `.yaml`
 * @throws if the file is malformed: presets are part of this package
 */
export function parsePreset(name: string, text: string): Preset {
  const [values] = readYaml(text);
  if (!isTree(values)) throw new Error(`preset ${name} is not a map of values`);
  const comment = leadingComment(text);
  return {
    name,
    title: readField(comment, 'title', name),
    summary: readField(comment, 'summary', name),
    needs: readList(comment, 'needs'),
    warnings: readList(comment, 'warnings'),
    values,
    isAddition: !basePresets.includes(name),
  };
}

function leadingComment(text: string): readonly string[] {
  const lines = text.split('\n');
  const end = lines.findIndex((line) => !line.startsWith('#'));
  return lines.slice(0, end === -1 ? lines.length : end).map((line) => line.slice(2));
}

function readField(comment: readonly string[], key: string, name: string): string {
  const line = comment.find((candidate) => candidate.startsWith(`${key}: `));
  if (!line) throw new Error(`preset ${name} has no "# ${key}:" in its leading comment`);
  return line.slice(key.length + 2);
}

function readList(comment: readonly string[], key: string): string[] {
  const start = comment.indexOf(`${key}:`);
  if (start === -1) return [];
  const following = comment.slice(start + 1);
  const end = following.findIndex((line) => !line.startsWith('  - '));
  return following.slice(0, end === -1 ? following.length : end).map((line) => line.slice(4));
}
