import { Box } from 'ink';
import { useState } from 'react';
import { completed, describeCompletions, type Reply, type TextScreen } from '../wizard/ui.ts';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { TextInput } from './TextInput.tsx';
import { useKeys } from './use-keys.ts';

interface TypingProps {
  readonly screen: TextScreen;
  readonly onReply: (reply: Reply) => void;
}

/** Asks for a text; an example and a problem appear below the field, so that neither looks like the answer. */
export function Typing({ screen, onReply }: TypingProps) {
  const { title, lines, value, placeholder, isSecret, check, complete } = screen;
  const [completions, setCompletions] = useState(() => complete?.(value ?? '') ?? []);
  const [problem, setProblem] = useState(screen.problem);
  useKeys((_, key) => {
    if (key.escape) onReply({ kind: 'back' });
  });
  const submit = (text: string) => {
    const found = check(text);
    if (found) setProblem(found);
    else onReply({ kind: 'chosen', value: text });
  };
  return (
    <Screen
      trail={screen.trail}
      title={title}
      lines={lines}
      keys={[...(complete ? ['tab complete'] : []), 'enter continue']}
      backLabel="back"
      isTyping
    >
      <TextInput
        value={value}
        isSecret={isSecret}
        onTab={complete && ((text) => completed(text, complete(text)))}
        onChange={(text) => {
          setProblem(undefined);
          if (complete) setCompletions(complete(text));
        }}
        onSubmit={submit}
      />
      {placeholder && !problem?.next?.includes(placeholder) && (
        <Text dimColor>
          {'  '}e.g. {placeholder}
        </Text>
      )}
      {completions.length > 0 && (
        <Box paddingLeft={2}>
          <Text dimColor>{describeCompletions(completions)}</Text>
        </Box>
      )}
      {problem && (
        <Box marginTop={1}>
          <Lines
            lines={[
              { text: problem.message, sign: 'failed' },
              ...(problem.next ? [{ text: problem.next }] : []),
            ]}
          />
        </Box>
      )}
    </Screen>
  );
}
