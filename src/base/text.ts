export const capitalise = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

export const withoutFullStop = (sentence: string): string => sentence.replace(/\.$/, '');

/** Any sentence as a part of another one: it starts in lower case, and has no full stop. */
export const asClause = (sentence: string): string => lowerFirst(withoutFullStop(sentence));

export const firstSentence = (text: string): string => text.split(/(?<=\.) |\n/, 1)[0] ?? text;

/** Shortens a text to this many characters, the last of which is an ellipsis. */
export const truncate = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text;

/** Shortens a quote to this many characters. It keeps the end, where a chain of errors has its cause. */
export function truncateMiddle(text: string, length: number): string {
  if (text.length <= length) return text;
  const kept = Math.floor(length / 2);
  return truncate(text, length - kept) + text.slice(text.length - kept);
}

/** `1 volume`, `3 volumes`. */
export const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Made on first use, and only once: `localeCompare` with options makes one for each comparison. */
let collator: Intl.Collator | undefined;

/** Sorts `xerv-2` before `xerv-10`. */
export function compareNames(one: string, other: string): number {
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(one, other);
}

/** A time in its largest fitting unit, such as `5 minutes`. */
export function describeDuration(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 60) return counted(seconds, 'second');
  if (seconds < 3600) return counted(Math.floor(seconds / 60), 'minute');
  if (seconds < 48 * 3600) return counted(Math.floor(seconds / 3600), 'hour');
  return counted(Math.floor(seconds / 86_400), 'day');
}

/** Such as `5 minutes ago (2026-01-31T10:00:00Z)`. `now` is milliseconds since the epoch. */
export function describeTime(time: string, now: number): string {
  const age = now - Date.parse(time);
  // helm records nanoseconds.
  const seconds = time.replace(/\.\d+/, '');
  return Number.isFinite(age) ? `${describeDuration(age)} ago (${seconds})` : 'at an unknown time';
}

/** A time limit without rounding, such as `5 minutes` or `90 s`. */
export const describeLimit = (seconds: number): string =>
  seconds > 60 && seconds % 60 === 0 ? `${seconds / 60} minutes` : `${seconds} s`;

/** The beginning of a list, how many entries follow, and where to see them. */
export function cut(items: readonly string[], max = Infinity, where = ''): readonly string[] {
  // A single leftover entry is shown: it takes no more room than the count.
  if (items.length <= max + 1) return items;
  return [...items.slice(0, max), `${items.length - max} more ${where}`.trim()];
}

/** How many equal characters to show before the difference of two long texts. */
const alikeShown = 10;

/** Where to start showing two texts: just before they differ, if a cut after `longest` would hide that. */
export function firstShown(one: string, other: string, longest: number): number {
  let alike = 0;
  while (alike < one.length && one[alike] === other[alike]) alike += 1;
  const isHidden = Math.max(one.length, other.length) > longest && alike > longest / 2;
  return isHidden ? alike - alikeShown : 0;
}

/** Joins words as a sentence does: `a, b and c`. */
export const joinWithAnd = (words: Iterable<string>): string =>
  new Intl.ListFormat('en-GB').format(words);

export const unique = (texts: readonly string[]): string[] => [...new Set(texts)];
