import { Text } from './Text.tsx';
import { characterAfter, type Field } from './text-field.ts';

/** The text of a field, with its cursor. */
export function FieldText({ text, cursor }: Field) {
  const character = characterAfter({ text, cursor });
  return (
    <Text>
      {text.slice(0, cursor)}
      <Text inverse>{character || ' '}</Text>
      {text.slice(cursor + character.length)}
    </Text>
  );
}
