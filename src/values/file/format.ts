import { Document, isCollection, Scalar, visit } from 'yaml';
import type { TreeNode } from '../tree.ts';
import { escapeUnreadable, helmYaml, oddSpace, unreadableCharacter } from '../yaml.ts';
import { fold, lastColumn } from './fold.ts';

/** The author's YAML formatting, so that new lines look like the others. */
export interface Style {
  /** Spaces per level. */
  readonly indent: number;
  /** Whether lists are indented below their key. */
  readonly indentSeq: boolean;
  /** Whether there are spaces inside brackets: `{ a: 1 }`. */
  readonly flowCollectionPadding: boolean;
}

/** Detects the formatting from the first line that shows it. */
export function styleOf(text: string): Style {
  const withoutComments = text.replace(/(?:^| )#.*/gm, '').replace(/^\s*\n/gm, '\n');
  return {
    indent: /^[^\s-].*:[ \t]*[\r\n]+( {2,8})[^\s-]/m.exec(withoutComments)?.[1]?.length ?? 2,
    indentSeq: !/^( *)[^\s-].*:[ \t]*[\r\n]+\1- /m.test(withoutComments),
    flowCollectionPadding: !/[:,[{-] *[{[][^\s\]}]/.test(withoutComments),
  };
}

export function lineBreakOf(text: string): string {
  return /\r?\n/.exec(text)?.[0] ?? '\n';
}

interface FormatOptions {
  /** Whether a map or list goes on one line, in brackets. */
  readonly flow?: boolean;
  /** The quotes of the string that the value replaces. */
  readonly quotes?: Scalar.Type | undefined;
  /** Longer strings continue on the next line. By default, none does. */
  readonly width?: number;
}

/** Formats a value so that helm reads exactly that value back. */
export function formatYaml(
  value: TreeNode,
  style: Style,
  { flow = false, quotes, width = Infinity }: FormatOptions = {},
): string {
  const document = new Document(value, { ...helmYaml, aliasDuplicateObjects: false });
  if (flow && isCollection(document.contents)) document.contents.flow = true;
  visit(document, {
    Scalar(position, node, parents) {
      if (typeof node.value !== 'string') return;
      const hasLines = node.value.includes('\n');
      // Only double quotes let a line break inside a word.
      const isLong =
        width < Infinity &&
        position !== 'key' &&
        lastColumn(node.value, parents, style.indent) > width;
      // Within brackets, helm takes any question mark and a leading colon for syntax.
      const breaksFlow = flow && /[\n?]|^:/.test(node.value);
      if (isLong || breaksFlow || mustBeQuoted(node.value)) node.type = Scalar.QUOTE_DOUBLE;
      else if (quotes && position !== 'key' && !hasLines) node.type = quotes;
    },
  });
  const text = escapeUnreadable(
    document.toString({
      ...style,
      lineWidth: 0,
      doubleQuotedMinMultiLineLength: Number.MAX_SAFE_INTEGER,
    }),
  );
  return text.replace(/.+/g, (line) => (line.length > width ? fold(line, width) : line));
}

/** Whether helm or this program would misread the text, or refuse it, without double quotes. */
function mustBeQuoted(text: string): boolean {
  const hasSpaceAtEdge = text.includes('\n') && /^\s|\n\n$/.test(text);
  const isOddLine = !text.includes('\n') && new RegExp(oddSpace).test(text);
  return hasSpaceAtEdge || isOddLine || unreadableCharacter.test(text);
}
