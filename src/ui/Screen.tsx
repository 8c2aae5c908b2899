import { Box, type DOMElement, useBoxMetrics } from 'ink';
import { type ReactNode, useContext, useEffect, useRef, useState } from 'react';
import { toAscii } from '../base/printable.ts';
import { counted } from '../base/text.ts';
import { neededScreenSize } from '../cli/terminal.ts';
import { type Line, type Sign, spellKey } from '../plain/line.ts';
import { countRows } from '../plain/measure.ts';
import type { Banner, KeyAction, Trail } from '../wizard/ui.ts';
import { Help } from './Help.tsx';
import { fitHeader } from './header.ts';
import { helpLines } from './help-lines.ts';
import { Keys } from './Keys.tsx';
import { keyRows, type ListedKey } from './key-rows.ts';
import { Lines, Mark } from './Lines.tsx';
import { Look } from './Look.ts';
import { Text } from './Text.tsx';
import { OnTrail, ShortTrail } from './Trail.tsx';
import { useKeys } from './use-keys.ts';
import { type Row, useScrolling } from './use-scrolling.ts';
import { useWindow } from './Window.tsx';

export interface ScreenProps {
  readonly title: string;
  /** Takes the empty row below the title. In a low window, it scrolls with the content. */
  readonly subtitle?: string | undefined;
  readonly sign?: Sign | undefined;
  readonly banner?: Banner | undefined;
  readonly lines?: readonly Line[] | undefined;
  /** Stays in sight above the content while that scrolls. */
  readonly above?: ReactNode;
  /** These stay in sight below the `lines` if they all fit there. Otherwise they scroll with them. */
  readonly pinned?: readonly Line[] | undefined;
  readonly trail?: Trail | undefined;
  /** How many rows the question needs. Where the whole trail does not fit beside them, it shrinks. */
  readonly neededRows?: number;
  /** Follows the question and the trail, at full width. */
  readonly below?: ReactNode;
  /** Such as `enter select`. */
  readonly keys?: readonly string[];
  /** The entry of `keys` with which the user agrees to a change. */
  readonly consent?: string;
  /** Whether the `keys` do not work yet. They keep their room, so that showing them hides no content. */
  readonly withholdsKeys?: boolean;
  readonly actions?: readonly KeyAction[] | undefined;
  /** Keeps this row visible, or its label once the user pages away. Without it, the arrows scroll. */
  readonly follow?: (Row & { readonly label?: string | undefined }) | undefined;
  readonly pagesOnEnter?: boolean;
  /** What Esc does; undefined where there is nothing to go back to. */
  readonly backLabel?: string | undefined;
  /** Whether letters are text here: then the keys of actions need Ctrl. */
  readonly isTyping?: boolean;
  /** Whether `?` opens the help; by default where it cannot be text. */
  readonly hasHelp?: boolean;
  /** Stays visible below the content. */
  readonly bottom?: ReactNode;
  /** How many lines follow, on a screen that scrolls by itself. */
  readonly moreLines?: number;
  /** Takes the empty row below the content, so that nothing moves. */
  readonly hint?: string | undefined;
  /** Called once the content is measured, and whenever its end, or the pinned lines, come into view or leave it. */
  readonly onEndVisible?: ((isVisible: boolean) => void) | undefined;
  readonly children?: ReactNode;
  /** What the children say, so that the help explains its words. */
  readonly childrenText?: string;
}

/** A screen, or what covers it: the help that `?` opens, or the request to enlarge the window. */
export function Screen(props: ScreenProps) {
  const { isOpen, setIsOpen } = useContext(Help);
  const { isTooSmall } = useWindow();
  const [strayHint, setStrayHint] = useState<string>();
  useKeys((input, key) => {
    if (input === '?' && hasHelp(props)) setIsOpen(true);
    const takesLetters = props.keys && !props.isTyping && !key.ctrl && !key.meta;
    setStrayHint(takesLetters ? explainStrayLetter(input) : undefined);
  });
  useKeys((_, key) => {
    const scrolls =
      key.upArrow || key.downArrow || key.pageUp || key.pageDown || key.home || key.end;
    if (!scrolls) setIsOpen(false);
  }, 'help');
  return (
    <>
      {/* It stays where it is, scrolled as before. */}
      <Box display={isOpen || isTooSmall ? 'none' : 'flex'}>
        <Frame {...props} hint={strayHint ?? props.hint} />
      </Box>
      {isOpen && !isTooSmall && <HelpFrame {...props} />}
      {isTooSmall && <Text>Please enlarge the terminal to {neededScreenSize}.</Text>}
    </>
  );
}

const hasHelp = (props: ScreenProps): boolean => props.hasHelp ?? !props.isTyping;

/** All keys are small Latin letters. No letter stands for another: the Y key sends `н`, which begins "no" in Russian. */
function explainStrayLetter(input: string): string | undefined {
  if (!/^\p{Letter}$/u.test(input)) return undefined;
  if (!/\p{Script=Latin}/u.test(input)) return `You typed ${input}. Switch to a Latin keyboard.`;
  return /\p{Uppercase}/u.test(input) ? `You typed ${input}. Turn Caps Lock off.` : undefined;
}

function HelpFrame(props: ScreenProps) {
  const { title, lines = [], pinned = [], actions = [], backLabel, childrenText = '' } = props;
  const texts = [
    title,
    ...[...lines, ...pinned].flatMap(({ label = '', text }) => [label, text]),
    childrenText,
    ...actions.map(({ label }) => label),
  ];
  const help = helpLines(texts.join('\n'), backLabel);
  return <Frame title="Help" lines={help} keys={['esc close']} hasHelp={false} isHelp />;
}

/** The header, one row of the title and the keys, with their margins. */
const frameRows = 5;
/** Pinned lines leave room for the main choices of an install. */
const rowsAbovePinned = 9;

/** The rows that pinned lines may take in a window that is not low. */
export const pinnedRoom = (rows: number, bottomRows: number): number =>
  rows - frameRows - rowsAbovePinned - bottomRows;

/**
 * The frame of every screen: the cluster at the top, the keys at the bottom, and between them as much
 * as fits; the rest is scrolled to.
 *
 * ```
 *  XERV                              lab ∙ namespace xerv ∙ Kubernetes 1.36
 *  How many replicas?
 *
 *  …
 *
 *  ↑↓ move   enter select   esc back   ? help
 * ```
 */
function Frame(props: ScreenProps & { readonly isHelp?: boolean }) {
  const { title, subtitle, lines = [], trail, neededRows = 6, follow, pinned, keys = [] } = props;
  const { columns, rows, isLow } = useWindow();
  const spell = useSpelling();
  const wholeTrail = trail && frameRows + trail.topics.length + neededRows <= rows && trail;
  const { viewport, content, isMeasured, offset, last, hidesFollowed } = useScrolling({
    follow: follow && { ...follow, top: follow.top + (wholeTrail ? wholeTrail.current + 1 : 0) },
    pagesOnEnter: props.pagesOnEnter === true,
    place: props.isHelp ? 'help' : 'screen',
  });

  const { pinnedBox, bottomBox, splitsText, isPinned } = usePinning(pinned);
  const pinnedLines = (
    <Box ref={pinnedBox} flexDirection="column" flexShrink={0}>
      <Lines lines={pinned ?? []} />
    </Box>
  );

  const { onEndVisible } = props;
  const isAtEnd = isMeasured ? isPinned || offset >= last : undefined;
  useEffect(() => {
    if (isAtEnd !== undefined) onEndVisible?.(isAtEnd);
  }, [isAtEnd, onEndVisible]);

  const body = (
    <>
      <Lines lines={lines} />
      {props.children}
    </>
  );
  const rowsWith = (own: readonly string[]) =>
    keyRows(listKeys({ ...props, keys: own }, { offset, last }, spell), columns - 2);
  return (
    <Box flexDirection="column" width={columns} height={rows} paddingX={1}>
      <Header columns={columns - 2} />
      {trail && !wholeTrail && !isLow && <ShortTrail trail={trail} />}
      {!wholeTrail && <Title sign={props.sign} text={headingOf(props, isLow)} />}
      {subtitle && !isLow ? <Subtitle text={subtitle} /> : <BannerRow banner={props.banner} />}
      {props.above}
      <Box
        ref={viewport}
        flexDirection="column"
        flexGrow={splitsText ? 0 : 1}
        flexShrink={1}
        overflow="hidden"
        contentOffsetY={offset}
      >
        <Box ref={content} flexDirection="column" flexShrink={0} minHeight={1}>
          {subtitle && isLow && <Subtitle text={subtitle} />}
          {wholeTrail ? (
            <OnTrail trail={wholeTrail} title={title}>
              {body}
            </OnTrail>
          ) : (
            body
          )}
          {pinned && !isPinned && <Lines lines={[{ text: '' }]} />}
          {!splitsText && pinnedLines}
          {props.below}
        </Box>
      </Box>
      {splitsText && (
        <Box flexDirection="column" flexGrow={1} flexShrink={0}>
          <MoreRow below={last - offset} />
          {pinnedLines}
        </Box>
      )}
      <MoreRow
        below={props.moreLines ?? (splitsText ? 0 : last - offset)}
        // A list can open with its start out of sight, and a low window can end a review within a warning.
        above={follow || isLow ? offset : 0}
        hint={hidesFollowed && follow?.label ? `❯ ${follow.label}` : props.hint}
      />
      <Box ref={bottomBox} flexShrink={0}>
        {props.bottom}
      </Box>
      <Box flexShrink={0} minHeight={rowsWith(keys).length}>
        <Keys rows={rowsWith(props.withholdsKeys ? [] : keys)} consent={props.consent} />
      </Box>
    </Box>
  );
}

/** Measures the pinned lines. They have the same height in both places, so moving them cannot move them back. */
function usePinning(pinned: ScreenProps['pinned']) {
  const { rows, isLow } = useWindow();
  const pinnedBox = useRef<DOMElement>(null);
  const bottomBox = useRef<DOMElement>(null);
  const room = pinnedRoom(rows, useBoxMetrics(bottomBox).height);
  const { height } = useBoxMetrics(pinnedBox);
  const splitsText = !isLow && height > 0 && height <= room;
  const isPinned = splitsText || (!isLow && pinned?.length === 0);
  return { pinnedBox, bottomBox, splitsText, isPinned };
}

/** Spells a text as `Text` draws it, so that it can be measured. The name of an arrow is wider than its sign. */
function useSpelling(): (text: string) => string {
  return useContext(Look).unicode ? (text) => text : toAscii;
}

function Header({ columns }: { readonly columns: number }) {
  const { brand, text } = fitHeader(useContext(Look).place, columns);
  return (
    <Box justifyContent="space-between" flexShrink={0} height={1}>
      <Text bold>{brand}</Text>
      <Text wrap="truncate-middle">{text}</Text>
    </Box>
  );
}

/** A low window has no row for the trail, so the title counts the steps. */
const headingOf = ({ title, trail }: ScreenProps, isLow: boolean): string =>
  trail && isLow ? `◆ ${trail.current + 1}/${trail.topics.length}  ${title}` : title;

function Title({ sign, text }: { readonly sign: Sign | undefined; readonly text: string }) {
  return (
    <Box flexShrink={0}>
      {sign && <Mark sign={sign} />}
      <Text bold color="cyan">
        {text}
      </Text>
    </Box>
  );
}

function Subtitle({ text }: { readonly text: string }) {
  return (
    <Box flexShrink={0}>
      <Text dimColor>{text}</Text>
    </Box>
  );
}

function BannerRow({ banner }: Pick<ScreenProps, 'banner'>) {
  const { gap } = useWindow();
  return (
    <Box flexShrink={0} height={banner ? 1 : gap} columnGap={1}>
      <Text color="yellow" wrap="truncate-end">
        {banner?.text}
      </Text>
      <Box flexShrink={0}>
        <Text color="yellow">{banner?.advice}</Text>
      </Box>
    </Box>
  );
}

interface MoreRowProps {
  readonly below: number;
  readonly above?: number;
  readonly hint?: string | undefined;
}

/** Counts the lines out of sight, and gives a hint. It stays when it is empty, so that nothing moves. */
function MoreRow({ below, above = 0, hint }: MoreRowProps) {
  const { columns } = useWindow();
  const spell = useSpelling();
  const down = below > 0 ? `↓ ${counted(below, 'more line')}` : '';
  const both = [down, above > 0 && `↑ ${above} above`].filter(Boolean).join('   ');
  const counts = !hint || spell(`${both}   ${hint}`).length <= columns - 2 ? both : down;
  return (
    <Box flexShrink={0} height={1} columnGap={3}>
      {counts !== '' && (
        <Box flexShrink={0}>
          <Text dimColor>{counts}</Text>
        </Box>
      )}
      {hint && (
        <Text color="yellow" wrap="truncate-middle">
          {hint}
        </Text>
      )}
    </Box>
  );
}

/** Lists the keys for the bottom of a frame. */
function listKeys(
  props: ScreenProps,
  { offset, last }: Record<'offset' | 'last', number>,
  spell: (text: string) => string,
): readonly ListedKey[] {
  const { keys = [], actions = [], follow, pagesOnEnter, backLabel, isTyping } = props;
  const [down, up] = follow ? ['pgdn', 'pgup'] : [pagesOnEnter ? 'enter' : '↓', '↑'];
  return [
    ...keys.map((text) => ({ text })),
    ...actions
      .filter(({ isUnlisted }) => !isUnlisted)
      .map(({ key, label, fix }) => ({
        text: `${spellKey(key, isTyping)} ${label}`,
        isSpare: fix !== undefined,
      })),
    ...(last > 0 ? [{ text: `${offset < last ? down : up} more` }] : []),
    ...(backLabel ? [{ text: `esc ${backLabel}` }] : []),
    ...(hasHelp(props) ? [{ text: '? help' }] : []),
  ].map((key) => ({ ...key, text: spell(key.text) }));
}

/** The room inside the frame, for a screen that lays out its content itself. A long title takes some of it. */
export function useContentSize(props: ScreenProps): Record<'columns' | 'rows', number> {
  const { columns: width, rows, isLow } = useWindow();
  const spell = useSpelling();
  const columns = width - 2;
  const furtherTitleRows = countRows([{ text: headingOf(props, isLow) }], columns) - 1;
  if (!isLow) return { columns, rows: rows - frameRows - furtherTitleRows };

  // Every row counts here, and the content is likely to scroll.
  const furtherKeyRows =
    keyRows(listKeys(props, { offset: 0, last: 1 }, spell), columns).length - 1;
  const usedRows = frameRows - (props.banner ? 0 : 1) + (props.bottom ? 1 : 0);
  return { columns, rows: rows - usedRows - furtherTitleRows - furtherKeyRows };
}
