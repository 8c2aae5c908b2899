const productionLike = /(^|[^a-z])(prod|production|prd|live)([^a-z]|$)/i;

/** Whether a cluster or namespace name suggests a production system. */
export function looksLikeProduction(names: readonly string[]): boolean {
  return names.some((name) => productionLike.test(name));
}
