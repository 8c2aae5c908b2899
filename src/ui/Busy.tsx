import { Box, useAnimation } from 'ink';
import { Lines } from './Lines.tsx';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';

const frames = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];

/** Shown while the program works; `messages` holds what a login plugin printed. */
export function Busy({
  text,
  messages,
}: {
  readonly text: string;
  readonly messages: readonly string[];
}) {
  return (
    <Screen title="">
      <Box marginBottom={1}>
        <Spinner />
        <Text> {text}…</Text>
      </Box>
      <Lines lines={messages.map((line) => ({ text: line }))} />
    </Screen>
  );
}

export function Spinner() {
  const { frame } = useAnimation({ interval: 80 });
  return <Text color="cyan">{frames[frame % frames.length]}</Text>;
}
