import { maskMessage } from '../../base/suspected-passwords.ts';
import { maskUrl } from '../../base/url-credentials.ts';
import type { FlagValues } from '../../cli/flag-values.ts';

/**
 * Reads `--description` and masks passwords in URLs, because CI may fill it from a commit message.
 */
export function readDescription(flags: FlagValues): string | undefined {
  return maskUrl(flags.text('description') ?? '').trim() || undefined;
}

/** Returns the review's row or warning about a description, which only a new revision can store. */
export function reviewDescription(text: string | undefined, makesRevision: boolean) {
  return {
    rows:
      text && makesRevision
        ? [{ label: 'Description', text: maskMessage(text).replace(/\s+/g, ' ') }]
        : [],
    remarks:
      text && !makesRevision
        ? [{ label: 'Description', text: 'There is no new revision to store the description in.' }]
        : [],
  };
}
