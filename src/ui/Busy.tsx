import { Box, useAnimation } from 'ink';
import { useContext } from 'react';
import { drawSpinner, spinnerMilliseconds } from '../plain/live-progress.ts';
import { Lines } from './Lines.tsx';
import { Look } from './Look.ts';
import { Screen } from './Screen.tsx';
import { Text } from './Text.tsx';
import { useWindow } from './Window.tsx';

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
      <Box marginBottom={useWindow().gap}>
        <Spinner />
        <Text> {text}…</Text>
      </Box>
      <Lines lines={messages.map((line) => ({ text: line }))} />
    </Screen>
  );
}

export function Spinner() {
  const { frame } = useAnimation({ interval: spinnerMilliseconds });
  return <Text color="cyan">{drawSpinner(frame, useContext(Look).unicode)}</Text>;
}
