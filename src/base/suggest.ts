import editDistance from 'damerau-levenshtein';

/**
 * The known word that the user most likely meant; undefined if more than a third of the letters
 * differ.
 */
export function suggest(word: string, known: readonly string[]): string | undefined {
  const sameWord = known.find((candidate) => candidate.toLowerCase() === word.toLowerCase());
  if (sameWord !== undefined) return sameWord;

  const allowed = Math.max(1, Math.floor(word.length / 3));
  // The distance takes quadratic memory, and a user's word can have any length.
  const [best] = known
    .filter((candidate) => Math.abs(candidate.length - word.length) <= allowed)
    .map((candidate) => ({ candidate, distance: editDistance(word, candidate).steps }))
    .sort((a, b) => a.distance - b.distance);
  return best && best.distance <= allowed ? best.candidate : undefined;
}
