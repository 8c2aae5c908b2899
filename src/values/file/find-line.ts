import { isDeepStrictEqual } from 'node:util';
import { isMap, isSeq, LineCounter, parseAllDocuments } from 'yaml';
import { existingStart, getNode, type Path, type Tree } from '../tree.ts';
import { helmYaml, maxAliasCount } from '../yaml.ts';
import { startOf } from './source-text.ts';

/**
 * Finds the line of a value in a values file, or of its nearest parent there.
 * @param values the values that were read from the file earlier
 * @returns undefined if the text no longer has that value
 */
export function findLine(text: string, values: Tree, path: Path): number | undefined {
  const written = existingStart(values, path);
  const lineCounter = new LineCounter();
  try {
    const options = { ...helmYaml, lineCounter, uniqueKeys: false, logLevel: 'silent' } as const;
    for (const document of parseAllDocuments(text, options).toReversed()) {
      const tree: unknown = document.toJS({ maxAliasCount });
      // The values of a parent chart hold this chart's under its name.
      const found = [written, ['xerv', ...written]].find((one) =>
        isDeepStrictEqual(getNode(tree, one), getNode(values, written)),
      );
      const offset = found && offsetOf(document.contents, found);
      if (offset !== undefined) return lineCounter.linePos(offset).line;
    }
  } catch {
    // The file is broken by now, so the message names it without a line.
  }
  return undefined;
}

/** The search ends at an alias, because other values may share its anchor. */
function offsetOf(node: unknown, [step, ...rest]: Path): number | undefined {
  const pair = isMap(node) ? node.items.find(({ key }) => String(key) === step) : undefined;
  const item = isSeq(node) && typeof step === 'number' ? node.items[step] : undefined;
  const start = pair?.key ?? item;
  return start ? (offsetOf(pair?.value ?? item, rest) ?? startOf(start)) : undefined;
}
