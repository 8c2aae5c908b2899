import { Text } from './Text.tsx';
import { characterAfter, type Field } from './text-field.ts';

/** The text of a field, with its cursor. */
export function FieldText({ text, cursor, isDefault = false }: Field) {
  const character = characterAfter({ text, cursor });
  return (
    <Text>
      <Text dimColor={isDefault}>{text.slice(0, cursor)}</Text>
      <Text inverse>{character || ' '}</Text>
      {text.slice(cursor + character.length)}
    </Text>
  );
}
