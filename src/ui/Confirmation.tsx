import { Box, type Key, useApp, useWindowSize } from 'ink';
import { useEffect, useState } from 'react';
import { afterPendingInput } from '../plain/pending-input.ts';
import { linesFor, type Reply, type ReviewScreen } from '../wizard/ui.ts';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { TextInput } from './TextInput.tsx';
import { actionsBeside } from './text-field.ts';
import { useKeys } from './use-keys.ts';

interface ConfirmationProps {
  readonly screen: ReviewScreen;
  readonly onReply: (reply: Reply) => void;
}

/** The reasons for a typed name take no more rows than this; the review above has them, too. */
const reasonRows = 3;

/**
 * Draws a review whose lines `review/layout.ts` has put in order. The user agrees with y, or types a
 * name where y is not enough; letters are text then, and the other keys need Ctrl.
 */
export function Confirmation({ screen, onReply }: ConfirmationProps) {
  const { title, verb, refusal, typed, actions = [], endsWithRisks = false } = screen;
  const isTyping = refusal === undefined && typed !== undefined;
  const [isWrong, setIsWrong] = useState(false);
  const [isRefused, setIsRefused] = useState(false);
  const [needsHint, setNeedsHint] = useState(false);
  const [isAtEnd, setIsAtEnd] = useState<boolean>();
  const isRead = !endsWithRisks || isAtEnd === true;
  const isShown = useIsShown();
  const mayAgree = refusal === undefined && isRead && isShown;
  const [text, setText] = useState('');

  const { columns, rows } = useWindowSize();
  const lines = linesFor(screen, rows);
  // A failed check needs the room, and the user cannot agree until it is fixed.
  const divider = refusal === undefined ? lines.findIndex(({ isDivider }) => isDivider) : -1;
  const longest = reasonRows * (columns - 2);

  const act = (input: string, key: Key, text = '') => {
    const action = actionsBeside(text, actions).find((action) => action.key === input);
    if (action && key.ctrl === isTyping) onReply({ kind: 'action', id: action.id, value: '' });
  };
  useKeys((input, key) => {
    if (key.escape) onReply({ kind: 'back' });
    // Only the field knows whether it held a text at the moment of a key, so it passes the keys on.
    if (isTyping && mayAgree) return;
    act(input, key);
    // Esc and a quick y arrive as Alt+Y.
    const isYes = input === 'y' && !key.ctrl && !key.meta;
    if (key.return) setNeedsHint(true);
    if ((isYes || key.return) && refusal !== undefined) setIsRefused(true);
    else if (isYes && mayAgree) onReply({ kind: 'chosen', value: 'y' });
  });

  const submit = (text: string) => {
    if (text.trim() === typed?.word) onReply({ kind: 'chosen', value: 'y' });
    else setIsWrong(text !== '');
  };
  const edit = (text: string) => {
    setText(text);
    setIsWrong(false);
  };

  // It takes as many rows as the offer to agree. Otherwise that offer could push the end off the screen again.
  const readOn = refusal === undefined && !isRead && isAtEnd === false && (
    <Text color="yellow">↓ Scroll to the end before you {verb}.</Text>
  );
  const field = isTyping && (
    <Box flexDirection="column" marginTop={isWrong ? 0 : 1}>
      <Text color="yellow">{endsWithRisks ? shorten(typed.why, longest) : typed.why}</Text>
      {mayAgree ? (
        <Text>
          Type <Text bold>{typed.word}</Text> to {verb}:
        </Text>
      ) : (
        <Box height={2}>{readOn}</Box>
      )}
      <TextInput isHidden={!mayAgree} onSubmit={submit} onChange={edit} onKey={act} />
      {isWrong && <Text color="red">That is not {typed.word}. Nothing has changed.</Text>}
    </Box>
  );

  return (
    <Screen
      title={title}
      lines={divider < 0 ? lines : lines.slice(0, divider)}
      pinned={divider < 0 ? undefined : lines.slice(divider + 1)}
      keys={mayAgree && !isTyping ? [`y ${verb}`] : []}
      actions={actionsBeside(mayAgree ? text : '', actions)}
      hint={needsHint && mayAgree && !isTyping ? `Press y to ${verb}.` : undefined}
      backLabel={screen.leadsHome ? 'home' : 'back'}
      isTyping={isTyping}
      onEndVisible={setIsAtEnd}
      bottom={
        isRefused ? <Lines lines={[{ text: refusal ?? '', sign: 'failed' }]} /> : field || readOn
      }
    />
  );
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

/** Cuts between words, so that a command stays whole or goes. */
const shorten = (text: string, longest: number) =>
  text.length > longest ? `${text.slice(0, text.lastIndexOf(' ', longest - 2))} …` : text;
