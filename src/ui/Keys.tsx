import { Box } from 'ink';
import { Text } from './Text.tsx';

interface KeysProps {
  /** As `keyRows` has laid them out. */
  readonly rows: readonly string[];
  readonly consent: string | undefined;
}

/** The rows of keys. Each key stands out from its label, and the one that agrees stands out most. */
export function Keys({ rows, consent }: KeysProps) {
  return (
    <Box flexDirection="column">
      {rows.map((row) => (
        <Text key={row}>
          {row
            .split(/( {2,})/)
            .map((part) =>
              part.trim() === '' ? part : <Key key={part} entry={part} agrees={part === consent} />,
            )}
        </Text>
      ))}
    </Box>
  );
}

function Key({ entry, agrees }: { readonly entry: string; readonly agrees: boolean }) {
  const [key, ...label] = entry.split(' ');
  if (agrees)
    return (
      <Text bold inverse color="green">
        {entry}
      </Text>
    );
  return (
    <Text>
      <Text bold>{key}</Text> <Text dimColor>{label.join(' ')}</Text>
    </Text>
  );
}
