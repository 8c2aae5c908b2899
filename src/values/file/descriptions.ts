import { isMap, parseDocument } from 'yaml';
import { firstSentence } from '../../base/text.ts';
import { type DescribedValue, describeValues } from '../schema/describe.ts';
import { helmYaml } from '../yaml.ts';
import { applySplices, lineStart, type Splice, startOf } from './source-text.ts';

let cachedComments: ReadonlyMap<string, string> | undefined;

/** The comment for each key of the first two levels, by its path. `enabled` explains itself. */
function commentsByPath(): ReadonlyMap<string, string> {
  cachedComments ??= new Map(
    describeValues()
      .flatMap(({ values }) => values)
      .flatMap((value): DescribedValue[] => [value, ...(value.children ?? [])])
      .filter(({ key }) => key !== 'enabled')
      .map(({ path, description }) => [path, `# ${firstSentence(description)}`]),
  );
  return cachedComments;
}

/** Whether this version writes exactly this comment. Any other comment counts as the user's. */
export const isDescription = (comment: string): boolean =>
  [...commentsByPath().values()].includes(comment.trim());

/** Describes the keys of freshly formatted values, and puts a blank line before each block. */
export function withDescriptions(text: string): string {
  const describe = (key: unknown, path: string, gap = ''): Splice => {
    const line = lineStart(text, startOf(key));
    const indent = text.slice(line, startOf(key));
    const comment = commentsByPath().get(path);
    return [line, line, comment ? `${gap}${indent}${comment}\n` : gap];
  };

  const splices = pairsOf(parseDocument(text, helmYaml).contents).flatMap((block) => [
    describe(block.key, String(block.key), '\n'),
    ...pairsOf(block.value).map(({ key }) => describe(key, `${block.key}.${key}`)),
  ]);
  return applySplices(text, splices);
}

const pairsOf = (node: unknown) => (isMap(node) ? node.items : []);
