import { useContext, useState } from 'react';
import { wrapForScreen } from '../plain/wrap.ts';
import type { Shell } from '../shell/dialects.ts';
import type { Reply } from '../wizard/ui.ts';
import { findCutAddresses } from './cut-addresses.ts';
import { Look } from './Look.ts';
import { Screen, useContentSize } from './Screen.tsx';
import { useKeys } from './use-keys.ts';
import { useWholeLines, useWideCommands } from './WideCommands.tsx';

interface ReaderProps {
  readonly title: string;
  readonly text: string;
  readonly from: 'start' | 'end';
  readonly onReply: (reply: Reply) => void;
}

/** A long text to scroll through. It draws only what is visible: manifests have a thousand lines. */
export function Reader({ title, text, from, onReply }: ReaderProps) {
  const { columns: width, rows: room } = useContentSize({ title });
  const [wanted, setTop] = useState(from === 'end' ? Infinity : 0);
  const { shell } = useContext(Look);
  const lines = breakLines(text, width, shell);
  useWideCommands(text, width);
  const cutAddresses = findCutAddresses(text, lines);
  useWholeLines(cutAddresses);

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
      keys={[
        ...(last === 0 ? [] : [top < last ? '↓ more' : '↑ more']),
        ...(cutAddresses.length > 0 ? ['ctrl+l print addresses'] : []),
      ]}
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
