/** Matches the topology keys for zones, of Kubernetes and of all clouds. */
export const zoneKey = /\/zone$/;

/** The topology key for single nodes. */
export const hostKey = /^kubernetes\.io\/hostname$/;

const driverNodeKey = /(?:^|[/.])(?:node|host)-?(?:name|id)?$/i;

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

/**
 * Collects the nodes that the terms name by a driver's own key, such as `topology.topolvm.io/node`.
 * Any other key may name a pool of nodes that comes and goes, so it proves no loss.
 */
export function nodeLabelsOfTerms(
  terms: readonly (readonly Expression[])[],
): Record<string, string[]> {
  return Object.fromEntries(
    terms
      .flat()
      .filter(({ key }) => driverNodeKey.test(key) && !hostKey.test(key))
      .map(({ key }) => [key, valuesOfTerms(terms, { test: (one) => one === key })] as const)
      .filter(([, values]) => values.length > 0),
  );
}
