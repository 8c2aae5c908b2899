/** Matches the topology keys for zones, of Kubernetes and of all clouds. */
export const zoneKey = /\/zone$/;

/** The topology key for single nodes. */
export const hostKey = /^kubernetes\.io\/hostname$/;

interface Expression {
  readonly key: string;
  readonly values: readonly string[];
}

/**
 * Collects the values that the terms allow for matching keys. The terms are alternatives, so a term
 * without such a key allows all values.
 * @param key matches the topology keys
 * @returns empty if all values are allowed
 */
export function valuesOfTerms(terms: readonly (readonly Expression[])[], key: RegExp): string[] {
  const ofTerms = terms.map((term) =>
    term.filter((one) => key.test(one.key)).flatMap(({ values }) => values),
  );
  return ofTerms.some((values) => values.length === 0) ? [] : [...new Set(ofTerms.flat())];
}
