// Ink breaks every row at the edge of the screen, which would break a command or an address that users copy.
// So one that does not fit is printed on the normal screen, where the terminal wraps it.

import { createContext, type ReactNode, useContext, useEffect, useRef } from 'react';
import { breakCommands } from '../plain/wrap.ts';
import { unpack } from '../shell/command.ts';
import { tooWide } from '../shell/print.ts';
import { Look } from './Look.ts';
import { useKeys } from './use-keys.ts';

/** The commands and addresses that the screen cannot show whole. */
const Withheld = createContext(new Set<string>());

interface WideCommandsProps {
  readonly onShow: (text: string) => void;
  readonly children: ReactNode;
}

/** Gives Ctrl+L to the screens inside. */
export function WithWideCommands({ onShow, children }: WideCommandsProps) {
  const { current: texts } = useRef(new Set<string>());
  useKeys((input, key) => {
    if (key.ctrl && input === 'l' && texts.size > 0) onShow([...texts].join('\n'));
  });
  return <Withheld value={texts}>{children}</Withheld>;
}

/** Lets Ctrl+L print these lines. */
export function useWholeLines(lines: readonly string[]): void {
  const texts = useContext(Withheld);
  const text = lines.join('\n');
  useEffect(() => {
    if (text === '') return undefined;
    texts.add(text);
    return () => void texts.delete(text);
  }, [texts, text]);
}

/** Lets Ctrl+L show the commands of a text, if one of them does not fit in this many columns. */
export function useWideCommands(text: string, columns: number): void {
  const { shell } = useContext(Look);
  // The other commands come along, because they may have to run in their order.
  const commands = text.split('\n').filter((line) => unpack(line).calls.length > 0);
  const isWide = commands.some((line) => breakCommands(line, columns, shell).includes(tooWide));
  useWholeLines(isWide ? commands : []);
}
