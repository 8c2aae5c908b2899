import { Box, type Key, Transform, useApp } from 'ink';
import { useContext, useEffect, useState } from 'react';
import { confirms } from '../plain/ask.ts';
import { type Line, spellKeys } from '../plain/line.ts';
import { countRows } from '../plain/measure.ts';
import { hasSeveralLines, looksPasted } from '../plain/paste.ts';
import { afterPendingInput } from '../plain/pending-input.ts';
import type { Reply, ReviewScreen } from '../wizard/ui.ts';
import { Lines } from './Lines.tsx';
import { LastRead } from './last-read.ts';
import { placeReasons } from './place-reasons.ts';
import { pinnedRoom, Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { TextInput } from './TextInput.tsx';
import { actionsBeside } from './text-field.ts';
import { useKeys } from './use-keys.ts';
import { useWindow } from './Window.tsx';

interface ConfirmationProps {
  readonly screen: ReviewScreen;
  readonly onReply: (reply: Reply) => void;
}

/** The reasons for a typed name leave these rows to the frame, the field and the review. */
const rowsBesideReasons = 16;
/** The typed text, and the complaint about a wrong name. */
const rowsBelowPrompt = 2;

/**
 * Draws a review whose lines `review/layout.ts` has put in order. The user agrees with y, or types a
 * name where y is not enough; letters are text then, and the other keys need Ctrl.
 */
export function Confirmation({ screen, onReply }: ConfirmationProps) {
  const { title, verb, refusal, typed, actions = [] } = screen;
  const isTyping = refusal === undefined && typed !== undefined;
  const [isWrong, setIsWrong] = useState(false);
  const [isRefused, setIsRefused] = useState(false);
  const [needsHint, setNeedsHint] = useState(false);
  const [isAtEnd, setIsAtEnd] = useState<boolean>();
  const isShown = useIsShown();
  const lastRead = useContext(LastRead);
  const [text, setText] = useState('');

  const { isLow } = useWindow();
  const isUnread = refusal === undefined && isAtEnd === false;
  const { lines, pinned, aboveField } = useParts(screen, isTyping, isUnread);
  const mayAgree = refusal === undefined && isAtEnd === true && isShown;

  const act = (input: string, key: Key, text = '') => {
    const action = actionsBeside(text, actions).find((action) => action.key === input);
    if (action && key.ctrl === isTyping) onReply({ kind: 'action', id: action.id, value: '' });
  };
  useKeys((input, key) => {
    if (key.escape) onReply({ kind: 'back' });
    // Only the field knows whether it held a text at the moment of a key, so it passes the keys on.
    if (isTyping && mayAgree) return;
    if (looksPasted(lastRead())) return setNeedsHint(true);
    act(input, key);
    // Esc and a quick y arrive as Alt+Y.
    const isYes = input === 'y' && !key.ctrl && !key.meta;
    if (key.return) setNeedsHint(true);
    if ((isYes || key.return) && refusal !== undefined) setIsRefused(true);
    else if (isYes && mayAgree) onReply({ kind: 'chosen', value: 'y' });
  });

  const submit = (text: string) => {
    // A paste may fill in the name, but only the user's own Enter agrees.
    if (hasSeveralLines(lastRead())) return;
    if (typed && confirms(text, typed)) onReply({ kind: 'chosen', value: 'y' });
    else setIsWrong(text !== '');
  };
  const edit = (text: string) => {
    setText(text);
    setIsWrong(false);
  };

  const readOn = isUnread ? `Scroll to the end before you ${verb}.` : undefined;
  const pressY = needsHint && mayAgree ? `Press y to ${verb}.` : undefined;
  const keyHint = isTyping ? undefined : (readOn ?? pressY);
  const wrongName = isWrong ? `That is not ${typed?.word}. Nothing has changed.` : undefined;
  // The field never grows when the end of the review comes into sight. That would push the end out of
  // sight, which would hide the field, and so bring the end back.
  const field = isTyping && (
    <Box flexDirection="column">
      <Lines lines={aboveField} />
      {!mayAgree && <Text color="yellow">{(!isLow && readOn) || ' '}</Text>}
      <Transform transform={(row) => (mayAgree ? row : '')}>
        Type <Text bold>{typed.word}</Text> to {verb}:
      </Transform>
      <TextInput
        onOneLine
        text={text}
        isHidden={!mayAgree}
        onSubmit={submit}
        onChange={edit}
        onKey={act}
      />
      {!isLow && (
        <Box height={1}>
          <Text color="red" wrap="truncate-middle">
            {wrongName}
          </Text>
        </Box>
      )}
    </Box>
  );
  const refused = isRefused && <Lines lines={[{ text: refusal ?? '', sign: 'failed' }]} />;

  // A low window keeps no empty rows for the field. It ends the text, which is the only place where it works.
  return (
    <Screen
      title={title}
      subtitle={screen.subtitle}
      lines={lines}
      pinned={pinned}
      keys={refusal === undefined && !isTyping ? [`y ${verb}`] : []}
      consent={`y ${verb}`}
      withholdsKeys={!mayAgree}
      pagesOnEnter={isUnread}
      actions={actionsBeside(mayAgree ? text : '', actions)}
      hint={isLow ? (keyHint ?? readOn ?? wrongName) : keyHint}
      backLabel={screen.leadsHome ? 'home' : 'back'}
      isTyping={isTyping}
      onEndVisible={setIsAtEnd}
      below={isLow && field}
      bottom={refused || (!isLow && field)}
    />
  );
}

/** Splits a review into its text, the warnings that may stay in sight below it, and the reasons for a typed name. */
function useParts(screen: ReviewScreen, isTyping: boolean, isUnread: boolean) {
  const { columns, rows, isLow } = useWindow();
  const rowsOf = (lines: readonly Line[]) => countRows(lines, columns - 2);
  const split = (review: readonly Line[] = []) => {
    const { lines, preview, ...placed } = placeReasons(
      spellKeys(review, isTyping),
      isTyping ? (screen.typed?.reasons ?? []) : [],
      (reasons) => isLow || rowsOf(reasons) <= rows - rowsBesideReasons,
    );
    const aboveField = [...placed.aboveField, ...(isUnread ? preview : [])];

    // A failed check needs the room, and the user cannot agree until it is fixed.
    if (!screen.listsChoices || screen.refusal !== undefined || preview.length > 0)
      return { lines, aboveField, pinned: undefined, fits: false };
    const divider = lines.findIndex(({ isDivider }) => isDivider);
    const end = divider === -1 ? lines.length : divider;
    const pinned = lines.slice(end + 1);
    const prompt = { text: `Type ${screen.typed?.word} to ${screen.verb}:` };
    const bottomRows = isTyping ? rowsOf([...aboveField, prompt]) + rowsBelowPrompt : 0;
    const fits = !isLow && rowsOf(pinned) <= pinnedRoom(rows, bottomRows);
    return { lines: lines.slice(0, end), aboveField, pinned, fits };
  };

  // The room decides, not the number of warnings. Otherwise fixing one could take the offer to agree away.
  const whole = split(screen.lines);
  const brief = split(screen.briefLines ?? screen.lines);
  return !whole.fits && brief.fits ? brief : whole;
}

/** Whether the screen is drawn, and all keys that the user pressed before that have arrived. */
function useIsShown(): boolean {
  const { waitUntilRenderFlush } = useApp();
  const [isShown, setIsShown] = useState(false);
  useEffect(() => {
    void waitUntilRenderFlush()
      .then(afterPendingInput)
      .then(() => setIsShown(true));
  }, [waitUntilRenderFlush]);
  return isShown;
}
