import { Box, type Key } from 'ink';
import { hasPassword } from '../base/url-credentials.ts';
import { FieldText } from './FieldText.tsx';
import { Text } from './Text.tsx';
import { type Field, fieldWith, typeInto, withStart } from './text-field.ts';
import { showTyped } from './typed-url.ts';
import { useKeys, usePastedText } from './use-keys.ts';
import { useLiveState } from './use-live-state.ts';

interface TextInputProps {
  readonly value?: string | undefined;
  /** What the user has made of `value` so far. */
  readonly text?: string;
  readonly isDefault?: boolean | undefined;
  /** It may hold a password: what is typed appears as dots. */
  readonly isSecret?: boolean | undefined;
  /**
   * Shows nothing and ignores keys. Ink subscribes to keys only after it has drawn, so a field that
   * joins an open screen would lose the first ones.
   */
  readonly isHidden?: boolean;
  /** Whether a long text loses its start instead of wrapping. */
  readonly onOneLine?: boolean;
  /** Completes the text before the cursor. */
  readonly onTab?: ((text: string) => string) | undefined;
  /** Called when the user edits the text. A completion is not an edit. */
  readonly onChange?: (text: string) => void;
  /** Called for every key, with the text as it was before that key. */
  readonly onKey?: (input: string, key: Key, text: string) => void;
  /** Called for Enter. */
  readonly onSubmit: (text: string) => void;
}

/** One line to type into; every printable key is text. */
export function TextInput(props: TextInputProps) {
  const { value = '', isSecret = false, isHidden, onTab, onChange, onKey, onSubmit } = props;
  const { text: start = value } = props;
  const [field, newest, setField] = useLiveState<Field>({
    ...fieldWith(start),
    isDefault: props.isDefault && start === value,
  });

  const change = (next: Field) => {
    const isEdited = next.text !== newest().text;
    setField(next);
    if (isEdited) onChange?.(next.text);
  };
  useKeys((input, key) => {
    if (isHidden) return;
    const { text, cursor } = newest();
    onKey?.(input, key, text);
    if (key.return) onSubmit(text);
    else if (key.tab && onTab) setField(withStart(newest(), onTab(text.slice(0, cursor))));
    else if (!key.escape && !key.upArrow && !key.downArrow) change(typeInto(newest(), input, key));
  });
  usePastedText((text) => {
    if (!isHidden) change(typeInto(newest(), text, {}));
  });

  if (isHidden) return null;
  const isKnown = field.text === value && !hasPassword(value);
  const shown = isKnown ? value : showTyped(field.text, isSecret);
  return (
    <Box>
      <Box width={2} flexShrink={0}>
        <Text color="cyan">❯</Text>
      </Box>
      <Text wrap={props.onOneLine ? 'truncate-start' : 'wrap'}>
        <FieldText text={shown} cursor={field.cursor} isDefault={field.isDefault} />
      </Text>
    </Box>
  );
}
