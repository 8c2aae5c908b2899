// Ink breaks every row at the edge of the screen, which would break a command that users copy.
// So a command that does not fit is printed on the normal screen, where the terminal wraps it.

import { createContext, type ReactNode, useContext, useEffect, useRef } from 'react';
import { breakCommands } from '../plain/wrap.ts';
import { unpack } from '../shell/command.ts';
import { tooWide } from '../shell/print.ts';
import { Look } from './Look.ts';
import { useKeys } from './use-keys.ts';

/** The texts on the screen whose commands are withheld. */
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

/** Lets Ctrl+L show the commands of a text, if one of them does not fit in this many columns. */
export function useWideCommands(text: string, columns: number): void {
  const texts = useContext(Withheld);
  const { shell } = useContext(Look);
  useEffect(() => {
    // The other commands come along, because they may have to run in their order.
    const commands = text
      .split('\n')
      .filter((line) => unpack(line).calls.length > 0)
      .join('\n');
    if (!breakCommands(commands, columns, shell).includes(tooWide)) return undefined;
    texts.add(commands);
    return () => void texts.delete(commands);
  }, [texts, text, columns, shell]);
}
