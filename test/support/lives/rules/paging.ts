import { offersConsent, readScreen } from '../screen.ts';

/**
 * Returns the rows of a review that paging has not brought into sight before the user could agree.
 * @param pages the screen before the first key, and after each one
 * @param whole the same review on a terminal that is tall enough for everything
 */
export function linesNeverSeen(pages: readonly string[], whole: string): readonly string[] {
  const screens = pages.map(readScreen);
  const offer = screens.findIndex(offersConsent);
  if (offer === -1) return ['paging never leads to the offer to agree'];
  const seen = new Set(screens.slice(0, offer + 1).flatMap(({ body }) => body));
  return readScreen(whole).body.filter((row) => row !== '' && !seen.has(row));
}
