import { Box, type DOMElement, useBoxMetrics } from 'ink';
import { useEffect, useRef, useState } from 'react';
import { spellKeys } from '../plain/line.ts';
import { completeFilePath, expandHome, type Folders } from '../wizard/files/paths.ts';
import {
  type Advice,
  type ChoiceScreen,
  filterOptions,
  hasFilter,
  indexOfValue,
  linesFor,
  type Option,
  type Reply,
  type TopicRow,
} from '../wizard/ui.ts';
import { effectOfKey, isStrayText, type KeyEffect } from './choice-keys.ts';
import { FieldText } from './FieldText.tsx';
import { Lines } from './Lines.tsx';
import { labelColumns } from './label-columns.ts';
import { splitAroundList } from './low-list.ts';
import { hintOf, OptionRow } from './OptionRow.tsx';
import { Overview } from './Overview.tsx';
import { Screen, type ScreenProps, useContentSize } from './Screen.tsx';
import { Text } from './Text.tsx';
import { Topics, topicWidth } from './Trail.tsx';
import { actionsBeside, type Field, fieldWith, typeInto, withStart } from './text-field.ts';
import { showTyped } from './typed-url.ts';
import { useKeys, usePastedText } from './use-keys.ts';
import { useLiveState } from './use-live-state.ts';
import { useTickHint } from './use-tick-hint.ts';
import { useWindow } from './Window.tsx';

/** How long the cursor must stay on an option before we query the cluster. */
const debounceMilliseconds = 150;
/** After this pause, a digit, `j` or `k` may have only moved the cursor, and not begun a text such as `kong`. */
const restMilliseconds = 500;
const nothing: Advice = { lines: [], actions: [] };

interface ChoiceProps {
  readonly screen: ChoiceScreen;
  readonly folders: Folders;
  readonly onReply: (reply: Reply) => void;
}

/** Choose one of several, or tick some; below them, what the checks say about the highlighted one. */
export function Choice(props: ChoiceProps) {
  const { screen, options, index, ticked, text, cursor, matches, advice, actions, hint } =
    useChoice(props);
  const { title, trail, offersReview, preview, footer = [] } = screen;
  const { columns, rows: windowRows, isLow, gap } = useWindow();
  const lines = linesFor(screen, windowRows);
  const { isFiltered, takesText, takesPath } = inputOf(screen);
  const highlighted = useRef<DOMElement>(null);
  const { top, height, hasMeasured } = useBoxMetrics(highlighted);

  // On the trail, hints line up with the answers.
  const minWidth = trail ? topicWidth - '│ ❯ '.length : 0;
  const width = Math.max(minWidth, ...screen.options.map(({ label }) => label.length + 2));
  // The frame keeps a column free on each side.
  const room = columns - 2 - (trail ? '│ ❯ ' : '❯ ').length - (ticked ? '[x] '.length : 0);
  const isOnField = options[index]?.isField === true;
  const field = isOnField ? options[index] : options.find(({ isField }) => isField);
  const typedIn = (option: Option) => (option === field ? text : '');
  const rows = options.map((option) => ({
    ...option,
    hint: hintOf(option, typedIn(option)),
  }));
  const widths = labelColumns(rows, width, room);

  const frame: ScreenProps = {
    title,
    sign: screen.sign,
    banner: screen.banner,
    trail,
    keys: [
      ...(ticked ? ['space tick', 'enter continue'] : ['↑↓ move', 'enter select']),
      ...(takesPath ? ['tab complete'] : []),
      ...(offersReview ? [trail ? 'tab review now' : 'tab review'] : []),
    ],
    actions: actionsBeside(text, actions),
    backLabel: screen.backLabel ?? 'back',
    follow: hasMeasured ? { top, height, label: options[index]?.label } : { top: 0, height: 0 },
    isTyping: takesText,
    hasHelp: !isOnField || text === '',
    bottom: isFiltered && (
      <Filter text={text} cursor={cursor} isSecret={field?.isSecret === true} isPath={takesPath} />
    ),
  };
  const size = useContentSize(frame);
  const around = isLow ? splitAroundList(lines, screen.options.length, size) : undefined;

  const notes = advice.lines.length > 0 ? advice.lines : footer;
  return (
    <Screen
      {...frame}
      // Lines hold commands: the bar of the whole trail would be copied with them.
      neededRows={lines.length > 0 ? Infinity : screen.options.length + 2}
      above={
        <Box flexDirection="column" flexShrink={0}>
          {screen.panel && (
            <Overview size={size} panel={screen.panel} optionRows={options.length} />
          )}
          <Lines lines={around?.start ?? []} />
        </Box>
      }
      below={
        <>
          {matches !== '' && (
            <Box marginTop={gap} paddingLeft={2}>
              <Text dimColor>{matches}</Text>
            </Box>
          )}
          {preview && <Preview preview={preview} value={options[index]?.value ?? ''} />}
          {notes.length > 0 && (
            <Box marginTop={gap}>
              <Lines lines={spellKeys(notes, takesText)} />
            </Box>
          )}
          <Lines lines={around?.rest ?? []} />
        </>
      }
      hint={hint}
      onEndVisible={screen.onFooterVisible}
      childrenText={[...options, ...notes].map((row) => Object.values(row).join(' ')).join('\n')}
    >
      {lines.length > 0 && !around && (
        <Box marginBottom={1}>
          <Lines lines={lines} />
        </Box>
      )}
      {options.length === 0 && <Text>Nothing matches.</Text>}
      {options.map((option, place) => (
        <Box key={option.value} {...(place === index && { ref: highlighted })}>
          <OptionRow
            option={option}
            isHighlighted={place === index}
            width={widths[place]}
            room={room}
            typed={typedIn(option)}
            cursor={cursor}
            isTicked={ticked?.includes(option.value)}
          />
        </Box>
      ))}
    </Screen>
  );
}

/**
 * Holds the state of a list, which the keys and the updates of a live screen change.
 *
 * Draw with a state's value, such as `index`, but handle keys with its twin, such as `newestIndex()`.
 * ↓ and Enter can both arrive before React draws again, and Enter must see the row that ↓ chose.
 */
function useChoice({ screen: initialScreen, folders, onReply }: ChoiceProps) {
  const [screen, newestScreen, setScreen] = useLiveState(initialScreen);
  const { selected, advise, offersReview } = screen;
  const { takesText, takesPath } = inputOf(screen);
  const [ticked, newestTicked, setTicked] = useLiveState(screen.ticked);
  const [{ text, cursor }, newestTyped, setTyped] = useLiveState(fieldWith(''));
  const newestText = () => newestTyped().text;
  const pendingKeys = useRef('');
  const lastKeyAt = useRef(0);
  /** The field on which the cursor rested before the pending keys. */
  const restedOn = useRef<Option>(undefined);
  const [matches, setMatches] = useState('');
  const tickHint = useTickHint();

  const options = optionsFor(screen, text);
  const [index, newestIndex, setIndex] = useLiveState(indexOfValue(options, selected));
  const advice = useAdvice(advise, options[index]?.value ?? '');
  const actions = [...(screen.actions ?? []), ...advice.actions];

  // biome-ignore lint/correctness/useExhaustiveDependencies: the functions of live state only use refs
  useEffect(() => {
    const closed = new AbortController();
    const show = (updated: ChoiceScreen) => {
      if (closed.signal.aborted) return;
      const value = newestScreen().options[newestIndex()]?.value;
      setScreen(updated);
      setIndex(indexOfValue(updated.options, value));
    };
    void initialScreen.live?.(show, closed.signal);
    return () => closed.abort();
  }, [initialScreen]);

  const type = (typed: Field) => {
    // A key that begins a text did not mean its row, so the text goes to that field, or else to the first.
    const from = pendingKeys.current
      ? restedOn.current
      : optionsFor(newestScreen(), newestText())[newestIndex()];
    const isEdited = typed.text !== newestText();
    setTyped(typed);
    if (!isEdited) return;
    setMatches('');
    setIndex(rowFor(newestScreen(), typed.text, from));
  };
  const completePath = () => {
    const typed = pendingKeys.current ? fieldWith(pendingKeys.current) : newestTyped();
    const completion = completeFilePath(typed.text.slice(0, typed.cursor), folders);
    type(withStart(typed, completion.text));
    setMatches(completion.note);
  };
  const apply = (effect: KeyEffect) => {
    switch (effect.kind) {
      case 'reply':
        return onReply(takesPath ? withHome(effect.reply, folders) : effect.reply);
      case 'tick':
        return setTicked(effect.ticked);
      case 'type':
        return type(effect.typed);
      case 'complete':
        return completePath();
      case 'jump':
        return setIndex(effect.cursor);
      case 'move':
        if (effect.clearsText) setTyped(fieldWith(''));
        return setIndex(effect.cursor);
    }
  };

  usePastedText((pasted) => {
    pendingKeys.current = '';
    if (takesText) type(typeInto(newestTyped(), pasted.trim(), {}));
  });
  useKeys((input, key, piece) => {
    if (!takesText && isStrayText(piece)) return;
    const shown = optionsFor(newestScreen(), newestText());
    const isMoving = /[jk]$/.test(pendingKeys.current);
    const field = shown[newestIndex()]?.isField ? shown[newestIndex()] : undefined;
    // Keys that began on a field are its text, however slowly they come, unless they have led to another field.
    const isSlowText =
      restedOn.current !== undefined && (!field || field.value === restedOn.current.value);
    const hasPaused = performance.now() - lastKeyAt.current > restMilliseconds && !isSlowText;
    lastKeyAt.current = performance.now();
    // A slowly typed address or version keeps its first digit, so only a letter ends a pending digit.
    if (field && hasPaused && (isMoving || /^\p{Letter}/u.test(input))) pendingKeys.current = '';
    if (pendingKeys.current === '') restedOn.current = field;

    const list = {
      options: shown,
      isMoving,
      hasPaused,
      cursor: newestIndex(),
      typed: newestTyped(),
      pending: pendingKeys.current,
      ticked: newestTicked(),
      // Fixes belong to the option that is drawn, which the cursor may have left.
      actions: newestIndex() === index ? actions : (screen.actions ?? []),
      takesText,
      offersReview: offersReview === true,
      escapeQuits: screen.backLabel === 'quit',
    };
    const effect = effectOfKey(list, input, key);
    if (tickHint.holdsBack(list, effect, key)) return;
    if (effect) apply(effect);
    pendingKeys.current = effect?.kind === 'jump' ? list.pending + input : '';
  });

  const hint = tickHint.textFor({ options, cursor: index, ticked });
  return { screen, options, index, ticked, text, cursor, matches, advice, actions, hint };
}

/** Says what the user can type on a list. */
function inputOf(screen: ChoiceScreen): Record<'isFiltered' | 'takesText' | 'takesPath', boolean> {
  const isFiltered = hasFilter(screen);
  return {
    isFiltered,
    takesText: isFiltered || screen.options.some(({ isField }) => isField),
    takesPath: screen.options.some(({ isPath }) => isPath),
  };
}

function withHome(reply: Reply, folders: Folders): Reply {
  if (reply.kind !== 'chosen' || reply.typed === undefined) return reply;
  return { ...reply, typed: expandHome(reply.typed, folders) };
}

function optionsFor(screen: ChoiceScreen, typed: string): readonly Option[] {
  return hasFilter(screen) ? filterOptions(screen.options, typed) : screen.options;
}

/**
 * Typing leads to the option of that name, or else to a field. Without a text, the list is as it began.
 * @param from the option under the cursor; a password never leaves its field
 */
function rowFor(screen: ChoiceScreen, typed: string, from: Option | undefined): number {
  const options = optionsFor(screen, typed);
  if (from?.isSecret) return options.indexOf(from);
  // A short label can be a name of its own, such as another tag, so a field gets that text.
  const hasField = options.some(({ isField }) => isField);
  // The whole name of a file, a context or a version must not lead to another one whose name contains it.
  const exact = options.findIndex(({ label, fullName }) =>
    fullName ? fullName === typed || (!hasField && label === typed) : label === `./${typed}`,
  );
  if (exact !== -1) return exact;
  if (hasFilter(screen))
    return Math.max(
      0,
      options.findIndex(({ stays }) => !stays),
    );
  const named = options.findIndex(({ label, fullName = label, value }) =>
    typed === '' ? value === screen.selected : fullName === typed,
  );
  if (named !== -1) return named;
  if (typed === '') return 0;
  return from?.isField ? options.indexOf(from) : options.findIndex(({ isField }) => isField);
}

function Filter({
  text,
  cursor,
  isSecret,
  isPath,
}: Field & Record<'isSecret' | 'isPath', boolean>) {
  if (text === '') return <Text dimColor>Type to filter{isPath && ', or type a path'}.</Text>;
  return (
    <Text>
      {isPath ? 'Path' : 'Filter'}: <FieldText text={showTyped(text, isSecret)} cursor={cursor} />
    </Text>
  );
}

/** The answers that the highlighted option fills in. */
function Preview({
  preview,
  value,
}: Required<Pick<ChoiceScreen, 'preview'>> & { readonly value: string }) {
  const [rows, setRows] = useState<readonly TopicRow[]>([]);
  // In an effect, so that the first screen does not wait for it.
  useEffect(() => setRows(preview(value)), [preview, value]);
  const { isLow, gap } = useWindow();
  return (
    <Box flexDirection="column" marginTop={gap} minHeight={isLow ? 0 : 6}>
      <Topics rows={rows} />
    </Box>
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
    }, debounceMilliseconds);
    return () => {
      left.abort();
      clearTimeout(timer);
    };
  }, [advise, value]);
  return advice.value === value ? advice.advice : nothing;
}
