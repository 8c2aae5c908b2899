import { parseAllDocuments, visit } from 'yaml';
import { directionMark, spellOut } from '../base/printable.ts';
import { applySplices, findComments, type Splice } from './file/source-text.ts';
import { helmJson, helmYaml } from './yaml.ts';

/**
 * Escapes the marks that reverse the writing direction, so that a reviewer sees what the YAML says.
 * Only double quotes have escapes, so each text with such a mark gets them.
 */
export function escapeDirectionMarks(yaml: string): string {
  if (!directionMark.test(yaml)) return yaml;
  const splices = findComments(yaml).map(
    ([start, end, comment]): Splice => [start, end, comment.replace(/.+/, spellOut)],
  );
  for (const document of parseAllDocuments(yaml, helmYaml)) {
    // We may misread a document that only helm can parse.
    if (document.errors.length > 0) continue;
    visit(document, {
      Scalar(_, { value, range, type }) {
        if (!range || typeof value !== 'string' || !directionMark.test(value)) return;
        // helm indents after Unicode's separators, which our parser takes for part of the text.
        if (type !== 'QUOTE_DOUBLE' && /[\u2028\u2029]/.test(value)) return;
        const lineBreak = type?.startsWith('BLOCK') ? '\n' : '';
        splices.push([range[0], range[1], spellOut(helmJson(value)) + lineBreak]);
      },
    });
  }
  return applySplices(yaml, splices);
}
