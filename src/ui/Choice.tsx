import { Box, type DOMElement, type Key, useBoxMetrics } from 'ink';
import { useEffect, useRef, useState } from 'react';
import {
  type Advice,
  type ChoiceScreen,
  filterOptions,
  hasFilter,
  type Option,
  type Reply,
} from '../wizard/ui.ts';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { fieldWith, typeInto } from './text-field.ts';
import { useKeys } from './use-keys.ts';
import { useLiveState } from './use-live-state.ts';

/** How long the cursor rests on an option before the cluster is asked about it. */
const restMilliseconds = 150;
const nothing: Advice = { lines: [], actions: [] };

interface ChoiceProps {
  readonly screen: ChoiceScreen;
  readonly onReply: (reply: Reply) => void;
}

/** Choose one of several; below them, what the checks say about the highlighted one. */
export function Choice({ screen, onReply }: ChoiceProps) {
  const { title, lines, selected, advise } = screen;
  const isTyping = hasFilter(screen);
  const [filter, newestFilter, setFilter] = useLiveState('');
  const options = filterOptions(screen.options, filter);
  const start = options.findIndex(({ value }) => value === selected);
  const [index, newest, setIndex] = useLiveState(Math.max(0, start));
  const advice = useAdvice(advise, options[index]?.value ?? '');
  const actions = [...(screen.actions ?? []), ...advice.actions];
  const highlighted = useRef<DOMElement>(null);
  const { top, height, hasMeasured } = useBoxMetrics(highlighted);

  const filterBy = (text: string) => {
    setFilter(text);
    setIndex(0);
  };
  useKeys((input, key) => {
    const now = newest();
    const typed = newestFilter();
    const shown = filterOptions(screen.options, typed);
    const value = shown[now]?.value;
    // Fixes belong to the option that is drawn, which the cursor may have left.
    const action =
      now === index && actions.find((one) => one.key === input && key.ctrl === isTyping);
    if (key.escape) return typed === '' ? onReply({ kind: 'back' }) : filterBy('');
    if (value !== undefined) {
      if (key.return) return onReply({ kind: 'chosen', value });
      if (action) return onReply({ kind: 'action', id: action.id, value });
      const next = moveTo(isTyping ? '' : input, key, now, shown.length);
      if (next !== undefined) return setIndex(next);
    }
    if (isTyping && input !== '?') {
      const { text } = typeInto(fieldWith(typed), input, key);
      if (text !== typed) filterBy(text);
    }
  });

  const width = Math.max(...screen.options.map(({ label }) => label.length)) + 2;
  return (
    <Screen
      title={title}
      keys={['↑↓ move', 'enter select']}
      actions={actions}
      backLabel={screen.backLabel ?? 'back'}
      said={[...options, ...advice.lines].map((one) => Object.values(one).join(' ')).join('\n')}
      follow={hasMeasured ? { top, height } : { top: 0, height: 0 }}
      isTyping={isTyping}
      hasHelp
      bottom={
        isTyping && (
          <Text dimColor={filter === ''}>
            {filter === '' ? 'Type to filter.' : `Filter: ${filter}`}
          </Text>
        )
      }
    >
      {lines && lines.length > 0 && (
        <Box marginBottom={1}>
          <Lines lines={lines} />
        </Box>
      )}
      {options.length === 0 && <Text>Nothing has this in its name.</Text>}
      {options.map((option, place) => (
        <Box key={option.value} {...(place === index && { ref: highlighted })}>
          <OptionRow option={option} isHighlighted={place === index} width={width} />
        </Box>
      ))}
      {advice.lines.length > 0 && (
        <Box marginTop={1}>
          <Lines lines={advice.lines} />
        </Box>
      )}
    </Screen>
  );
}

/** Where a key moves the highlight: arrows, `j` and `k`, and the number of an option. */
function moveTo(input: string, key: Key, now: number, count: number): number | undefined {
  if (key.downArrow || input === 'j') return (now + 1) % count;
  if (key.upArrow || input === 'k') return (now + count - 1) % count;
  if (key.home) return 0;
  if (key.end) return count - 1;
  return /^[1-9]$/.test(input) && Number(input) <= count ? Number(input) - 1 : undefined;
}

function OptionRow({
  option: { label, hint, note, blocked, onOneLine },
  isHighlighted,
  width,
}: {
  readonly option: Option;
  readonly isHighlighted: boolean;
  readonly width: number;
}) {
  const detail = [note && `(${note})`, blocked ?? hint].filter(Boolean).join(' ');
  return (
    <>
      <Box width={2} flexShrink={0}>
        <Text color="cyan">{isHighlighted ? '❯' : ' '}</Text>
      </Box>
      <Box width={width} flexShrink={0}>
        <Text bold={isHighlighted} dimColor={blocked !== undefined}>
          {label}
        </Text>
      </Box>
      <Text dimColor wrap={onOneLine ? 'truncate-end' : 'wrap'}>
        {detail}
      </Text>
    </>
  );
}

/** Asks about the highlighted option once the cursor rests on it. */
function useAdvice(advise: ChoiceScreen['advise'], value: string): Advice {
  const [advice, setAdvice] = useState({ value, advice: nothing });
  useEffect(() => {
    if (!advise) return;
    const left = new AbortController();
    const timer = setTimeout(() => {
      // A failure no longer matters once the cursor has moved on.
      advise(value, left.signal).then(
        (given) => !left.signal.aborted && setAdvice({ value, advice: given }),
        () => {},
      );
    }, restMilliseconds);
    return () => {
      left.abort();
      clearTimeout(timer);
    };
  }, [advise, value]);
  return advice.value === value ? advice.advice : nothing;
}
