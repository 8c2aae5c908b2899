// A terminal gets short names for contexts and commits. Pipes and JSON keep all names whole.

/** The part of a target that decides how texts name things. */
export interface ShownTarget {
  readonly context: string;
  /** The context's short name. A session sets it only at a terminal. */
  readonly shortContext?: string;
  /** Whether a sentence counts the nodes that its command names. Never with `--plain`. */
  readonly countsNodes?: boolean;
}

/** Whether the texts about a target go to a terminal, which gets short names. */
export const hasShortNames = (target: ShownTarget): boolean => target.shortContext !== undefined;

/** The context's name for a text. A printed command needs the full name instead. */
export const shownContext = (target: ShownTarget): string => target.shortContext ?? target.context;

/** Shortens the commits in a text that goes to a terminal. */
export const shownCommits = (
  target: ShownTarget,
  ...[text, others]: Parameters<typeof shortenCommits>
): string => (hasShortNames(target) ? shortenCommits(text, others) : text);

/** The hash of a commit or a digest. It may be a part of a tag, as in `sha-…`. */
const wholeHash = /(?<![0-9a-f])(?:[0-9a-f]{64}|[0-9a-f]{40})(?![0-9a-f])/g;

const shortLength = 12;

/** A tag may hold a hash that is short already. */
const anyHash = new RegExp(`[0-9a-f]{${shortLength},}`, 'g');

/**
 * Cuts each hash in a text to 12 characters, or to more if another hash begins alike.
 * @param others the texts with which the reader compares this one
 */
export function shortenCommits(text: string, others: readonly (string | undefined)[] = []): string {
  return text.replace(wholeHash, (hash) => {
    const rivals = [text, ...others].join(' ').match(anyHash) ?? [];
    const isShared = (start: string) =>
      rivals.some((rival) => rival !== hash && rival.startsWith(start));
    let length = shortLength;
    while (length < hash.length && isShared(hash.slice(0, length))) length += 1;
    return hash.slice(0, length);
  });
}
