import { useWindowSize } from 'ink';
import { createContext, type ReactNode, useContext } from 'react';
import { isBelowMinimum } from '../cli/terminal.ts';

/** The terminal's window. */
interface WindowSize {
  readonly columns: number;
  readonly rows: number;
  /** In a low window, as in an editor, screens drop their empty rows and keep little else fixed. */
  readonly isLow: boolean;
  /** Whether a request to enlarge the window covers the screen. */
  readonly isTooSmall: boolean;
  /** The empty rows between two parts of a screen. */
  readonly gap: number;
}

/** With fewer rows, the fixed parts of a review leave too little for its text. */
const normalRows = 20;

function describeWindow({ columns, rows }: Record<'columns' | 'rows', number>): WindowSize {
  const isLow = rows < normalRows;
  return { columns, rows, isLow, isTooSmall: isBelowMinimum(columns, rows), gap: isLow ? 0 : 1 };
}

const Window = createContext(describeWindow({ columns: 80, rows: 24 }));

/** Gives the window's size to the screens inside, so that all their parts change in one frame. */
export function WithWindow({ children }: { readonly children: ReactNode }) {
  return <Window value={describeWindow(useWindowSize())}>{children}</Window>;
}

export const useWindow = (): WindowSize => useContext(Window);
