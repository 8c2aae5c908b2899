import { useWindowSize } from 'ink';
import { useContext, useState } from 'react';
import { wrapForScreen } from '../plain/wrap.ts';
import type { Shell } from '../shell/dialects.ts';
import type { Reply } from '../wizard/ui.ts';
import { Look } from './Look.ts';
import { Screen } from './Screen.tsx';
import { useKeys } from './use-keys.ts';
import { useWideCommands } from './WideCommands.tsx';

interface ReaderProps {
  readonly title: string;
  readonly text: string;
  readonly from: 'start' | 'end';
  readonly onReply: (reply: Reply) => void;
}

/** What the frame of a screen takes of the terminal. */
const frame = { columns: 2, rows: 5 };

/** A long text to scroll through. It draws only what is visible: manifests have a thousand lines. */
export function Reader({ title, text, from, onReply }: ReaderProps) {
  const { columns, rows } = useWindowSize();
  const [wanted, setTop] = useState(from === 'end' ? Infinity : 0);
  const { shell } = useContext(Look);
  const width = columns - frame.columns;
  const lines = breakLines(text, width, shell);
  useWideCommands(text, width);
  const room = rows - frame.rows;
  const last = Math.max(0, lines.length - room);
  const top = Math.min(last, wanted);

  const scroll = (by: number) => setTop((now) => Math.max(0, Math.min(last, now) + by));
  useKeys((input, key) => {
    if (key.downArrow) scroll(1);
    if (key.upArrow) scroll(-1);
    if (key.pageDown || input === ' ') scroll(room);
    if (key.pageUp) scroll(-room);
    if (key.home) setTop(0);
    if (key.end) setTop(Infinity);
    // As in less.
    if (key.escape || input === 'q') onReply({ kind: 'back' });
  });

  return (
    <Screen
      title={title}
      lines={[{ text: lines.slice(top, top + room).join('\n') }]}
      keys={last === 0 ? [] : [top < last ? '↓ more' : '↑ more']}
      moreLines={last - top}
      follow={{ top: 0, height: 0 }}
      backLabel="back"
      childrenText={text}
    />
  );
}

/** Each line takes one row. */
function breakLines(text: string, width: number, shell: Shell): readonly string[] {
  const row = new RegExp(`.{1,${width}}`, 'gu');
  return wrapForScreen(text, width, shell)
    .split('\n')
    .flatMap((line) => line.match(row) ?? ['']);
}
