import { Box } from 'ink';
import { useRef, useState } from 'react';
import type { Line } from '../plain/line.ts';
import {
  completeFilePath,
  describeFolder,
  expandHome,
  type Folders,
} from '../wizard/files/paths.ts';
import { completed, describeCompletions, type Reply, type TextScreen } from '../wizard/ui.ts';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { TextInput } from './TextInput.tsx';
import { useKeys } from './use-keys.ts';
import { useWindow } from './Window.tsx';

interface TypingProps {
  readonly screen: TextScreen;
  readonly folders: Folders;
  readonly onReply: (reply: Reply) => void;
}

/** Asks for a text; an example and a problem appear below the field, so that neither looks like the answer. */
export function Typing({ screen, folders, onReply }: TypingProps) {
  const { title, lines = [], value, placeholder, isSecret, isPath, check, complete } = screen;
  const describeMatches = (text: string) =>
    describeCompletions((complete?.(text) ?? []).map((match) => match.replace(/[.=]$/, '')));
  // An empty field for a path begins with the folder's files. Later, only Tab reads a folder, which can be slow.
  const [matches, setMatches] = useState(() =>
    isPath && !value ? describeFolder(folders) : describeMatches(value ?? ''),
  );
  const [problem, setProblem] = useState(screen.problem);
  const input = useRef(value ?? '');

  const completeText = (typed: string) => {
    const path = isPath ? completeFilePath(typed, folders) : undefined;
    const text = path?.text ?? completed(typed, complete?.(typed) ?? []);
    input.current = text;
    if (text !== typed) setProblem(undefined);
    setMatches(path?.note ?? describeMatches(text));
    return text;
  };
  const onTab = isPath || complete ? completeText : undefined;
  const offersReview = screen.offersReview && !onTab;
  const tabKey = onTab ? 'tab complete' : offersReview && 'tab review now';

  const submit = (typed: string, skip?: { readonly skipsToReview: true }) => {
    const text = isPath ? expandHome(typed, folders) : typed;
    const found = check(text);
    if (!found) onReply({ kind: 'chosen', value: text, ...skip });
    else if (skip && screen.isOptional && text.trim() === '')
      onReply({ kind: 'action', id: 'skip', value: '' });
    else setProblem(found);
  };
  useKeys((_, key) => {
    if (key.escape) onReply({ kind: 'back', input: input.current });
    if (key.tab && !key.shift && offersReview) submit(input.current, { skipsToReview: true });
  });

  const { isLow, gap } = useWindow();
  const field = (
    <Box flexShrink={0}>
      <TextInput
        // React remounts the field when it moves, after the window's height has changed.
        text={input.current}
        value={value}
        isDefault={screen.isDefault}
        isSecret={isSecret}
        onTab={onTab}
        onChange={(text) => {
          input.current = text;
          setProblem(undefined);
          setMatches(describeMatches(text));
        }}
        onSubmit={(text) => submit(text)}
      />
    </Box>
  );
  const problemLines: readonly Line[] = problem
    ? [{ text: problem.message, sign: 'failed' }, ...(problem.next ? [{ text: problem.next }] : [])]
    : [];

  // In a low window, the field stays below the title, and the explanation comes last.
  return (
    <Screen
      trail={screen.trail}
      neededRows={isLow ? Infinity : 6}
      title={title}
      above={isLow && field}
      lines={isLow ? problemLines : lines}
      keys={[...(tabKey ? [tabKey] : []), 'enter continue']}
      backLabel="back"
      isTyping
    >
      {!isLow && field}
      {placeholder && !problem?.next?.includes(placeholder) && (
        <Text dimColor>
          {'  '}e.g. {placeholder}
        </Text>
      )}
      {matches !== '' && (
        <Box paddingLeft={2}>
          <Text dimColor>{matches}</Text>
        </Box>
      )}
      <Box marginTop={problem ? gap : 0}>
        <Lines lines={isLow ? lines : problemLines} />
      </Box>
    </Screen>
  );
}
