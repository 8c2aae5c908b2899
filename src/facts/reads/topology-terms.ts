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
export function valuesOfTerms(
  terms: readonly (readonly Expression[])[],
  key: Pick<RegExp, 'test'>,
): string[] {
  const ofTerms = terms.map((term) =>
    term.filter((one) => key.test(one.key)).flatMap(({ values }) => values),
  );
  return ofTerms.some((values) => values.length === 0) ? [] : [...new Set(ofTerms.flat())];
}

/** Collects the values that the terms allow for all other keys, such as `topology.topolvm.io/node`. */
export function otherLabelsOfTerms(
  terms: readonly (readonly Expression[])[],
): Record<string, string[]> {
  // A zone implies its region, whose label may have another name on the nodes.
  const hasZones = valuesOfTerms(terms, zoneKey).length > 0;
  const isCovered = (key: string) =>
    zoneKey.test(key) || hostKey.test(key) || (hasZones && key.endsWith('/region'));
  return Object.fromEntries(
    terms
      .flat()
      .filter(({ key }) => !isCovered(key))
      .map(({ key }) => [key, valuesOfTerms(terms, { test: (one) => one === key })] as const)
      .filter(([, values]) => values.length > 0),
  );
}
