// CI jobs often give a secret's text where the path of a file belongs. We replace that text with a
// placeholder as it arrives, so no message can print it. Only the use of the file fails.

import type { Problem } from './errors.ts';

/** @param source the flag or variable that held the content */
export const placeholderFor = (source: string): string => `<content in ${source}>`;

/** The problem of a path that is a placeholder, or was resolved from one. */
export function findHiddenContent(path: string): Problem | undefined {
  const source = /<content in ([\w -]+)>/.exec(path)?.[1];
  return source === undefined ? undefined : describeContent(source);
}

export function describeContent(source: string): Problem {
  return {
    message: `A path is expected, but ${source} holds the content of a file.`,
    why: 'The value names no file. It is not shown, because it may hold a secret.',
    next: 'Write the content to a file, decoded if it is in base64, and give the path of that file.\nIn CI, use a variable or credential of the type "file", or write the secret to a file in an earlier step.',
    where: source,
  };
}

export function contentWarning(source: string): string {
  return `Warning: the content in ${source} is not used: a path is expected. In CI, write the secret to a file, and give its path.`;
}
