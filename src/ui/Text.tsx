// biome-ignore lint/style/noRestrictedImports: this is the one place
import { Text as InkText, type TextProps, Transform } from 'ink';
import { Children, useContext } from 'react';
import { toAscii, toTerminal } from '../base/printable.ts';
import { printCommands } from '../shell/print.ts';
import { Look } from './Look.ts';

/**
 * Ink's Text for words from anywhere: names and messages of the cluster cannot control the terminal,
 * and a terminal without Unicode gets ASCII.
 */
export function Text({ children, ...style }: TextProps) {
  const { unicode, shell } = useContext(Look);
  const clean = (text: string) => printCommands(toTerminal(unicode ? text : toAscii(text)), shell);
  const text = (
    <InkText {...style}>
      {Children.map(children, (child) => (typeof child === 'string' ? clean(child) : child))}
    </InkText>
  );
  const wraps = typeof children === 'string' && (style.wrap ?? 'wrap') === 'wrap';
  return wraps ? <Transform transform={withoutLeadingSpace}>{text}</Transform> : text;
}

/** Where words fill a row to its edge, Ink begins the next one with the one or two spaces between them. */
function withoutLeadingSpace(row: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of styles.
  return row.replace(/^((?:\u001b\[[\d;]*m)*) {1,2}(?=[^\s\u001b])/, '$1');
}
