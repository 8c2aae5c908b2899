/**
 * `$(NAME)`, which Kubernetes fills in, or `${NAME}`, which a shell does. Only the first may have a
 * dash, because `${NAME-text}` has a default, which may be a password.
 */
export const referencePattern = String.raw`\$(?:\([A-Za-z_][\w.-]*\)|\{[A-Za-z_]\w*\})`;

const wholeReference = new RegExp(`^${referencePattern}$`);

/** Whether a value only names a variable, and so is not a password. */
export const isReference = (value: unknown): boolean =>
  typeof value === 'string' && wholeReference.test(value);
