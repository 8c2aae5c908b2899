import { type DOMElement, useBoxMetrics } from 'ink';
import { useRef, useState } from 'react';
import { useKeys } from './use-keys.ts';

/** A row of the content, as Ink measures it. */
export interface Row {
  readonly top: number;
  readonly height: number;
}

interface ScrollOptions {
  /** Keeps this row visible; without it the arrows scroll. */
  readonly follow: Row | undefined;
  readonly pagesOnEnter: boolean;
  readonly place: 'screen' | 'help';
}

/** Measures the one scrolling area of a screen, and scrolls it. `offset` runs from 0 to `last`. */
export function useScrolling({ follow, pagesOnEnter, place }: ScrollOptions) {
  const viewport = useRef<DOMElement>(null);
  const content = useRef<DOMElement>(null);
  const room = useBoxMetrics(viewport).height;
  const { height } = useBoxMetrics(content);
  const last = Math.max(0, height - room);

  const [scroll, setScroll] = useState(0);
  // After paging, the highlighted row may be off the screen until the cursor moves.
  const [pagedAt, setPagedAt] = useState<number>();
  if (pagedAt !== undefined && pagedAt !== follow?.top) setPagedAt(undefined);
  const followed = pagedAt === undefined && room > 0 && follow;
  const offset = Math.min(last, followed ? scrollIntoView(scroll, followed, room) : scroll);
  if (followed && offset !== scroll) setScroll(offset);

  // Keys can arrive faster than React draws, so each one moves on from the newest position.
  // A key that reaches the end stays there: the end can still move, as when a hint appears below the content.
  const scrollBy = (step: number) =>
    setScroll((from) => {
      const to = Math.max(0, Math.min(last, from) + step);
      return last > 0 && to >= last ? Infinity : Math.min(last, to);
    });
  useKeys((_, key) => {
    if (follow && !key.pageDown && !key.pageUp && !key.home && !key.end) return;
    // On a list, Home and End move the cursor, which must stay in sight.
    setPagedAt(key.pageDown || key.pageUp ? follow?.top : undefined);
    if (key.downArrow) scrollBy(1);
    if (key.upArrow) scrollBy(-1);
    if (key.pageDown || (key.return && pagesOnEnter)) scrollBy(room);
    if (key.pageUp) scrollBy(-room);
    if (key.home) setScroll(0);
    if (key.end) setScroll(Infinity);
  }, place);

  const hidesFollowed = follow && room > 0 && (follow.top < offset || follow.top >= offset + room);
  return { viewport, content, offset, last, hidesFollowed, isMeasured: room > 0 && height > 0 };
}

/** A row that is higher than the room shows its start. */
function scrollIntoView(offset: number, { top, height }: Row, room: number): number {
  return Math.min(top, Math.max(offset, top + height - room));
}
